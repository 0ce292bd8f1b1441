package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.logging.PrintableText;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts each queue's deliveries and their outcomes. Each delivery gets one outcome, so the
 * outcomes and the deliveries in flight add up to those received. The engine's thread counts, and
 * any thread may read.
 */
final class QueueTotals {
  /** The most queues with counts of their own, since a wildcard can match thousands. */
  static final int MAX_QUEUES = 100;

  static final String OTHERS = "(others)";

  private static final EscapingLogger LOG = EscapingLogger.of(QueueTotals.class);

  /** What is counted; {@code SourceMetricsMXBean} describes each. */
  enum Count {
    RECEIVED,
    WRITTEN,
    DEAD_LETTERED,
    DROPPED,
    REPEATED,
    ECHOES,
    RETURNED
  }

  /** The counts of one queue. */
  @SuppressWarnings("EnumOrdinal") // The ordinal is only an index, and is never stored.
  static final class Counts {
    private final AtomicLongArray values = new AtomicLongArray(Count.values().length);

    void increment(Count count) {
      // lazySet suffices, since one thread writes.
      values.lazySet(count.ordinal(), get(count) + 1);
    }

    private long get(Count count) {
      return values.get(count.ordinal());
    }
  }

  private final Map<String, Counts> queues = new ConcurrentHashMap<>();

  /** Counts a delivery as received, and returns the counts that get its outcome. */
  Counts received(String queue) {
    Counts counts = queues.get(queue);
    if (counts == null) {
      counts =
          queues.computeIfAbsent(queues.size() < MAX_QUEUES ? queue : OTHERS, name -> new Counts());
    }
    counts.increment(Count.RECEIVED);
    return counts;
  }

  /** Returns one count of each queue, sorted by the escaped name. */
  Map<String, Long> snapshot(Count count) {
    Map<String, Long> values = new TreeMap<>();
    queues.forEach(
        (queue, counts) -> values.merge(PrintableText.of(queue), counts.get(count), Long::sum));
    return values;
  }

  /** Logs the totals of a task that has ended, and so has left all else with the broker. */
  void log(String task) {
    if (queues.isEmpty()) {
      LOG.info("Totals of task {}: 0 received", task);
    }
    new TreeMap<>(queues)
        .forEach((queue, counts) -> {
          long received = counts.get(Count.RECEIVED);
          long written = counts.get(Count.WRITTEN);
          long deadLettered = counts.get(Count.DEAD_LETTERED);
          long dropped = counts.get(Count.DROPPED);
          long repeated = counts.get(Count.REPEATED);
          long echoes = counts.get(Count.ECHOES);
          LOG.info(
              "Totals of task {} for queue {}: {} received, {} written, {} dead-lettered, {} dropped, {} repeated, {} echoes, {} returned",
              task,
              queue,
              received,
              written,
              deadLettered,
              dropped,
              repeated,
              echoes,
              received - written - deadLettered - dropped - repeated - echoes);
        });
  }
}
