package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes redeliveries that were already in transit when their message was acknowledged. New
 * consumers get all unsettled messages again, and an acknowledgement does not remove them from the
 * client's queue. Tracking is per entry (a batch or a single message), since a batch is redelivered
 * whole.
 *
 * <p>One instance per session. Guarded by the receiver's lock.
 */
final class StaleCopies {
  private final Set<Position> unsettled;
  private final Set<Position> expected = new HashSet<>();
  private final Map<Position, TopicSubscription> acknowledgedOn = new HashMap<>();

  /**
   * @param unsettled the receiver's live set of unsettled messages; never modified here
   */
  StaleCopies(Set<Position> unsettled) {
    this.unsettled = unsettled;
  }

  /** Records that the consumers were replaced, so all unsettled messages will be redelivered. */
  void consumersReplaced() {
    acknowledgedOn.clear();
    expected.clear();
    unsettled.forEach(position -> expected.add(position.batch()));
  }

  /** Notes that the cluster has stored the acknowledgement of this message's whole entry. */
  void acknowledged(Position position, TopicSubscription subscription) {
    if (expected.remove(position.batch())) {
      acknowledgedOn.put(position.batch(), subscription);
    }
  }

  /**
   * Whether to drop an arriving message as a stale copy. After a reconnect nothing is dropped,
   * since the subscription may have been reset, or the broker may have lost the acknowledgement.
   */
  boolean drops(Position position) {
    TopicSubscription subscription = acknowledgedOn.get(position.batch());
    return subscription != null && subscription.isOpenSince(0);
  }
}
