package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the broker for the depths and consumers of a task's queues. It has its own thread and
 * connection, so that a slow or refused request does not affect message delivery.
 */
public final class QueueDepths implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueDepths.class);

  /**
   * The factor by which the polling interval grows after a refused request, since the broker may
   * log each refusal.
   */
  private static final int SLOWER_IF_REFUSED = 10;

  public interface Broker {
    DepthCheck open(SourceConfig config) throws BrokerException;
  }

  private final Thread thread;
  private final Supplier<@Nullable SourceConfig> reading;
  private final Broker broker;
  private final SourceMetrics metrics;
  private final ConsumerWatch consumers;

  /** The open depth check; null without a connection. Owned by {@link #thread}. */
  private @Nullable DepthCheck check;

  /** The queues for which {@link #check} was opened. Owned by {@link #thread}. */
  private List<String> queues = List.of();

  /** Publishes the measured queue depths in the worker's metrics. */
  private final Consumer<Map<String, Long>> worker;

  /** Stops the loop even if a client swallows the interrupt. Set by the task's thread. */
  private volatile boolean closed;

  /**
   * Starts the thread, unless the interval is zero.
   *
   * @param reading supplies the task's settings with its current queues, or null if it has no
   *     queues
   */
  public QueueDepths(
      Duration interval,
      Supplier<@Nullable SourceConfig> reading,
      Broker broker,
      SourceMetrics metrics,
      Consumer<Map<String, Long>> worker) {
    this.reading = reading;
    this.broker = broker;
    this.metrics = metrics;
    this.consumers = new ConsumerWatch(metrics);
    this.worker = worker;
    thread = LogContext.thread(() -> run(interval.toMillis()), "babelqueue-queue-depths");
    if (!interval.isZero()) {
      thread.start();
    }
  }

  /** Measures the total depth once; -1 if the depth of any queue is unknown. */
  public static long total(Broker broker, SourceConfig config) throws BrokerException {
    try (DepthCheck once = broker.open(config)) {
      Map<String, Long> depths = once.run();
      return depths.size() < Set.copyOf(config.queues()).size()
          ? -1
          : depths.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private void run(long interval) {
    long pause = interval;
    try {
      while (!closed) {
        Thread.sleep(pause);
        pause = measure() ? interval : interval * SLOWER_IF_REFUSED;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      // Clear the interrupt, since an interrupted client might leave its socket open.
      Thread.interrupted();
      disconnect();
    }
  }

  /** Updates the metrics; returns false after a failure that is not retriable. */
  boolean measure() {
    boolean allowed = true;
    SourceConfig config = reading.get();
    try {
      metrics.depths(lookUp(config));
    } catch (BrokerException | RuntimeException e) {
      LOG.debug("The depth of the queues is unknown", e);
      metrics.depths(Map.of());
      disconnect();
      allowed = e instanceof BrokerException failure && failure.isRetriable();
    }
    consumers.update(config, check == null ? Map.of() : check.consumers());
    worker.accept(metrics.getQueueDepth());
    return allowed;
  }

  private Map<String, Long> lookUp(@Nullable SourceConfig config) throws BrokerException {
    boolean connected = metrics.getConnected() == 1;
    if (check != null && connected && config != null && config.queues().equals(queues)) {
      try {
        return check.run();
      } catch (BrokerException | RuntimeException e) {
        // The broker may have closed an idle connection, or the credentials have rotated.
        LOG.debug("Reconnecting for the depth of the queues", e);
      }
    }
    disconnect();
    // A task whose wildcards match no queue has a depth of zero.
    metrics.measuring(
        connected && config == null ? 0 : Math.max(1, Set.copyOf(queues).size()), false);
    if (!connected || config == null || closed) {
      return Map.of();
    }
    queues = config.queues();
    check = broker.open(config);
    metrics.measuring(Set.copyOf(queues).size(), check.includesDeferred());
    return check.run();
  }

  private void disconnect() {
    try {
      if (check != null) {
        check.close();
      }
    } catch (RuntimeException e) {
      LOG.debug("Cannot close the connection for the depth of the queues", e);
    }
    check = null;
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
