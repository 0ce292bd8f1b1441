package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Asks the broker how many messages wait in a task's queues. It has a thread and a connection of
 * its own, so that neither a slow nor a refused request touches the messages.
 */
public final class QueueDepths implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueDepths.class);

  /** A refusal may be logged by the broker, so it is repeated so many times less often. */
  private static final int SLOWER_IF_REFUSED = 10;

  /** One request for all queues; those whose depth is unknown are left out. */
  public interface Lookup {
    Map<String, Long> run() throws BrokerException;
  }

  private final Thread thread;

  /** Shows each measurement among the worker's own metrics. */
  private final Consumer<Map<String, Long>> worker;

  /** A client may swallow the interrupt. Set by the task's thread. */
  private volatile boolean closed;

  /** Starts the thread, unless the interval is zero. */
  public QueueDepths(
      Duration interval, Lookup lookup, SourceMetrics metrics, Consumer<Map<String, Long>> worker) {
    this.worker = worker;
    thread =
        LogContext.thread(
            () -> run(interval.toMillis(), lookup, metrics), "babelqueue-queue-depths");
    if (!interval.isZero()) {
      thread.start();
    }
  }

  private void run(long interval, Lookup lookup, SourceMetrics metrics) {
    long pause = interval;
    while (!closed) {
      try {
        Thread.sleep(pause);
        pause = interval;
        metrics.depths(metrics.getConnected() == 1 ? lookup.run() : Map.of());
      } catch (BrokerException | RuntimeException e) {
        LOG.debug("The depth of the queues is unknown", e);
        metrics.depths(Map.of());
        pause *=
            e instanceof BrokerException failure && failure.isRetriable() ? 1 : SLOWER_IF_REFUSED;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      worker.accept(metrics.getQueueDepth());
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
