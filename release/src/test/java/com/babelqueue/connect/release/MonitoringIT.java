package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Watches a bridge with the files of {@code config-examples/monitoring} while its broker goes away
 * and comes back: each panel has something to show, and one alert fires and clears itself. Another
 * bridge has no topic, and one alert names it. The worker has its plugins where the images that
 * Strimzi builds have them.
 */
@SystemTest
class MonitoringIT {
  private static final Path FILES =
      Path.of(System.getProperty("babelqueue.root"), "config-examples", "monitoring");

  /** The panels that docs/monitoring.md shows, with the files there. */
  private static final Map<String, String> PICTURES =
      Map.of(
          "Connected", "connected.svg",
          "Messages taken in", "taken-in.svg",
          "Seconds since the last message", "since-last.svg");

  private static final Duration LIMIT = Duration.ofMinutes(4);

  @Test
  void theAlertsPassTheirOwnTests(@TempDir Path folder) {
    Optional<Path> promtool = ChildProcess.program("promtool");
    assumeTrue(promtool.isPresent(), "promtool is not installed");
    ChildProcess test =
        ChildProcess.start(
            "promtool",
            new ProcessBuilder(promtool.get().toString(), "test", "rules", "alerts.test.yml")
                .directory(FILES.toFile()),
            folder.resolve("promtool.log"));

    Await.until("promtool ends", LIMIT, () -> !test.isAlive());
    assertThat(test.outputTail()).contains("SUCCESS").doesNotContain("FAILED");
  }

  @Test
  void anOutageIsOneAlertAndSoIsAMissingTopic(@TempDir Path folder) throws Exception {
    assumeTrue(Prometheus.program().isPresent(), "prometheus is not installed");

    int port = FreePorts.next();
    String agent =
        "-javaagent:%s=127.0.0.1:%d:%s"
            .formatted(
                System.getProperty("babelqueue.jmx.exporter"),
                port,
                FILES.resolve("jmx-exporter.yml"));
    try (ReadmeBridge bridge = new ReadmeBridge();
        TcpProxy proxy = TcpProxy.to(bridge.source());
        StockKafka kafka = new StockKafka(StockKafka.newest(), folder);
        Prometheus prometheus = Prometheus.start(folder, impatient(folder), port)) {
      kafka.addBroker();
      Path compose = FILES.resolveSibling("compose");
      ChildProcess worker =
          kafka.startWorker(
              StrimziExample.read().install(folder),
              Files.readString(compose.resolve("worker.properties"))
                  .replaceAll("(?m)^(bootstrap.servers|plugin.path)=.*", ""),
              agent);
      bridge.post(kafka, proxy.address());
      assertFlows("after the start", kafka, bridge);
      assertThat(bridge.throughCompose(kafka, compose, "hello")).isEqualTo("hello");
      // No deliberate action raises an alert.
      kafka.rest().restart("demo-in", true);
      kafka.rest().delete("demo-out");
      kafka.rest().pause("demo-in");
      assertFlows("after changes to its neighbours", kafka, bridge);
      long begin = Instant.now().getEpochSecond();
      for (String query : queries()) {
        Await.until(
            query + " shows something",
            LIMIT,
            () -> {
              bridge.send(1);
              return !prometheus.query("(" + query + ") >= 0").isEmpty();
            });
      }
      assertThat(prometheus.query("babelqueue_buffered_records")).isNotEmpty();
      assertThat(prometheus.query("babelqueue_queue_written_total{queue!=\"\"}")).isNotEmpty();
      assertThat(prometheus.query("count_over_time(ALERTS{alertstate=\"firing\"}[1h])")).isEmpty();

      proxy.refuse();
      proxy.dropConnections();
      awaitAlerts(prometheus, bridge, "BabelQueueBrokerAway orders-from-sqs");
      assertThat(prometheus.query("babelqueue_connected == 0")).hasSize(1);

      assertThat(prometheus.query("babelqueue_stall{cause=\"no connection\"}")).hasSize(1);
      proxy.accept();
      awaitAlerts(prometheus, bridge);
      if (Boolean.getBoolean("babelqueue.docs.write")) {
        draw(prometheus, begin);
      }
      bridge.postWithoutTopic(kafka);
      postFaultyConnectors(kafka, bridge);
      awaitAlerts(
          prometheus,
          bridge,
          "BabelQueueTopicSilent missing-from-sqs missing",
          "BabelQueueDeadLetters plain",
          "BabelQueueDeadLetters unconverted",
          "BabelQueueQueueUnreadable plain",
          "BabelQueueSourceBehind held",
          "BabelQueueMessagesStuck held",
          "BabelQueueTaskFailed failing");
      worker.kill();
      Await.until(
          "the worker is missed",
          LIMIT,
          () -> prometheus.alerts().contains("BabelQueueWorkerGone orders-from-sqs"));
      assertThat(prometheus.alerts()).doesNotContain("BabelQueueWorkerGone demo-out");
      System.out.println("[release] each fault raised its alert, and no other");
    }
  }

