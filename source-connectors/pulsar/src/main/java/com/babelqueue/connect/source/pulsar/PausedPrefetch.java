package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.pulsar.client.api.MessageId;

/**
 * Finds outdated messages among those that a consumer prefetched while it stayed open in a pause.
 * An operator may have cleared the backlog meanwhile, which moves the subscription's mark-delete
 * position, or reset the subscription, which disconnects its consumers.
 *
 * <p>Requesting a redelivery would be simpler. But a client that is reconnecting then discards all
 * further messages as stale (apache/pulsar#20032).
 *
 * <p>One instance per session. Guarded by the receiver's lock.
 */
final class PausedPrefetch {
  private static final EscapingLogger LOG = EscapingLogger.of(PausedPrefetch.class);

  /** The longest wait for a mark-delete position. Without one, the messages are kept. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final PulsarClients clients;

  /** Whether topics are read compacted, which also delivers messages below that position. */
  private final boolean compacted;

  /** The time of each consumer's last disconnect before the pause; empty outside a pause. */
  private final Map<TopicSubscription, Long> suspended = new HashMap<>();

  /** The mark-delete position of each topic or partition, until a later message has arrived. */
  private final Map<String, Mark> marks = new HashMap<>();

  PausedPrefetch(PulsarSourceConfig config, PulsarClients clients) {
    this.clients = clients;
    this.compacted = Boolean.parseBoolean("" + config.consumerSettings().get("readCompacted"));
  }

  void suspend(TopicSubscription subscription) {
    if (subscription.isSubscribed()) {
      suspended.put(subscription, subscription.consumer().getLastDisconnectedTimestamp());
      // The pending receive shows later whether the client holds a message.
      subscription.ask();
    }
  }

  /**
   * Ends the pause, and asks for the mark-delete positions of the consumers that hold messages.
   *
   * @return the consumers that hold messages from before a disconnect, which the cluster delivers
   *     again in the subscription's order
   */
  List<TopicSubscription> resume() {
    List<TopicSubscription> outdated = new ArrayList<>();
    suspended.keySet().removeIf(subscription -> !subscription.hasArrived());
    suspended.forEach(
        (subscription, disconnect) -> {
          if (!subscription.isOpenSince(disconnect)) {
            outdated.add(subscription);
          } else if (!compacted) {
            subscription
                .queue()
                .acknowledgedUpTo()
                .forEach(
                    (topic, response) ->
                        marks.put(topic, new Mark(subscription, disconnect, response)));
          }
        });
    suspended.clear();
    return outdated;
  }

  /**
   * Whether the subscription had acknowledged this message when the pause ended. False after a
   * disconnect, since the subscription may have been reset.
   */
  boolean wasCleared(AckHandle handle) {
    Mark mark = marks.remove(handle.origin().topic());
    if (mark == null) {
      return false;
    }
    try {
      Position last = Position.of(clients.await(mark.response(), TIMEOUT, "reading the cursor"));
      if (handle.position().isAfter(last) || !mark.subscription().isOpenSince(mark.disconnect())) {
        return false;
      }
    } catch (BrokerException e) {
      LOG.debug("The messages that were prefetched in the pause are kept", e);
      return false;
    }
    marks.put(handle.origin().topic(), mark);
    return true;
  }

  private record Mark(
      TopicSubscription subscription, long disconnect, Future<MessageId> response) {}
}
