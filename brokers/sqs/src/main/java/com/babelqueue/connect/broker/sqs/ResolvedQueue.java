package com.babelqueue.connect.broker.sqs;

import java.time.Duration;

/**
 * A queue that SQS has confirmed to exist, with the attributes that a client needs.
 *
 * @param name the queue's name, for logs and templates
 * @param url the queue's URL
 * @param fifo whether SQS keeps the order of each message group
 * @param visibilityTimeout how long a received message stays invisible unless the receive call says
 *     otherwise
 * @param maxReceives after how many receives a redrive policy moves a message to a dead-letter
 *     queue (SQS-7); 0 without a policy
 * @param maxMessageBytes the size limit of a message, including its attributes
 * @param contentDeduplication whether SQS derives a missing deduplication id from the body; FIFO
 *     queues only (SQS-3)
 * @param highThroughput whether the quota of a FIFO queue applies to each partition of its message
 *     groups, and not to the whole queue
 * @param retention how long SQS keeps a message
 */
public record ResolvedQueue(
    String name,
    String url,
    boolean fifo,
    Duration visibilityTimeout,
    int maxReceives,
    int maxMessageBytes,
    boolean contentDeduplication,
    boolean highThroughput,
    Duration retention) {
  /** Whether the queue has a redrive policy. */
  public boolean redrives() {
    return maxReceives > 0;
  }

  /** Returns a copy for a reader that overrides the visibility timeout. */
  public ResolvedQueue withVisibilityTimeout(Duration timeout) {
    return new ResolvedQueue(
        name,
        url,
        fifo,
        timeout,
        maxReceives,
        maxMessageBytes,
        contentDeduplication,
        highThroughput,
        retention);
  }
}
