package com.babelqueue.connect.release;

import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * A real Prometheus that scrapes one worker. The interval is also the timeout of a scrape, and on a
 * busy machine one second is too short. One test thread.
 */
final class Prometheus implements AutoCloseable {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private final URI address;
  private final ChildProcess process;

  private Prometheus(URI address, ChildProcess process) {
    this.address = address;
    this.process = process;
  }

  /** Where it is installed; empty where it is not. */
  static Optional<Path> program() {
    return ChildProcess.program("prometheus");
  }

  /**
   * Starts it.
   *
   * @param folder takes settings, data and output
   * @param rules a file with alerts
   * @param port of what it looks at
   */
  static Prometheus start(Path folder, Path rules, int port) throws IOException {
    Path settings =
        Files.writeString(
            folder.resolve("prometheus.yml"),
            """
            global: {scrape_interval: 4s, evaluation_interval: 1s}
            rule_files: [%s]
            scrape_configs:
              - job_name: connect
                static_configs: [{targets: ['127.0.0.1:%d']}]
            """
                .formatted(rules, port));
    int own = FreePorts.next();
    ProcessBuilder command =
        new ProcessBuilder(
            program().orElseThrow().toString(),
            "--config.file=" + settings,
            "--storage.tsdb.path=" + folder.resolve("prometheus"),
            "--web.listen-address=127.0.0.1:" + own);
    return new Prometheus(
        URI.create("http://127.0.0.1:" + own),
        ChildProcess.start("Prometheus", command, folder.resolve("prometheus.log")));
  }

  /** The series that answer a query now. */
  List<JsonNode> query(String expression) throws IOException {
    String encoded = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    List<JsonNode> series = new ArrayList<>();
    read("/api/v1/query?query=" + encoded).path("result").forEach(series::add);
    return series;
  }

  /** The series that answer a query for each second of a time. */
  List<JsonNode> query(String expression, long from, long until) throws IOException {
    String encoded = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    List<JsonNode> series = new ArrayList<>();
    read("/api/v1/query_range?step=1&start=" + from + "&end=" + until + "&query=" + encoded)
        .path("result")
        .forEach(series::add);
    return series;
  }

  /** The names of the alerts that fire now, with their connectors and topics. */
  List<String> alerts() throws IOException {
    List<String> firing = new ArrayList<>();
    for (JsonNode alert : read("/api/v1/alerts").path("alerts")) {
      if (alert.path("state").asString("").equals("firing")) {
        JsonNode labels = alert.path("labels");
        firing.add(
            "%s %s %s"
                .formatted(
                    labels.path("alertname").asString(),
                    labels.path("connector").asString(),
                    labels.path("topic").asString())
                .strip());
      }
    }
    return firing;
  }

  private JsonNode read(String path) throws IOException {
    return JsonPage.read(address.resolve(path)).path("data");
  }

  @Override
  public void close() {
    process.stop(STOP_LIMIT);
  }
}
