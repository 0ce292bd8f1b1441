package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.metrics.Stall;
import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import com.babelqueue.connect.broker.metrics.TopicCounters;
import com.babelqueue.connect.sink.reinject.redrive.Redrive;
import com.babelqueue.connect.sink.reinject.redrive.RedriveReport;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The counters of one task; written by the task's thread, read by any. */
final class ReinjectMetrics implements ReinjectMetricsMXBean {
  final LongAdder writeFailures = new LongAdder();
  final LongAdder deletedUnread = new LongAdder();

  final TopicCounters reinjected = new TopicCounters();
  private final AtomicLong parked = new AtomicLong();
  private volatile Map<String, Long> redriven = Map.of();
  private volatile Map<String, Long> restored = Map.of();
  private volatile long dryRun;
  private volatile boolean blocked;

  void show(Redrive redrive) {
    RedriveReport report = redrive.report();
    if (redrive.isDryRun()) {
      dryRun = report.totalRedriven();
    } else {
      redriven = new TreeMap<>(report.redriven());
      restored = new TreeMap<>(report.restored());
    }
  }

  void parked(long records) {
    parked.set(records);
  }

  void blocked(boolean byTransaction) {
    blocked = byTransaction;
  }

  @Override
  public String getStall() {
    return (blocked ? new Stall(Code.BLOCKED, "") : Stall.NONE).label();
  }

  @Override
  public long getParked() {
    return parked.get();
  }

  @Override
  public Map<String, Long> getReinjected() {
    return reinjected.snapshot();
  }

  @Override
  public Map<String, Long> getRedriven() {
    return redriven;
  }

  @Override
  public Map<String, Long> getRestored() {
    return restored;
  }

  @Override
  public long getDeletedUnread() {
    return deletedUnread.sum();
  }

  @Override
  public long getDryRun() {
    return dryRun;
  }

  @Override
  public long getWriteFailures() {
    return writeFailures.sum();
  }
}
