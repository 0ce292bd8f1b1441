package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the copy of an acknowledged message that was already on its way. New consumers get all
 * unsettled messages again, and an acknowledgement does not take those out of the client's queue. A
 * producer's batch comes again whole, so the unit is the entry: a batch or a single message.
 *
 * <p>It belongs to one session, whose end is that of its connections. Guarded by the receiver's
 * lock.
 */
@NullMarked
final class StaleCopies {
  private final Set<Position> unsettled;
  private final Set<Position> expected = new HashSet<>();
  private final Map<Position, TopicSubscription> acknowledgedOn = new HashMap<>();

  /**
   * @param unsettled the receiver's own set, which is only read
   */
  StaleCopies(Set<Position> unsettled) {
    this.unsettled = unsettled;
  }

  /** Notes that new consumers have replaced those that brought the unsettled messages. */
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
   * Whether to drop a message that has arrived. A reset of the subscription and a broker that has
   * lost the acknowledgement both end the connection, and what they deliver must be handed on.
   */
  boolean drops(Position position) {
    TopicSubscription subscription = acknowledgedOn.get(position.batch());
    return subscription != null && subscription.hasFirstConnection();
  }
}
