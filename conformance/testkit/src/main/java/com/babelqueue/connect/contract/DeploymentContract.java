package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.PluginJar;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * A broker's sources and sinks together on two workers, under every {@link Fault}. Exactly-once is
 * a setting of the workers, so the script runs twice.
 */
@SystemTest
public abstract class DeploymentContract {
  /** The system property with the checkout of {@link Fault#UPGRADE}. */
  static final String RELEASED = "released";

  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  /** Starts the servers of one run, which closes them, and returns their kinds of queue. */
  protected abstract List<QueueKind> startQueues(boolean exactlyOnce) throws Exception;

  @TestFactory
  final Stream<DynamicTest> atLeastOnce() throws Exception {
    return script(false);
  }

  @TestFactory
  final Stream<DynamicTest> exactlyOnce() throws Exception {
    return script(true);
  }

  private Stream<DynamicTest> script(boolean exactlyOnce) throws Exception {
    List<QueueKind> kinds = startQueues(exactlyOnce);
    kinds.stream().map(kind -> kind.broker).distinct().forEach(started::push);
    String broker = kinds.get(0).broker.name();
    List<String> modules = List.of("source-connectors/" + broker, "sink-connectors/" + broker);
    List<Path> built = modules.stream().map(PluginJar::of).toList();
    String released = System.getProperty(RELEASED);
    List<Path> first =
        released == null
            ? built
            : modules.stream().map(module -> PluginJar.of(Path.of(released), module)).toList();
    Deployment deployment =
        new Deployment(
            exactlyOnce,
            (pattern, replacement) ->
                Map.of(
                    "type",
                    "io.debezium.transforms.ToLogicalTopicRouter",
                    "topic.regex",
                    pattern,
                    "topic.replacement",
                    replacement),
            first.get(0),
            first.get(1),
            Path.of(System.getProperty("babelqueue.debezium")));
    started.push(deployment);
    Deployment.each(kinds, deployment::add);
    return new FaultScript(deployment, List.of(built, first)).tests();
  }

  @AfterEach
  final void stop() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
  }
}
