package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.broker.idempotency.Deduplicator.Verdict;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.settings.ExactlyOnceSettings;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Uses the offsets of each queue to recognize redeliveries of messages that are already in Kafka
 * (SOURCE-10); see {@link QueueOffset}.
 */
final class ExactlyOnceTracking implements DeliveryTracking {
  /**
   * The maximum number of settled messages that a task remembers, in case a broker crash undoes
   * their acknowledgements.
   */
  private static final int UNSAVED = 20_000;

  /**
   * The rate limit for offset {@link #corrections} on busy queues: one per interval, on average.
   * Connect logs each correction.
   */
  private static final Duration BETWEEN_UPDATES = Duration.ofMinutes(1);

  /** The burst allowance of that rate limit: how much unused time accumulates in a quiet period. */
  private static final Duration UPDATES_SAVED = BETWEEN_UPDATES.multipliedBy(9);

  /**
   * The idle time after which a queue's outdated offset is rewritten, regardless of the rate limit.
   */
  private static final Duration IDLE = Duration.ofMillis(700);

  private static final EscapingLogger LOG = EscapingLogger.of(ExactlyOnceTracking.class);

  private final Map<String, QueueOffset> queues = new ConcurrentHashMap<>();

  private final OffsetStorageReader reader;
  private final LongAdder forgotten;
  private final Clock clock;

  /** Gives offsets that no task reads. */
  private final AtLeastOnceTracking untracked;

  /**
   * The queue of each settled message that is still remembered, oldest message first; owned by the
   * engine's thread.
   */
  private final Queue<QueueOffset> unsaved = new ArrayDeque<>();

  /**
   * The queues that are still being sampled for equal messages; see {@link Repeats#needsSample}.
   * The engine's thread adds queues, and the task's thread removes them.
   */
  private final Set<QueueOffset> sampling = ConcurrentHashMap.newKeySet();

  // The next two fields are set before the first message. maxUnsaved is UNSAVED if the broker may
  // lose acknowledgements, otherwise 0.
  private volatile String connector = "";
  private volatile int maxUnsaved;

  /**
   * Whether to suppress the warning about {@code identical.messages}: the user has set that option,
   * or the engine's thread has already warned.
   */
  private volatile boolean asked;

  /** Whether any message so far lacked a unique broker id. Written by the engine's thread. */
  private volatile boolean recognizesContent;

  /** When the rate limit allows the next correction, in epoch ms; owned by the task's thread. */
  private long nextUpdate;

  ExactlyOnceTracking(OffsetStorageReader reader, LongAdder forgotten, Clock clock) {
    this.reader = reader;
    this.forgotten = forgotten;
    this.clock = clock;
    this.untracked = new AtLeastOnceTracking(clock);
  }

  @Override
  public void read(SourceConfig config) {
    OffsetRules rules = OffsetRules.of(config);
    connector = config.connectorName();
    if (config.originals().containsKey(ExactlyOnceSettings.IDENTICAL_MESSAGES.key())) {
      asked = true;
    }
    maxUnsaved = rules.brokerForgets() ? UNSAVED : 0;
    List<String> names = new ArrayList<>(config.deliveryQueues());
    names.removeAll(queues.keySet());
    List<Map<String, String>> partitions = new ArrayList<>();
    for (String name : names) {
      for (int start = 0; start < StoredOffset.STARTS; start++) {
        partitions.add(StoredOffset.partition(name, start));
      }
    }
    Map<Map<String, String>, Map<String, Object>> stored = reader.offsets(partitions);
    for (String name : names) {
      List<StoredOffset> own = new ArrayList<>();
      for (int start = 0; start < StoredOffset.STARTS; start++) {
        Map<String, Object> fields = stored.get(StoredOffset.partition(name, start));
        if (fields != null) {
          own.add(StoredOffset.of(fields));
        }
      }
      own.sort(Comparator.comparingLong(StoredOffset::start));
      queues.put(
          name,
          new QueueOffset(
              name,
              own,
              offset -> CleanStops.contains(connector, name, offset),
              rules,
              forgotten,
              clock));
    }
  }

  @Override
  public boolean skips(TrackedDelivery message, Runnable acknowledge) {
    Runnable whenSafe = () -> whenSafe(message, acknowledge);
    Verdict verdict = queue(message).admit(message, whenSafe);
    if (verdict == Verdict.DUPLICATE) {
      whenSafe.run();
    }
    return verdict != Verdict.RUN;
  }

  @Override
  public boolean needsNextDelivery(TrackedDelivery message) {
    Delivery delivery = message.delivery();
    return delivery.isRedelivered()
        && delivery.identity() == null
        && queue(message).needsNextDelivery(delivery);
  }

  @Override
  public void compare(TrackedDelivery first, TrackedDelivery second) {
    queue(first).compare(first.delivery(), second.delivery());
  }

  @Override
  public void record(TrackedDelivery message, String envelopeId) {
    Delivery delivery = message.delivery();
    boolean hasId =
        delivery.identity() != null
            || !Objects.requireNonNullElse(delivery.messageId(), "").isBlank()
            || !envelopeId.isBlank();
    QueueOffset queue = queue(message);
    queue.record(message, hasId);
    if (!hasId && !asked) {
      asked = true;
      LOG.warn(
          "Connector {} reads messages without an id from {}, so after a crash a new "
              + "message can be mistaken for a redelivery of an identical one, and be lost. If "
              + "every message has a unique id, even if only in its body, set "
              + "identical.messages=may-lose; otherwise set identical.messages=may-duplicate",
          connector,
          delivery.queue());
    }
    if (!recognizesContent && !MessageIdentity.hasNumber(delivery)) {
      recognizesContent = true;
    }
    if (queue.needsSample()) {
      sampling.add(queue);
    }
  }

