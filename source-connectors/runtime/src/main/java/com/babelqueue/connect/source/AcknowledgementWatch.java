package com.babelqueue.connect.source;

import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Says when Connect has taken records and nothing comes of them: their topic is missing, the worker
 * may not write it, or Kafka is away. Connect itself shows the task as RUNNING then, and does not
 * call it. One line when it begins, one when it is over. Owned by the engine's thread.
 */
final class AcknowledgementWatch {
  /** Longer than a transaction of an exactly-once worker lasts by default. */
  static final Duration PATIENCE = Duration.ofSeconds(90);

  private static final EscapingLogger LOG = EscapingLogger.of(AcknowledgementWatch.class);

  private final String task;
  private final SourceRecordQueue recordQueue;
  private final SourceMetrics metrics;
  private final LongSupplier ticker;

  /** Ticker value since which nothing has come of what Connect has. */
  private long since;

  private boolean silent;

  AcknowledgementWatch(
      String task, SourceRecordQueue recordQueue, SourceMetrics metrics, LongSupplier ticker) {
    this.task = task;
    this.recordQueue = recordQueue;
    this.metrics = metrics;
    this.ticker = ticker;
    this.since = ticker.getAsLong();
  }

  /** Something came of a record. */
  void progress() {
    since = ticker.getAsLong();
    if (silent) {
      silent = false;
      metrics.silentTopic("");
      LOG.info("Task {}: Connect acknowledges records again", task);
    }
  }

  /** Whether Connect has reported every record. */
  boolean isDrained() {
    return recordQueue.size() + recordQueue.withConnect() == 0;
  }

  /** Whether nothing has come of Connect's records for long. */
  boolean isSilent() {
    return silent;
  }

  /** Takes note of time that has passed. */
  void look() {
    int waiting = recordQueue.withConnect();
    if (waiting == 0) {
      progress();
    }
    long now = ticker.getAsLong();
    if (silent || now - since < PATIENCE.toNanos()) {
      return;
    }
    silent = true;
    String topic = recordQueue.topicWithConnect();
    metrics.silentTopic(topic);
    LOG.warn(
        "Task {} handed {} records to Connect, and nothing was acknowledged for {} s: look whether"
            + " topic {} exists, the worker may write it and Kafka answers; with"
            + " topic.creation.default.* Connect makes topics that are missing",
        task,
        waiting,
        TimeUnit.NANOSECONDS.toSeconds(now - since),
        topic);
  }
}
