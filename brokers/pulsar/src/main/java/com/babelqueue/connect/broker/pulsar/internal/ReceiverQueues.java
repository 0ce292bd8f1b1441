package com.babelqueue.connect.broker.pulsar.internal;

/**
 * The size of the client's receiver queues for one subscription, and how many prefetched messages
 * they can hold.
 *
 * <p>A topic without partitions has one queue, and the client requests only as many messages as fit
 * into it. A partitioned topic has a queue for each partition and a common queue that merges them.
 * Each partition may overfill the common queue by half the size of a partition's queue, or by one
 * message if that is more. The cluster counts messages in any of these queues as delivered.
 *
 * @param size the client's receiver queue size, which applies to each queue but the common one
 * @param reserve the most messages in all queues together; a producer's batch arrives whole and may
 *     exceed this number
 */
public record ReceiverQueues(int size, int reserve) {
  /** The client's minimum size of the common queue. */
  private static final int MIN_COMMON_SIZE = 2;

  /**
   * Returns the largest queue sizes that hold at most {@code share} messages, or else the smallest
   * possible sizes.
   *
   * @param share the most messages to prefetch
   * @param partitions the topic's partition count; 0 if it is not partitioned
   */
  static ReceiverQueues within(int share, int partitions) {
    int size = Math.max(1, share / Math.max(1, partitions));
    while (size > 1 && reserve(size, partitions) > share) {
      size--;
    }
    return new ReceiverQueues(size, reserve(size, partitions));
  }

  /**
   * Whether a common queue merges the partitions' queues. Only the client's own thread may take
   * messages from a common queue.
   */
  boolean hasCommon() {
    return reserve > size;
  }

  /** Returns the minimum capacity, in messages, that a topic with this many partitions needs. */
  public static int least(int partitions) {
    return reserve(1, partitions);
  }

  /** The size of the receiver queue that all partitions share. */
  static int common(int size, int partitions) {
    return Math.max(MIN_COMMON_SIZE, Math.max(size, partitions));
  }

  private static int reserve(int size, int partitions) {
    if (partitions == 0) {
      return size;
    }
    // While the common queue is full, no partition is read. Otherwise each partition may move half
    // its queue into the common queue, and then refill.
    return common(size, partitions) - 1 + partitions * (Math.max(1, size / 2) + size);
  }
}
