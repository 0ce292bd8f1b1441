package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.idempotency.Deduplicator.Verdict;
import com.babelqueue.connect.source.ExactlyOnce.IdenticalMessages;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a task's queues where exactly once is asked for; without any where it is not, or
 * where {@link StoredPosition} is enough, so that every message runs. Engine's thread, but for
 * {@link #updates}.
 */
final class SourceOffsets {
  /** How many settled messages of each queue are known at least. */
  private static final int SETTLED = 100;

  /** On average, since Connect logs each. */
  private static final Duration BETWEEN_UPDATES = Duration.ofMinutes(1);

  /** What may be made up for after a time without updates. */
  private static final Duration UPDATES_SAVED = BETWEEN_UPDATES.multipliedBy(9);

  /** By {@link Delivery#queue}. */
  private final Map<String, QueueOffset> queues = new ConcurrentHashMap<>();

  private final @Nullable OffsetStorageReader reader;
  private final SourceMetrics metrics;
  private final Clock clock;

  /** See {@link ExactlyOnce#IDENTICAL_MESSAGES}; set before the first message. */
  private volatile boolean mayDuplicate;

  /** In epoch ms; owned by the task's thread. */
  private long nextUpdate;

  /**
   * @param reader null where none are kept
   */
  SourceOffsets(@Nullable OffsetStorageReader reader, SourceMetrics metrics, Clock clock) {
    this.reader = reader;
    this.metrics = metrics;
    this.clock = clock;
    metrics.inDoubt(this::inDoubt);
  }

  /**
   * Reads what earlier tasks stored of queues that are new here, whichever task that was. Comes
   * before their first message, on any thread, and waits for Kafka.
   */
  void read(SourceConfig config) {
    if (reader == null || config.readsLogs()) {
      return;
    }
    mayDuplicate = ExactlyOnce.IDENTICAL_MESSAGES.of(config) == IdenticalMessages.MAY_DUPLICATE;
    List<String> names = new ArrayList<>(config.queueNames());
    int inFlight = SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    int known = SETTLED + inFlight / names.size();
    names.removeAll(queues.keySet());
    List<Map<String, String>> partitions = new ArrayList<>();
    for (String name : names) {
      for (int start = 0; start < StoredOffset.STARTS; start++) {
        partitions.add(StoredOffset.partition(name, start));
      }
    }
    Map<Map<String, String>, Map<String, Object>> stored = reader.offsets(partitions);
    for (int i = 0; i < names.size(); i++) {
      List<StoredOffset> own = new ArrayList<>();
      for (Map<String, String> partition :
          partitions.subList(i * StoredOffset.STARTS, (i + 1) * StoredOffset.STARTS)) {
        Map<String, Object> fields = stored.get(partition);
        if (fields != null) {
          own.add(StoredOffset.of(fields));
        }
      }
      own.sort(Comparator.comparingLong(StoredOffset::start));
      queues.put(names.get(i), new QueueOffset(names.get(i), own, inFlight, known, metrics, clock));
    }
  }

  /** See {@link QueueOffset#admit}. */
  Verdict admit(Delivery delivery) {
    return queues.isEmpty() ? Verdict.RUN : queue(delivery).admit(delivery);
  }

  /** See {@link QueueOffset#record}. */
  void record(Delivery delivery) {
    if (queues.isEmpty()) {
      return;
    }
    QueueOffset queue = queue(delivery);
    queue.record(delivery);
    if (mayDuplicate && !hasId(delivery)) {
      queue.neverRecognize(delivery.recorded());
    }
  }

  /** The broker's, the sender's, or that of the envelope. */
  private static boolean hasId(Delivery delivery) {
    return delivery.identity() != null
        || !Objects.requireNonNullElse(delivery.messageId(), "").isBlank()
        || !delivery.idempotencyKey().isBlank();
  }

  /**
   * Whether a message may be in Kafka, or get there, although it is not settled, and only a mark of
   * the broker's can tell its next delivery from a new message. Of a redelivery that came as the
   * task ended nobody knows more than that.
   */
  boolean needsMark(Delivery delivery) {
    return !queues.isEmpty()
        && delivery.identity() == null
        && (delivery.isRedelivered() || delivery.recorded().needsMark());
  }

  /**
   * Records for a transaction that is to be aborted: Connect stores their offsets all the same
   * (CONNECT-23), and who reads committed records never sees them. Called when nothing else comes.
   *
   * <p>The last offset names messages that are settled since then. If one of them is sent again,
   * byte for byte, and the task dies before it is in Kafka, its next delivery would be taken for
   * theirs. Task's thread.
   *
   * @param like what they hold beside their offsets
   * @return empty when there is no need, or there were too many lately
   */
  List<SourceRecord> updates(SourceRecord like) {
    long now = clock.millis();
    if (now < nextUpdate) {
      return List.of();
    }
    List<SourceRecord> updates =
        queues.values().stream()
            .map(QueueOffset::update)
            .filter(Objects::nonNull)
            .map(
                place ->
                    new SourceRecord(
                        place.getKey(),
                        place.getValue(),
                        like.topic(),
                        null,
                        like.keySchema(),
                        like.key(),
                        like.valueSchema(),
                        like.value(),
                        like.timestamp(),
                        like.headers().duplicate()))
            .toList();
    if (!updates.isEmpty()) {
      nextUpdate =
          Math.max(nextUpdate, now - UPDATES_SAVED.toMillis()) + BETWEEN_UPDATES.toMillis();
    }
    return updates;
  }

  private QueueOffset queue(Delivery delivery) {
    QueueOffset queue = queues.get(delivery.queue());
    if (queue == null) {
      throw new IllegalStateException("there is no offset for queue " + delivery.queue());
    }
    return queue;
  }

  /** See {@link QueueOffset#sessionOver}. */
  void sessionOver() {
    queues.values().forEach(QueueOffset::sessionOver);
  }

  private long inDoubt() {
    return queues.values().stream().mapToLong(QueueOffset::inDoubt).sum();
  }
}
