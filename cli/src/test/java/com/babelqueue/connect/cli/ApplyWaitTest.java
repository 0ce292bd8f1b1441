package com.babelqueue.connect.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long {@code apply} waits, counted in polls of a worker whose tasks follow a script. */
@SystemTest
class ApplyWaitTest {
  private static final String CONFIG = "{\"connector.class\":\"RedisSource\",\"name\":\"%s\"}";
  private static final String STATUS =
      """
      "%s": {"info": {"config": %s}, "status": {"type": "source",
        "connector": {"state": "RUNNING"}, "tasks": [{"id": 0, "state": "RUNNING"}]}}""";

  @TempDir Path folder;
  private HttpServer server;

  // Shared with the server's thread.
  private final Map<String, String> configs = new ConcurrentHashMap<>();

  /** The first listing is no poll: it finds the deployed connectors. */
  private final AtomicInteger polls = new AtomicInteger(-1);

  /** The task's stage at each poll; the last one lasts. */
  private volatile List<String> stages = List.of("NO_MESSAGE");

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_MESSAGE, 2",
    "FILTERED, 2",
    "OF_AN_EARLIER_RELEASE, 2",
    "PENDING PENDING DELIVERED, 3",
    "DEAD_LETTERED REFUSED DELIVERED, 4"
  })
  void endsSoonAfterTheFirstOutcome(String script, int expectedPolls) throws IOException {
    stages = List.of(script.split(" ", -1));
    write("in");

    assertThat(apply("5m").exits(0).out()).contains("in: created, running");
    assertThat(polls).hasValue(expectedPolls);
  }

  @ParameterizedTest
  @CsvSource({"DEAD_LETTERED, created, 1", "DEAD_LETTERED, updated, 0", "REFUSED, updated, 1"})
  void deadLettersFailOnlyANewConnector(String stage, String change, int exit) throws IOException {
    stages = List.of(stage);
    write("in");
    if (change.equals("updated")) {
      configs.put("in", "{\"connector.class\":\"RedisSource\",\"tasks.max\":\"2\"}");
    }

    assertThat(apply("1s").exits(exit).out())
        .contains(
            "in: " + change + (exit == 0 ? ", running" : ", stalled"), "task failed; fix it.");
  }

  @ParameterizedTest
  @CsvSource({
    "errors.tolerance, all, 4",
    "transforms.t.type, org.apache.kafka.connect.transforms.Filter, 4",
    "transaction.boundary, interval, 2"
  })
  void onlyATransactionIntervalExcusesAPendingMessage(String key, String value, int expectedPolls)
      throws IOException {
    stages = List.of("PENDING", "PENDING", "PENDING", "DELIVERED");
    Files.writeString(
        folder.resolve("in.json"),
        CONFIG.formatted("in").replace("}", ",\"%s\":\"%s\"}".formatted(key, value)));

    apply("5m").exits(0);

    assertThat(polls).hasValue(expectedPolls);
  }

  @Test
  void aFirstMessageWithoutAnOutcomeFailsAtTheEndOfTheWait() throws IOException {
    stages = List.of("PENDING");
    write("in");

    assertThat(apply("15s").exits(1).out()).contains("in: created, stalled");
  }

  @Test
  void pollsOnceForFiftyUnchangedFiles() throws IOException {
    stages = List.of("DEAD_LETTERED");
    for (int i = 0; i < 50; i++) {
      configs.put("in" + i, write("in" + i));
    }

    assertThat(apply("5m").exits(0).out().lines())
        .filteredOn(line -> line.endsWith(": unchanged, running"))
        .hasSize(50);
    assertThat(polls).hasValue(1);
  }

  @Test
  void theLimitIsForAllConnectorsTogether() throws IOException {
    stages = List.of("REFUSED");
    for (int i = 0; i < 10; i++) {
      write("in" + i);
    }

    assertThat(apply("1s").exits(1).out())
        .contains("in0: created, stalled", "in9: created, stalled");
    assertThat(polls).hasValue(1);
  }

  private String write(String name) throws IOException {
    Files.writeString(folder.resolve(name + ".json"), CONFIG.formatted(name));
    return CONFIG.formatted(name);
  }

  private Run apply(String wait) {
    String worker = "--worker=127.0.0.1:" + server.getAddress().getPort();
    return InProcess.piped("apply", folder, "--no-check", "--wait=" + wait, "--timeout=2m", worker);
  }

  private void respond(HttpExchange exchange) throws IOException {
    String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    String path = exchange.getRequestURI().getPath();
    String name = path.replaceAll("^/connectors/|/config$", "");
    int status = 200;
    String text = path.equals("/") ? "{\"version\":\"4\"}" : "{}";
    if (path.equals("/connectors")) {
      polls.incrementAndGet();
      text =
          configs.entrySet().stream()
              .map(config -> STATUS.formatted(config.getKey(), config.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
    } else if (path.endsWith("/validate")) {
      text = request.contains("cli.check.reports") ? report() : "{\"configs\":[]}";
    } else if (exchange.getRequestMethod().equals("PUT")) {
      status = configs.put(name, request) == null ? 201 : 200;
    } else if (path.matches("/connectors/.*/config")) {
      status = configs.containsKey(name) ? 200 : 404;
      text = configs.getOrDefault(name, "{}");
    }
    byte[] body = text.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  private String report() throws IOException {
    String stage = stages.get(Math.min(polls.get(), stages.size()) - 1);
    List<String> lines = List.of("0 OK 0 -1 ", "progress " + stage + " failed; fix it");
    return "{\"configs\":[{\"value\":{\"name\":\"cli.check.reports\",\"errors\":%s}}]}"
        .formatted(new ObjectMapper().writeValueAsString(lines));
  }
}