  @Override
  public Map.Entry<Map<String, String>, Map<String, Object>> offsetOf(
      TrackedDelivery message, boolean last) {
    return message.isFromMemory()
        ? untracked.offsetOf(message, last)
        : queue(message).offsetOf(recorded(message), last);
  }

  @Override
  public void whenSafe(TrackedDelivery message, Runnable acknowledge) {
    QueueOffset queue = queue(message);
    queue.decided(recorded(message)).forEach(Runnable::run);
    if (queue.mayAcknowledge(recorded(message), message, () -> whenSafe(message, acknowledge))) {
      acknowledge.run();
    }
  }

  @Override
  public void settled(TrackedDelivery message, boolean forGood) {
    if (message.recorded == null) {
      // An echo is acknowledged without being tracked.
      return;
    }
    QueueOffset queue = queue(message);
    queue.settled(recorded(message), message, forGood);

    unsaved.add(queue);
    if (unsaved.size() > maxUnsaved) {
      unsaved.remove().forgetOldestSettled();
    }
  }

  /**
   * True for a message without an identity whose record may be in Kafka or may still get there.
   * That includes any redelivery, since an earlier delivery may have been written.
   */
  @Override
  public boolean needsRedeliveryFlag(TrackedDelivery message) {
    return message.delivery().identity() == null
        && (message.delivery().isRedelivered()
            || (message.recorded != null && message.recorded.isWithConnect()));
  }

  private static RecordedMessage recorded(TrackedDelivery message) {
    return Objects.requireNonNull(message.recorded);
  }

  /**
   * Returns the records for a transaction that will be aborted. Connect still stores their offsets
   * (CONNECT-23), and a {@code read_committed} consumer never sees the records.
   *
   * <p>An offset needs such a correction in two cases. First, the offset lists messages that have
   * been settled since it was stored. If a producer sends one of them again, byte for byte, and the
   * task dies before the copy is in Kafka, the next task would mistake the copy for a redelivery.
   * Second, the broker may have crashed, and the offset does not list the messages whose
   * acknowledgements the broker may have lost. Task's thread.
   *
   * @param like the template for the records' topic, key, value and headers
   * @return empty if no offset needs a correction, or if the rate limit allows none
   */
  @Override
  public List<SourceRecord> corrections(SourceRecord like, boolean busy) {
    long now = clock.millis();
    boolean early = busy || now < nextUpdate;
    List<SourceRecord> updates =
        queues.values().stream()
            .filter(queue -> !early || now - queue.storedAt() >= IDLE.toMillis())
            .map(QueueOffset::update)
            .filter(Objects::nonNull)
            .map(entry ->
                new SourceRecord(
                    entry.getKey(),
                    entry.getValue(),
                    like.topic(),
                    null,
                    like.keySchema(),
                    like.key(),
                    like.valueSchema(),
                    like.value(),
                    like.timestamp(),
                    like.headers().duplicate()))
            .toList();
    if (!early && !updates.isEmpty()) {
      nextUpdate =
          Math.max(nextUpdate, now - UPDATES_SAVED.toMillis()) + BETWEEN_UPDATES.toMillis();
    }
    return updates;
  }

  private QueueOffset queue(TrackedDelivery message) {
    Delivery delivery = message.delivery();
    QueueOffset queue = queues.get(delivery.queue());
    if (queue == null) {
      throw new IllegalStateException(
          "internal error: queue "
              + delivery.queue()
              + " delivered a message before its offsets were loaded");
    }
    return queue;
  }

  @Override
  public boolean recognizesContent() {
    return recognizesContent;
  }

  @Override
  public boolean needsSample() {
    for (QueueOffset queue : List.copyOf(sampling)) {
      // Check again, since the engine may have added a message just before the removal.
      if (!queue.needsSample() && sampling.remove(queue) && queue.needsSample()) {
        sampling.add(queue);
      }
    }
    return !sampling.isEmpty();
  }

  @Override
  public void mayDeliver(Predicate<String> queue) {
    sampling.forEach(offset -> offset.mayDeliver(queue));
  }

  @Override
  public void sampleTaken(boolean drained) {
    sampling.forEach(queue -> queue.sampleTaken(drained));
  }

  @Override
  public void awaitNoRedeliveryFlag() {
    queues.values().forEach(queue -> queue.ignoreLateCopy().run());
  }

  @Override
  public void connectionLost() {
    mayDeliver(queue -> false);
    queues.values().forEach(QueueOffset::connectionLost);
  }

  @Override
  public void stopped() {
    queues.forEach((name, queue) -> {
      StoredOffset settled = queue.settledOffset();
      if (settled != null) {
        CleanStops.add(connector, name, settled);
      }
    });
  }

  @Override
  public void sessionOver(Predicate<String> rolledBack) {
    queues.forEach((name, queue) -> queue.sessionOver(rolledBack.test(name)));
  }

  @Override
  public long inDoubt() {
    return queues.values().stream().mapToLong(QueueOffset::inDoubt).sum();
  }

  @Override
  public void unverified(TrackedDelivery message) {
    if (!message.isFromMemory()) {
      queue(message).leaveUnnamed(recorded(message));
    }
  }
}
