package com.babelqueue.connect.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.junit.jupiter.api.Test;

/** Figures of tasks among the worker's own metrics. */
class WorkerMetricsTest {
  private final TaskState state = new TaskState(() -> 0) {};

  @Test
  void aNewerWorkerShowsTheSameFigures() {
    try (Metrics metrics = new Metrics()) {
      state.connected(true);
      state.bounds(50, 1_000);
      WorkerMetrics.add(
          worker((self, method, arguments) -> new PluginMetricsImpl(metrics, Map.of("task", "0"))),
          TaskStateMXBean.class,
          state);

      Map<String, Object> shown = new TreeMap<>();
      metrics
          .metrics()
          .forEach((name, metric) -> {
            if (name.group().equals("plugins")) {
              shown.put(name.name(), metric.metricValue());
            }
          });
      assertThat(shown)
          .containsEntry("connected", 1)
          .containsEntry("max-in-flight-messages", 50L)
          .containsEntry("intake", "receiving")
          .hasSize(TaskStateMXBean.class.getMethods().length);
    }
  }

  /** The two kinds of maps that tasks show. */
  public interface Maps {
    default Map<String, Long> getQueueDepth() {
      return Map.of();
    }

    default Map<String, Long> getDeduplicated() {
      return Map.of("a", 2L, "b", 3L);
    }
  }

  @Test
  void showsEachKnownDepthAndTheSumOfCounters() {
    try (Metrics metrics = new Metrics()) {
      Consumer<Map<String, Long>> depths =
          WorkerMetrics.add(
              worker((self, method, arguments) -> new PluginMetricsImpl(metrics, Map.of())),
              Maps.class,
              new Maps() {});
      depths.accept(Map.of("gone", 1L, "orders", 2L));
      depths.accept(Map.of("orders", 7L, "new", 0L));

      assertThat(metrics.metrics().values())
          .filteredOn(metric -> metric.metricName().group().equals("plugins"))
          .map(metric ->
              metric.metricName().name() + metric.metricName().tags() + metric.metricValue())
          .containsExactlyInAnyOrder(
              "deduplicated{}5", "queue-depth{queue=orders}7", "queue-depth{queue=new}0");
    }
  }

  @Test
  void anOlderWorkerIsLeftAlone() {
    WorkerMetrics.add(
        worker((self, method, arguments) -> {
          throw new NoSuchMethodError(method.getName());
        }),
        TaskStateMXBean.class,
        state);
  }

  private static SourceTaskContext worker(InvocationHandler answer) {
    return (SourceTaskContext)
        Proxy.newProxyInstance(
            SourceTaskContext.class.getClassLoader(),
            new Class<?>[] {SourceTaskContext.class},
            answer);
  }
}
