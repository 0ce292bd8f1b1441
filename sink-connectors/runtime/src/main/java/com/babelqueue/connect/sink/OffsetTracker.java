package com.babelqueue.connect.sink;

import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Knows, for each partition, which records were accepted and which of them are done, and from that
 * the offset that may be committed (SINK-1).
 *
 * <p>Owned by the task's thread. Every operation is O(1), amortised over the records.
 */
public final class OffsetTracker {
  private static final EscapingLogger LOG = EscapingLogger.of(OffsetTracker.class);

  private static final int COMPACT_AFTER = 10_000;

  private final Map<TopicPartition, Partition> partitions = new HashMap<>();
  private final SinkMetrics metrics;

  /** How many records were accepted; numbers them across partitions. */
  private long taken;

  OffsetTracker(SinkMetrics metrics) {
    this.metrics = metrics;
  }

  /**
   * Accepts a record. An offset that is known already means that the consumer went back, because
   * the log was truncated or the topic created anew, and to skip it would lose the record: Connect
   * hands over nothing twice, since no put asks it to (CONNECT-7).
   */
  Entry take(RecordOrigin origin) {
    Partition partition = partitions.computeIfAbsent(origin.partition(), name -> new Partition());
    if (origin.offset() <= partition.highest) {
      LOG.warn(
          "{} comes after offset {}: the consumer went back, and so does this task",
          origin,
          partition.highest);
      // Records before this offset stay open.
      partition.open.removeIf(entry -> entry.offset >= origin.offset());
    }
    partition.highest = origin.offset();
    partition.rewoundTo = Long.MAX_VALUE;
    Entry entry = new Entry(partition, origin.offset(), taken++, metrics.now());
    partition.buffered++;
    partition.open.addLast(entry);
    partition.compact();
    return entry;
  }

  /**
   * Forgets the records of a partition that is to be read again. No commit passes that offset, also
   * while Connect still counts from the old position.
   *
   * @return where to read from: the offset given, or an earlier record that is not done
   */
  long rewind(TopicPartition name, long offset) {
    Partition before = partitions.get(name);
    Partition rewound = new Partition();
    rewound.rewoundTo = offset;
    if (before != null) {
      long next = before.highest < 0 ? Long.MAX_VALUE : before.highest + 1;
      rewound.rewoundTo = Math.min(Math.min(offset, next), before.firstOpen());
    }
    partitions.put(name, rewound);
    return rewound.rewoundTo;
  }

  /** No commit passes a record that was not accepted, and that Connect is to deliver again. */
  void stopAt(RecordOrigin origin) {
    partitions.computeIfAbsent(origin.partition(), name -> new Partition()).rewoundTo =
        origin.offset();
  }

  /** Begins partitions afresh, whatever was known of them. */
  void forget(Collection<TopicPartition> closed) {
    partitions.keySet().removeAll(closed);
  }

