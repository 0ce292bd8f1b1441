package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.sink.GroupedSends;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one SendMessageBatch call, from one or several groups of a queue. Owned by its
 * sending thread.
 */
final class Batch {
  final ResolvedQueue queue;
  final List<BatchEntry> entries = new ArrayList<>(SqsBinding.MAX_BATCH);

  private final List<GroupedSends<BatchEntry>.Group> claimed = new ArrayList<>();
  private int freeBytes;

  private Batch(ResolvedQueue queue, int maxBytes) {
    this.queue = queue;
    this.freeBytes = maxBytes;
  }

  /**
   * Fills a batch for the next queue in round-robin order; null if nothing may be sent now.
   *
   * @param capacity how many more calls each queue may start, by its URL
   */
  static @Nullable Batch take(
      GroupedSends<BatchEntry> sends,
      ToIntFunction<String> capacity,
      SqsSinkConfig config,
      long maxBytes) {
    GroupedSends<BatchEntry>.Group group = sends.claim(capacity);
    if (group == null) {
      return null;
    }
    ResolvedQueue queue = Objects.requireNonNull(group.peek()).queue();
    Batch batch =
        new Batch(queue, (int) Math.min(maxBytes, config.batchBytes(queue.maxMessageBytes())));
    for (; group != null; group = sends.claim(queue.url(), batch::accepts)) {
      batch.fill(group);
    }
    if (!queue.fifo()) {
      // A standard queue has no order, so its next batch need not wait for this one.
      batch.release();
    }
    return batch;
  }

  /**
   * Whether another group may join the batch. On a high-throughput FIFO queue a group joins only if
   * all its waiting messages fit, since each call counts against the quota of the group's SQS
   * partition.
   */
  private boolean accepts(GroupedSends<BatchEntry>.Group group) {
    return hasCapacityFor(group.peek())
        && (!queue.highThroughput() || entries.size() + group.size() <= SqsBinding.MAX_BATCH);
  }

  private void fill(GroupedSends<BatchEntry>.Group group) {
    claimed.add(group);
    while (hasCapacityFor(group.peek())) {
      BatchEntry entry = group.remove();
      entries.add(entry);
      freeBytes -= entry.bytes();
    }
  }

  /**
   * Whether a message fits. An empty batch takes any message, so an oversized message is sent
   * alone.
   */
  private boolean hasCapacityFor(@Nullable BatchEntry next) {
    return next != null
        && (entries.isEmpty()
            || (entries.size() < SqsBinding.MAX_BATCH && next.bytes() <= freeBytes));
  }

  long bytes() {
    return entries.stream().mapToLong(BatchEntry::bytes).sum();
  }

  /** Releases the claimed groups, so that their next batches can start. */
  void release() {
    claimed.forEach(group -> group.release());
    claimed.clear();
  }
}
