package com.babelqueue.connect.source;

import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.offsets.StoredOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * The read position in a stream: the number of the next message, which Connect stores as the source
 * offset (SOURCE-12). A stream keeps its messages when they are read, so nothing is acknowledged,
 * rejected or requeued. Stateless.
 */
public final class StoredPosition {
  private static final String QUEUE = "queue";
  private static final String NEXT = "next";

  /**
   * The key of the placeholder offset that {@code AtLeastOnceTracking} gives records from ordinary
   * queues.
   */
  private static final String ORDINARY_QUEUE_KEY = "delivery";

  private StoredPosition() {}

  /**
   * Reads the stored positions. Called on the task's thread while it starts, and on the engine's
   * thread when the task's queues change.
   *
   * @param queues the streams, spelled as in {@link Delivery#queue}
   * @return the number of the next message, for each queue that has one stored
   * @throws ConnectException when an offset cannot be read, since starting elsewhere may skip
   *     messages
   */
  public static Map<String, Long> read(OffsetStorageReader reader, List<String> queues) {
    Map<String, Long> next = new HashMap<>();
    reader
        .offsets(queues.stream().map(StoredPosition::partition).toList())
        .forEach((partition, offset) -> {
          if (offset == null) {
            return;
          }
          String what = "The offset of stream " + partition.get(QUEUE);
          StoredOffset.requireKnownVersion(what, offset);
          if (offset.get(NEXT) instanceof Number number) {
            next.put(partition.get(QUEUE), number.longValue());
          } else if (!offset.containsKey(ORDINARY_QUEUE_KEY)) {
            throw ConnectErrors.fatal(
                what
                    + " has no number under \"next\". Stop the connector and set its offset,"
                    + " such as {\"next\": 5000}, or reset it");
          }
        });
    return next;
  }

  /** Returns the source partition and offset for a stream's next message. */
  public static Map.Entry<Map<String, String>, Map<String, Object>> of(String queue, long next) {
    return Map.entry(partition(queue), Map.of(NEXT, next));
  }

  private static Map<String, String> partition(String queue) {
    return Map.of(QUEUE, queue);
  }

  /**
   * Validates an offset that an operator wants to store.
   *
   * @param queues the queues that are read; empty if they are not all known
   * @throws ConnectException if no task would use the offset
   */
  static void check(Map<String, ?> partition, Map<String, ?> offset, List<String> queues) {
    if (partition == null
        || !partition.keySet().equals(Set.of(QUEUE))
        || !(queues.isEmpty() || queues.contains(partition.get(QUEUE)))
        || !offset.keySet().equals(Set.of(NEXT))
        || !(offset.get(NEXT) instanceof Number next)
        || !next.toString().matches("[0-9]{1,18}")) {
      throw ConnectErrors.fatal(
          "an offset must be the number of a stream's next message, such as {\"next\": 5000}, and its"
              + " partition must be one of the connector's queues, such as {\"queue\": \"events\"}");
    }
  }

  /** Reports settings that cannot work with a stream. */
  static void check(SourceConfig config, BiConsumer<String, String> problems) {
    if (!config.readsLogs()) {
      return;
    }
    for (String policy :
        List.of(SourceConfig.POISON_POLICY.key(), SourceConfig.OVERSIZE_POLICY.key())) {
      if ("reject".equalsIgnoreCase(config.getString(policy))) {
        problems.accept(
            policy, "must not be reject: a stream keeps its messages and has no dead letters");
      }
    }
    if (config.droppedRecords() != DroppedRecords.SETTLE) {
      problems.accept(
          SourceConfig.DROPPED_RECORDS.key(),
          "must be settle: a stream keeps its messages, so no message can be rejected or requeued");
    }
    if (SourceConfig.CONSUMERS_PER_QUEUE.of(config) > 1) {
      problems.accept(
          SourceConfig.CONSUMERS_PER_QUEUE.key(),
          "must be 1: each reader of a stream gets all of its messages");
    }
  }
}