  /**
   * What may be committed: in each partition the first record that is not done, and nothing beyond
   * what Connect counts as delivered. With the version, or Connect would not commit where it began
   * (CONNECT-24).
   *
   * @param current Connect's own position in each partition
   */
  Map<TopicPartition, OffsetAndMetadata> committable(
      Map<TopicPartition, OffsetAndMetadata> current) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(current);
    offsets.replaceAll(
        (name, position) -> {
          Partition partition = partitions.get(name);
          if (partition != null) {
            partition.uncommitted = 0;
          }
          return new OffsetAndMetadata(
              Math.min(
                  position.offset(), partition == null ? Long.MAX_VALUE : partition.firstOpen()),
              PluginVersion.get());
        });
    return offsets;
  }

  /** Whether a partition has records that are not done. */
  boolean hasOpen(TopicPartition name) {
    Partition partition = partitions.get(name);
    return partition != null && !partition.open.isEmpty();
  }

  /** Restarts the times of {@link #stalled}, since a pause is no stall. */
  void resetStalls() {
    partitions.values().forEach(partition -> partition.watched = -1);
  }

  /** How many records the next commit would pass. */
  long uncommitted() {
    long sum = 0;
    for (Partition partition : partitions.values()) {
      sum += partition.uncommitted;
    }
    return sum;
  }

  /** Shows how many records are not done, and when the oldest of them came. */
  void showOpen() {
    long buffered = 0;
    @Nullable Long oldest = null;
    for (Partition partition : partitions.values()) {
      buffered += partition.buffered;
      Entry first = partition.open.peekFirst();
      if (first != null && (oldest == null || first.takenAt - oldest < 0)) {
        oldest = first.takenAt;
      }
    }
    metrics.oldest(oldest);
    metrics.buffered = buffered;
  }

  /**
   * The partitions whose first open record has been the same for so long, and for how long. Records
   * are sent oldest first, so one that waits its turn does not stall while older ones get done.
   */
  Map<TopicPartition, Duration> stalled(Duration atLeast) {
    Map<TopicPartition, Duration> stalled = new HashMap<>();
    long now = metrics.now();
    long oldestDone = takeOldestDone();
    partitions.forEach(
        (name, partition) -> {
          long first = partition.open.isEmpty() ? -1 : partition.firstOpen();
          Entry head = partition.open.peekFirst();
          boolean movedUp = head != null && head.waitsItsTurn && oldestDone < head.number;
          if (first != partition.watched || movedUp) {
            partition.watched = first;
            partition.watchedSince = now;
          } else if (first >= 0 && now - partition.watchedSince >= atLeast.toNanos()) {
            stalled.put(name, Duration.ofNanos(now - partition.watchedSince));
          }
        });
    return stalled;
  }

  private long takeOldestDone() {
    long oldest = Long.MAX_VALUE;
    for (Partition partition : partitions.values()) {
      oldest = Math.min(oldest, partition.oldestDone);
      partition.oldestDone = Long.MAX_VALUE;
    }
    return oldest;
  }

  /** One partition since it was opened. */
  private static final class Partition {
    /** In the order of their offsets; the first one is never done. */
    private final ArrayDeque<Entry> open = new ArrayDeque<>();

    /** How many records the next commit would pass. */
    private long uncommitted;

    /** How many records are not done. */
    private long buffered;

    /** The lowest number of the records done since {@link #stalled} last checked. */
    private long oldestDone = Long.MAX_VALUE;

    /** The highest offset accepted; -1 before the first. */
    private long highest = -1;

    /** Where it is read again from, until a record comes; otherwise the largest value. */
    private long rewoundTo = Long.MAX_VALUE;

    /** The first open offset when {@link #stalled} last looked; -1 for none. */
    private long watched = -1;

    /** Ticker value. */
    private long watchedSince;

    /** How many done records have left {@link #open} early. */
    private long compacted;

    /** The size at which {@link #open} is next compacted. */
    private int compactAt = COMPACT_AFTER;

    /** Any number of records may be done behind one whose destination is blocked. */
    private void compact() {
      if (open.size() >= compactAt) {
        int before = open.size();
        open.removeIf(Entry::isDone);
        compacted += before - open.size();
        compactAt = 2 * open.size() + COMPACT_AFTER;
      }
    }

    /** The first offset that is not done; the largest value where there is none. */
    private long firstOpen() {
      return open.isEmpty() ? rewoundTo : open.getFirst().offset;
    }
  }

  /** One record that was accepted. */
  public static final class Entry {
    private final Partition partition;
    private final long offset;
    private final long number;
    private final long takenAt;
    private boolean waitsItsTurn;
    private boolean done;

    private Entry(Partition partition, long offset, long number, long takenAt) {
      this.partition = partition;
      this.offset = offset;
      this.number = number;
      this.takenAt = takenAt;
    }

    /** The ticker's value when the record came. */
    public long takenAt() {
      return takenAt;
    }

    /** Notes whether its message is queued for its first send. */
    public void waitsItsTurn(boolean waits) {
      waitsItsTurn = waits;
    }

    public boolean isDone() {
      return done;
    }

    /**
     * The record needs nothing more: the broker holds it, or it is in a retry or dead-letter topic.
     */
    public void done() {
      if (done) {
        return;
      }
      done = true;
      partition.buffered--;
      partition.oldestDone = Math.min(partition.oldestDone, number);
      while (!partition.open.isEmpty() && partition.open.peekFirst().done) {
        partition.open.removeFirst();
        partition.uncommitted += 1 + partition.compacted;
        partition.compacted = 0;
      }
    }
  }
}
