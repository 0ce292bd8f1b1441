package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Decides what Connect stores as the offset of a record, and uses what it stored before. There is
 * one implementation for each delivery guarantee. The defaults suit those that recognize no
 * redelivery.
 *
 * <p>Called by the engine's thread, unless a method says otherwise.
 */
public interface DeliveryTracking {
  /**
   * The tracking that a task's settings ask for.
   *
   * @param stored asked only with exactly-once
   * @param forgotten counts messages whose redelivery will no longer be recognized
   */
  static DeliveryTracking of(
      SourceConfig config, Supplier<OffsetStorageReader> stored, LongAdder forgotten, Clock clock) {
    if (config.hasLogs()) {
      return new LogTracking(clock);
    }
    return config.isExactlyOnce()
        ? new ExactlyOnceTracking(stored.get(), forgotten, clock)
        : new AtLeastOnceTracking(clock);
  }

  /**
   * Reads the stored offsets of queues that are new to this task, before their first message. Any
   * thread; waits for Kafka.
   */
  default void read(SourceConfig config) {}

  /**
   * Whether the message has a record already, so that this delivery must not become another.
   *
   * @param acknowledge then runs as soon as that record is in Kafka, which may be at once
   */
  default boolean skips(TrackedDelivery message, Runnable acknowledge) {
    return false;
  }

  /** Whether {@link #skips} can tell better after a {@link #compare} with the queue's next one. */
  default boolean needsNextDelivery(TrackedDelivery message) {
    return false;
  }

  /** Takes note of two consecutive deliveries of a queue, before either is asked about. */
  default void compare(TrackedDelivery first, TrackedDelivery second) {}

  /**
   * The message becomes one or more records.
   *
   * @param envelopeId the id that its body gives it; blank for none
   */
  default void record(TrackedDelivery message, String envelopeId) {}

  /**
   * The source partition and offset of a record, asked in the order in which Connect gets them.
   *
   * @param last whether it is the last record of its message
   */
  Map.Entry<Map<String, String>, Map<String, Object>> offsetOf(
      TrackedDelivery message, boolean last);

  /**
   * Connect is done with the message's records. Runs the action as soon as the broker may be told.
   */
  default void whenSafe(TrackedDelivery message, Runnable acknowledge) {
    acknowledge.run();
  }

  /**
   * The broker has confirmed the acknowledgement.
   *
   * @param forGood see {@link Receiver#isGoneForGood}
   */
  default void settled(TrackedDelivery message, boolean forGood) {}

  /**
   * Whether the message must not be requeued, since only the redelivery flag that a closed
   * connection sets can tell it from a new one.
   */
  default boolean needsRedeliveryFlag(TrackedDelivery message) {
    return false;
  }

  /**
   * Whether the next transaction should wait for more messages, to see whether they repeat. Task's
   * thread.
   */
  default boolean needsSample() {
    return false;
  }

  /** Takes, after each receive, which queues could deliver more. Only their silence counts. */
  default void mayDeliver(Predicate<String> queue) {}

  /** Takes whether that wait ended because no more messages came. Task's thread. */
  default void sampleTaken(boolean drained) {}

  /**
   * Whether a message that is prefetched and then requeued may be taken for another. Any thread.
   */
  default boolean recognizesContent() {
    return false;
  }

  /** Runs the acknowledgements that were put off in the hope of a flagged redelivery. */
  default void awaitNoRedeliveryFlag() {}

  /** The task stops over this message, and Connect may take its record for written. Any thread. */
  default void unwritten(TrackedDelivery message) {}

  /** Its record may turn out garbled, so no offset may count it as written. Task's thread. */
  default void unverified(TrackedDelivery message) {}

  /** The connection has failed, perhaps because the broker has crashed. */
  default void connectionLost() {}

  /** The task has settled what it could, and ends. */
  default void stopped() {}

  /**
   * A connection has ended, and nothing has been received on the next one yet.
   *
   * @param rolledBack see {@link Receiver#hasRolledBack}
   */
  default void sessionOver(Predicate<String> rolledBack) {}

  /**
   * Records for a transaction that is aborted only to store their offsets. Task's thread.
   *
   * @param like what they hold beside their offsets
   * @param busy whether records wait, of whichever queue
   */
  default List<SourceRecord> corrections(SourceRecord like, boolean busy) {
    return List.of();
  }

  /** How many messages are in Kafka and may be delivered again. Any thread. */
  default long inDoubt() {
    return 0;
  }
}