  /** CI prints only the first lines of a failure, so these say where the messages are. */
  private static void assertFlows(String when, StockKafka kafka, ReadmeBridge bridge)
      throws Exception {
    bridge.send(10);
    int arrived = bridge.take(10, LIMIT).size();
    if (arrived != 10) {
      List<String> evidence = new ArrayList<>(List.of(arrived + " of 10 arrived " + when));
      for (String name : List.of("orders-from-sqs", "orders-to-rabbitmq")) {
        evidence.add(kafka.rest().status(name).toString().replace('\n', ' '));
        evidence.add(kafka.rest().offsets(name).toString());
        List<String> lines = kafka.logged("[" + name + "|task");
        evidence.addAll(lines.subList(Math.max(0, lines.size() - 3), lines.size()));
      }
      throw new AssertionError(String.join("\n", evidence));
    }
  }

  /** Waits while messages go on to arrive at the broker. */
  private static void awaitAlerts(Prometheus prometheus, ReadmeBridge bridge, String... expected) {
    // The alerts of a slow source end with each message, so they need not fire at the same time.
    Set<String> fired = new HashSet<>();
    Await.until(
        "the alerts are " + List.of(expected),
        LIMIT,
        () -> {
          bridge.send(2);
          List<String> firing = prometheus.alerts();
          fired.addAll(firing);
          if (!fired.containsAll(Set.of(expected)) || !Set.of(expected).containsAll(firing)) {
            throw new IOException(
                "firing: %s; fired: %s; share of scrapes: %s; samples of depth: %s"
                    .formatted(
                        firing,
                        fired,
                        prometheus.query("avg_over_time(up[4m])"),
                        prometheus.query("count_over_time(babelqueue_queue_depth[4m])")));
          }
          return true;
        });
  }

  /** Writes the pictures of docs/monitoring.md anew. */
  private static void draw(Prometheus prometheus, long begin) throws IOException {
    long end = Instant.now().getEpochSecond();
    Path folder = Path.of(System.getProperty("babelqueue.root"), "docs", "pictures");
    Files.createDirectories(folder);
    for (JsonNode panel : panels()) {
      String title = panel.path("title").asString();
      if (PICTURES.containsKey(title)) {
        List<JsonNode> series =
            prometheus.query(query(panel.path("targets").path(0), "10s"), begin, end);
        Files.writeString(
            folder.resolve(PICTURES.get(title)), LineChart.draw(title, series, begin, end));
      }
    }
  }

  /** The same alerts after seconds instead of minutes. */
  private static Path impatient(Path folder) throws IOException {
    String rules = Files.readString(FILES.resolve("alerts.yml"));
    return Files.writeString(
        folder.resolve("alerts.yml"),
        rules
            // Scrapes of a busy worker time out, which must not look like its end.
            .replaceFirst("(?s)(alert: BabelQueueWorkerGone.*?for:) 2m", "$1 30s")
            .replaceAll("for: \\dm", "for: 15s")
            .replace("for: 10m", "for: 40s")
            .replace("offset 5m", "offset 5s")
            .replace("queue_depth[2m]", "queue_depth[15s]")
            .replace("> 600", "> 30")
            .replace("30m:15s", "1m:1s"));
  }

  private static JsonNode panels() throws IOException {
    return new ObjectMapper().readTree(FILES.resolve("dashboard.json").toFile()).path("panels");
  }

  /** What the panels of the dashboard ask. */
  private static List<String> queries() throws IOException {
    List<String> queries = new ArrayList<>();
    for (JsonNode panel : panels()) {
      panel.path("targets").forEach(target -> queries.add(query(target, "1m")));
    }
    assertThat(queries).isNotEmpty();
    return queries;
  }

  /** With Grafana's variables filled in. */
  private static String query(JsonNode target, String interval) {
    return target
        .path("expr")
        .asString()
        .replace("$connector", ".*")
        .replace("$__rate_interval", interval);
  }

  private static void postFaultyConnectors(StockKafka kafka, ReadmeBridge bridge) throws Exception {
    Map<String, String> plain = bridge.sourceOf("plain", List.of("no envelope"));
    plain.putAll(
        Map.of(
            "message.format",
            "babelqueue",
            "sqs.queues",
            "plain,nowhere",
            "validate.connection",
            "false"));
    kafka.rest().put("plain", plain);
    Map<String, String> failing = bridge.sourceOf("failing", List.of("no envelope"));
    failing.putAll(Map.of("message.format", "babelqueue", "poison.policy", "fail"));
    kafka.rest().put("failing", failing);
    kafka.rest().mayFail("failing");
    Map<String, String> held = bridge.sourceOf("held", Collections.nCopies(50, "slow"));
    held.putAll(
        Map.of(
            "max.in.flight.messages",
            "1",
            "producer.override.linger.ms",
            "80000",
            "queue.depth.interval.ms",
            "2000"));
    kafka.rest().put("held", held);
    Map<String, String> sink = bridge.sinkOf("demo");
    sink.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    sink.put("value.converter.schemas.enable", "false");
    kafka.rest().put("unconverted", sink);
  }
}
