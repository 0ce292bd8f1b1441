package com.babelqueue.connect.sink;

import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks which accepted records of each partition are done, and so which offset may be committed
 * (SINK-1).
 *
 * <p>Owned by the task thread. Adding or completing a record takes amortised constant time.
 */
public final class OffsetTracker {
  private static final EscapingLogger LOG = EscapingLogger.of(OffsetTracker.class);

  private static final int COMPACT_AFTER = 10_000;

  private final Map<TopicPartition, Partition> partitions = new HashMap<>();
  private final SinkMetrics metrics;

  /** The offsets to which partitions were rewound since {@link #drainRewinds}. */
  private final Map<TopicPartition, Long> rewinds = new HashMap<>();

  /** The number of accepted records, used as a sequence number across partitions. */
  private long taken;

  OffsetTracker(SinkMetrics metrics) {
    this.metrics = metrics;
  }

  /**
   * Starts tracking a record. A repeated offset is treated as a new record from a truncated log or
   * a recreated topic, since the task never asks Connect to redeliver a tracked record (CONNECT-7).
   */
  Entry take(RecordOrigin origin) {
    Partition partition = partitions.computeIfAbsent(origin.partition(), name -> new Partition());
    if (origin.offset() <= partition.highest) {
      LOG.warn(
          "The record at {} arrived after offset {}: the consumer has rewound, as when a topic is truncated or recreated. The "
              + "task continues from that record",
          origin,
          partition.highest);
      // Unfinished records before this offset stay tracked.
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
   * Forgets the records of a partition that is to be reread. No commit passes the rewind offset,
   * even while Connect still reports the old position.
   *
   * @return the offset to read from: the given one, or that of an earlier record that is not done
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
    rewinds.put(name, rewound.rewoundTo);
    return rewound.rewoundTo;
  }

  /** Keeps commits from passing a record that was not accepted, and that Connect will redeliver. */
  void stopAt(RecordOrigin origin) {
    partitions.computeIfAbsent(origin.partition(), name -> new Partition()).rewoundTo =
        origin.offset();
    rewinds.put(origin.partition(), origin.offset());
  }

  /** Passes on each rewind since the last call, with the first offset that is needed again. */
  void drainRewinds(BiConsumer<TopicPartition, Long> rewound) {
    rewinds.forEach(rewound);
    rewinds.clear();
  }

  void forget(Collection<TopicPartition> closed) {
    partitions.keySet().removeAll(closed);
  }

  /**
   * Returns the offsets to commit: each partition's first record that is not done, but never beyond
   * Connect's position. Each offset carries the plugin version as metadata, since Connect would
   * otherwise not commit a partition's initial offset (CONNECT-24).
   *
   * @param current Connect's position in each partition
   */
  Map<TopicPartition, OffsetAndMetadata> committable(
      Map<TopicPartition, OffsetAndMetadata> current) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(current);
    offsets.replaceAll((name, position) -> {
      Partition partition = partitions.get(name);
      if (partition != null) {
        partition.uncommitted = 0;
      }
      return new OffsetAndMetadata(
          Math.min(position.offset(), partition == null ? Long.MAX_VALUE : partition.firstOpen()),
          PluginVersion.get());
    });
    return offsets;
  }

  /** Whether a partition has unfinished records. */
  boolean hasOpen(TopicPartition name) {
    Partition partition = partitions.get(name);
    return partition != null && !partition.open.isEmpty();
  }

  /** Restarts the timers of {@link #stalled}, since a pause is not a stall. */
  void resetStalls() {
    partitions.values().forEach(partition -> partition.watched = -1);
  }

  /** How many done records the next commit would cover. */
  long uncommitted() {
    long sum = 0;
    for (Partition partition : partitions.values()) {
      sum += partition.uncommitted;
    }
    return sum;
  }

  /** Publishes to the metrics how many records are not done, and when the oldest arrived. */
  void showOpen() {
    long buffered = 0;
    Entry oldest = null;
    for (Partition partition : partitions.values()) {
      buffered += partition.buffered;
      Entry first = partition.open.peekFirst();
      if (first != null && (oldest == null || first.number < oldest.number)) {
        oldest = first;
      }
    }
    metrics.oldest(oldest == null ? null : (Long) oldest.takenAt);
    metrics.oldestPending = oldest == null ? Long.MAX_VALUE : oldest.number;
    metrics.buffered = buffered;
  }

  /**
   * Returns the stalled partitions, and how long each has stalled. A partition stalls if its first
   * unfinished record stays the same for {@code atLeast}. A record that waits for its first send
   * does not stall its partition as long as older records of other partitions are completing.
   */
  Map<TopicPartition, Duration> stalled(Duration atLeast) {
    Map<TopicPartition, Duration> stalled = new HashMap<>();
    long now = metrics.now();
    long oldestDone = takeOldestDone();
    partitions.forEach((name, partition) -> {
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

  /** The state of one partition since it was assigned. */
  private static final class Partition {
    /** The tracked records in offset order, starting at the oldest that is not done. */
    private final ArrayDeque<Entry> open = new ArrayDeque<>();

    /** How many done records the next commit would cover. */
    private long uncommitted;

    /** How many records are not done. */
    private long buffered;

    /** The lowest {@link Entry#number} of the records done since {@link #stalled} last checked. */
    private long oldestDone = Long.MAX_VALUE;

    /** The highest offset accepted; -1 before the first. */
    private long highest = -1;

    /**
     * The target offset of a rewind; {@code Long.MAX_VALUE} without a rewind, or once the next
     * record arrives.
     */
    private long rewoundTo = Long.MAX_VALUE;

    /** The first unfinished offset when {@link #stalled} last checked; -1 for none. */
    private long watched = -1;

    /** The monotonic time in ns when the partition last made progress. */
    private long watchedSince;

    /** How many done records compaction has removed from {@link #open}. */
    private long compacted;

    /** The size at which {@link #open} is next compacted. */
    private int compactAt = COMPACT_AFTER;

    /**
     * Removes done records from {@link #open} once it is large. Any number of done records may pile
     * up behind a record whose destination is blocked.
     */
    private void compact() {
      if (open.size() >= compactAt) {
        int before = open.size();
        open.removeIf(Entry::isDone);
        compacted += before - open.size();
        compactAt = 2 * open.size() + COMPACT_AFTER;
      }
    }

    /** Returns the first offset that is not done, or else {@link #rewoundTo}. */
    private long firstOpen() {
      return open.isEmpty() ? rewoundTo : open.getFirst().offset;
    }
  }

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

    /** Returns how many records the task accepted before this one. */
    public long number() {
      return number;
    }

    /** Returns the monotonic time in ns when the record arrived. */
    public long takenAt() {
      return takenAt;
    }

    /** Sets whether the record's message is queued for its first send. */
    public void waitsItsTurn(boolean waits) {
      waitsItsTurn = waits;
    }

    public boolean isDone() {
      return done;
    }

    /**
     * Marks the record as done: it was skipped, the broker has it, or it is in a retry or
     * dead-letter topic.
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
