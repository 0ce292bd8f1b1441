package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.kafka.OpenTransactions;
import com.babelqueue.connect.broker.kafka.StallReport;
import com.babelqueue.connect.broker.metrics.Stall;
import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import com.babelqueue.connect.logging.PrintableText;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Reports which partitions stall and why: in the task's metrics, and in the committed offsets'
 * metadata, which {@code status} can read without reaching the task's worker. Owned by the task's
 * thread.
 */
final class StallReports {
  private final SinkTaskContext context;
  private final OffsetTracker offsets;
  private final SinkMetrics metrics;
  private final Clock clock;
  private final OpenTransactions transactions;

  private Set<TopicPartition> reported = Set.of();

  /** The monotonic time of the last report in ns; meaningless while nothing is reported. */
  private long reportedAt;

  StallReports(
      String task,
      SinkTaskContext context,
      OffsetTracker offsets,
      SinkMetrics metrics,
      Clock clock) {
    this.context = context;
    this.offsets = offsets;
    this.metrics = metrics;
    this.clock = clock;
    this.transactions = new OpenTransactions("Task " + task, context, clock, metrics::now);
  }

  /**
   * Updates the metrics, and requests a commit when a report is due, since Connect's next commit
   * may be a minute away.
   *
   * @param obstacle what, other than the broker, delays records; empty for nothing
   */
  void update(String obstacle) {
    offsets.showOpen();
    transactions.update();
    Map<TopicPartition, Duration> waits = stalled();
    metrics.blocked =
        waits.isEmpty()
            ? transactions.stall().map(text -> new Stall(Code.BLOCKED, text)).orElse(Stall.NONE)
            : blocked(Collections.max(waits.values()), obstacle);
    Set<TopicPartition> stalled = waits.keySet();
    boolean due =
        !stalled.isEmpty() && metrics.now() - reportedAt >= StallReport.INTERVAL.toNanos();
    if (due || stalled.isEmpty() != reported.isEmpty()) {
      reported = stalled;
      reportedAt = metrics.now();
      context.requestCommit();
    }
  }

  /**
   * Appends a report to each stalled partition's offset metadata.
   *
   * @param obstacle as for {@link #update}
   */
  void addTo(Map<TopicPartition, OffsetAndMetadata> committable, String obstacle) {
    stalled()
        .forEach((partition, lasting) ->
            new StallReport(clock.instant(), lasting, cause(lasting, obstacle))
                .addTo(committable, partition));
    transactions.addTo(committable);
  }

  /**
   * Returns the partitions that stall, and for how long. If the task has sent nothing yet, a
   * refusal counts as a stall at once, since a wrong setting is the likely cause.
   */
  private Map<TopicPartition, Duration> stalled() {
    boolean refused =
        metrics.getSent() == 0 && metrics.obstacleWithin(StallReport.INTERVAL).isPresent();
    return offsets.stalled(refused ? Duration.ZERO : StallReport.INTERVAL);
  }

  private Stall blocked(Duration lasting, String obstacle) {
    return new Stall(
        Code.BLOCKED,
        "has held a record for "
            + lasting.toSeconds()
            + " s: "
            + PrintableText.of(cause(lasting, obstacle)));
  }

  private String cause(Duration lasting, String obstacle) {
    if (metrics.getConnected() == 0 && !metrics.getLastFailure().isEmpty()) {
      return metrics.getLastFailure();
    }
    if (!obstacle.isEmpty()) {
      return obstacle;
    }
    return metrics
        .obstacleWithin(Collections.max(List.of(lasting, StallReport.INTERVAL)))
        .orElse("no message is confirmed; check whether the broker has a memory or disk alarm");
  }
}
