package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.StoredPosition;
import java.time.Clock;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores how far a stream was read (SOURCE-12). If the position is stored in the records'
 * transaction, that is enough for exactly-once.
 */
final class LogTracking extends AtLeastOnceTracking {
  /**
   * The position of each queue's first unwritten message, which no offset may pass; written by
   * Connect's threads.
   */
  private final Map<String, Long> unwritten = new ConcurrentHashMap<>();

  LogTracking(Clock clock) {
    super(clock);
  }

  /**
   * Returns the stream position as the offset. Only a message's last record advances the offset
   * past that message.
   */
  @Override
  public Map.Entry<Map<String, String>, Map<String, Object>> offsetOf(
      TrackedDelivery message, boolean last) {
    Long position = message.delivery().position();
    if (position == null) {
      return super.offsetOf(message, last);
    }
    String queue = message.delivery().queue();
    long next = last ? position + 1 : position;
    // Compute the offset only when Connect stores it. By then Connect has reported all earlier
    // records, so any unwritten record is known.
    return Map.entry(
        StoredPosition.of(queue, next).getKey(),
        new AbstractMap<>() {
          @Override
          public Set<Entry<String, Object>> entrySet() {
            return StoredPosition.of(queue, Math.min(next, unwritten.getOrDefault(queue, next)))
                .getValue()
                .entrySet();
          }
        });
  }

  @Override
  public void unwritten(TrackedDelivery message) {
    Long position = message.delivery().position();
    if (position != null) {
      unwritten.merge(message.delivery().queue(), position, Math::min);
    }
  }
}
