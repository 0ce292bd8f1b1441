package com.babelqueue.connect.sink.reinject;

import java.util.Map;

/** The JMX metrics of one re-injection or redrive task. */
public interface ReinjectMetricsMXBean {
  /**
   * Records that wait in the task, for the end of their retry delay or for Kafka to acknowledge
   * their write.
   */
  long getParked();

  /** Records returned from retry topics, by target topic. */
  Map<String, Long> getReinjected();

  /** Dead letters redriven, by target topic. */
  Map<String, Long> getRedriven();

  /**
   * Skipped dead letters that a redrive copied to the end of their topic, by that topic. A redrive
   * copies them only if it is denied the ledger topic that tracks its progress.
   */
  Map<String, Long> getRestored();

  /** Dead letters that a dry run would have redriven. */
  long getDryRun();

  /** Failed writes to Kafka, and a redrive's failed reads of its progress. */
  long getWriteFailures();
}
