package com.babelqueue.connect.cli;

import static com.babelqueue.connect.cli.Installation.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Times {@code status} with its default timeout for many connectors. No part of the test suite:
 * docs/development/testing.md has the command.
 */
class StatusBenchmark {
  private static final int CONNECTORS = 50;

  @TempDir Path folder;

  @Test
  void timesAHealthyASilentAndAStoppedBroker() throws Exception {
    try (KafkaServer kafka = KafkaServer.start();
        RedisTestBroker redis = RedisTestBroker.startServer();
        TcpProxy proxy = TcpProxy.to(redis.address());
        ConnectWorker worker =
            ConnectWorker.start(
                WorkerSettings.of(kafka)
                    .withPlugin(
                        PluginJar.of("source-connectors/redis"),
                        PluginJar.of("sink-connectors/redis")))) {
      for (int i = 0; i < CONNECTORS; i++) {
        String name = "idle" + i;
        boolean isSource = i % 2 == 0;
        kafka.createTopic(name, 1, Map.of());
        kafka.createTopic(name + ".dlq", 1, Map.of());
        Map<String, String> settings =
            new HashMap<>(
                isSource ? redis.source(name, proxy.address()) : redis.sink(name, proxy.address()));
        settings.put(isSource ? "kafka.topic" : "topics", name);
        for (String part : List.of("key", "value", "header")) {
          settings.put(
              part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
        }
        worker.rest().put(name, settings);
        worker.rest().awaitRunning(name, 1, LIMIT);
      }
      Installation cli =
          new Installation(
              folder,
              Map.of(
                  "BABELQUEUE_WORKER",
                  worker.rest().address().toString(),
                  "BABELQUEUE_BOOTSTRAP_SERVER",
                  kafka.bootstrapServers()));

      measure(cli, "healthy", "idle");
      proxy.stall();
      measure(cli, "silent", "stalled", "unknown");
      proxy.refuse();
      proxy.dropConnections();
      measure(cli, "down", "stalled", "unknown");
    }
  }

  private static void measure(Installation cli, String state, String... flows) throws Exception {
    long start = System.nanoTime();
    Run status = cli.run("status --json --timeout=5s");
    double seconds = (System.nanoTime() - start) / 1e9;
    assertThat(status.json().findValuesAsString("flow")).hasSize(CONNECTORS).isSubsetOf(flows);
    System.out.printf(
        Locale.ROOT, "[benchmark] %5.1f s  status, the broker is %s%n", seconds, state);
  }
}
