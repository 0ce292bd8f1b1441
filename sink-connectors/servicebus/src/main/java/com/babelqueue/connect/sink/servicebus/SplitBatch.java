package com.babelqueue.connect.sink.servicebus;

/** A refused batch whose messages are resent one by one. Owned by the session's thread. */
final class SplitBatch {
  private final boolean mayPartitionById;
  private int unsent;

  /**
   * @param mayPartitionById whether partitioning by message id could explain the refusal
   */
  SplitBatch(int messages, boolean mayPartitionById) {
    this.unsent = messages;
    this.mayPartitionById = mayPartitionById;
  }

  /**
   * Counts an accepted message. If all are accepted singly and {@code mayPartitionById} is set, the
   * entity is assumed to partition by message id.
   */
  void sentTo(EntityLink entity) {
    unsent--;
    entity.partitionsById |= mayPartitionById && unsent == 0;
  }
}
