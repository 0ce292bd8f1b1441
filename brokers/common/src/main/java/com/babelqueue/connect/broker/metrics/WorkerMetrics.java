package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.logging.EscapingLogger;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Adds a task's metrics to the worker's, so that Kafka's metric reporters collect them. This needs
 * Kafka 4.1, and does nothing on older workers (CONNECT-12). The worker removes them when the task
 * ends. Stateless.
 */
public final class WorkerMetrics {
  private static final EscapingLogger LOG = EscapingLogger.of(WorkerMetrics.class);

  private static final String DEPTH = "queue-depth";

  private WorkerMetrics() {}

  /**
   * Registers a source task's MXBean attributes as plugin metrics. Per-topic counters are summed.
   *
   * @return a callback that publishes the measured depth of each queue; only one thread may call it
   */
  public static Consumer<Map<String, Long>> add(
      SourceTaskContext context, Class<?> type, Object metrics) {
    return add(() -> Registration.of(context), type, metrics);
  }

  /** Registers a sink task's MXBean attributes as plugin metrics. Per-topic counters are summed. */
  public static void add(SinkTaskContext context, Class<?> type, Object metrics) {
    add(() -> Registration.of(context), type, metrics);
  }

  private static Consumer<Map<String, Long>> add(
      Supplier<Registration> worker, Class<?> type, Object metrics) {
    Registration registration;
    try {
      registration = worker.get();
    } catch (LinkageError e) {
      // A worker before Kafka 4.1 has no pluginMetrics().
      return depths -> {};
    }
    if (registration.metrics() == null) {
      return depths -> {};
    }
    try {
      for (Method getter : type.getMethods()) {
        Class<?> shown = getter.getReturnType();
        if (shown.isPrimitive()
            || shown == String.class
            || (shown == Map.class && !name(getter.getName()).equals(DEPTH))) {
          registration.add(getter, metrics);
        }
      }
    } catch (IllegalArgumentException e) {
      // A metrics failure must not affect messages.
      LOG.warn(
          "Cannot register this task's plugin metrics, since a former task's metrics are still registered; read the metrics over JMX");
    }
    return registration::showDepths;
  }

  /**
   * Converts a getter name to a metric name, for example {@code getInFlightMessages} to {@code
   * in-flight-messages}.
   */
  static String name(String getter) {
    return getter
        .substring("get".length())
        .replaceAll("(?<=.)(?=[A-Z])", "-")
        .toLowerCase(Locale.ROOT);
  }

  /**
   * One task's plugin metrics. Kept in a separate class, so that no other class needs Kafka 4.1's
   * API.
   */
  private record Registration(PluginMetrics metrics, Map<String, Long> depths) {
    static Registration of(SourceTaskContext context) {
      return new Registration(context.pluginMetrics(), new ConcurrentHashMap<>());
    }

    static Registration of(SinkTaskContext context) {
      return new Registration(context.pluginMetrics(), Map.of());
    }

    void add(Method getter, Object bean) {
      Gauge<Object> gauge =
          (config, now) -> {
            try {
              Object value = getter.invoke(bean);
              return value instanceof Map<?, ?> counters
                  ? counters.values().stream().mapToLong(Long.class::cast).sum()
                  : value;
            } catch (ReflectiveOperationException e) {
              throw new IllegalStateException(getter.getName(), e);
            }
          };
      metrics.addMetric(named(name(getter.getName()), Map.of()), gauge);
    }

    /**
     * Adds and removes depth gauges to match the measured queues; a queue of unknown depth has no
     * gauge. Reporters read the gauges on their own threads.
     */
    void showDepths(Map<String, Long> measured) {
      try {
        for (String queue : List.copyOf(depths.keySet())) {
          if (!measured.containsKey(queue)) {
            depths.remove(queue);
            metrics.removeMetric(named(DEPTH, Map.of("queue", queue)));
          }
        }
        measured.forEach((queue, depth) -> {
          if (depths.put(queue, depth) == null) {
            Gauge<Long> gauge = (config, now) -> depths.getOrDefault(queue, -1L);
            metrics.addMetric(named(DEPTH, Map.of("queue", queue)), gauge);
          }
        });
      } catch (IllegalArgumentException | IllegalStateException e) {
        LOG.debug(
            "Cannot update the queue-depth metrics while this task or its previous instance is stopping",
            e);
      }
    }

    private MetricName named(String name, Map<String, String> tags) {
      return metrics.metricName(name, "see docs/reference/metrics.md", new LinkedHashMap<>(tags));
    }
  }
}
