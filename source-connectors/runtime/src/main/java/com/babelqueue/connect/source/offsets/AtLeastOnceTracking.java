package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.Delivery;
import java.time.Clock;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Provides the source offsets for at-least-once delivery. The broker knows which messages are
 * unacknowledged, so the task never reads an offset. A record's offset only identifies its message
 * to transforms.
 */
class AtLeastOnceTracking implements DeliveryTracking {
  private static final String DELIVERY = "delivery";

  private final Map<String, Map<String, String>> partitions = new HashMap<>();

  /** The next offset. It starts from the wall clock, so that offsets stay unique over restarts. */
  private long sequence;

  AtLeastOnceTracking(Clock clock) {
    this.sequence = Math.multiplyExact(clock.millis(), 1_000_000L);
  }

  @Override
  public Map.Entry<Map<String, String>, Map<String, Object>> offsetOf(
      TrackedDelivery message, boolean last) {
    Delivery delivery = message.delivery();
    // Where the broker assigns message ids, a redelivery gets the same offset, and so the same id
    // from the WrapPayload transform.
    String identity = delivery.identity();
    return Map.entry(
        partitions.computeIfAbsent(delivery.queue(), queue -> Map.of("queue", queue)),
        identity == null ? Map.of(DELIVERY, sequence++) : new Named(identity));
  }

  /**
   * A source offset that hashes the message's identity only when the offset is read, since few
   * offsets are ever read.
   */
  private static final class Named extends AbstractMap<String, Object> {
    private final String identity;

    Named(String identity) {
      this.identity = identity;
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
      return Set.of(Map.entry(DELIVERY, MessageIdentity.ofOwn(identity)));
    }
  }
}
