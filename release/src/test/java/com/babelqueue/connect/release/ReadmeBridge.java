package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;

/**
 * The two connectors that the README shows, with the brokers at both ends: a message goes from SQS
 * into a topic, and from there onto a queue of RabbitMQ.
 */
final class ReadmeBridge implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern CONNECTOR = Pattern.compile("(?s)```json\\n(\\{\\s*\"name\".*?)```");
  private static final String QUEUE = "orders";
  private static final String DESTINATION = "shipping";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final String readme;
  private final String envelope;
  private final SqsTestBroker from = SqsTestBroker.start();
  private final RabbitMqTestBroker to = RabbitMqTestBroker.start();

  ReadmeBridge() throws Exception {
    readme = Files.readString(Path.of(System.getProperty("babelqueue.root"), "README.md"));
    String contract =
        Files.readString(
            Path.of(System.getProperty("babelqueue.root"), "docs/reference/contract.md"));
    envelope = contract.split("```(json)?", -1)[1].strip();
    from.createQueue(QUEUE);
    to.createQueue(DESTINATION);
  }

  /**
   * Unpacks as the README says, but the archive of all plugins, so that each Kafka loads them all.
   * It has the same folders as the connectors' own archives.
   */
  Path install(Path folder) throws IOException {
    String archive = "babelqueue-kafka-connect-" + ReleaseFolder.VERSION + ".zip";
    String shown = "babelqueue-kafka-connect-sqs-source-" + ReleaseFolder.VERSION + ".zip";
    assertThat(ReleaseFolder.file(shown)).exists();
    Path plugins = folder.resolve("plugins");
    run(
        "unzip",
        Map.of(
            shown,
            ReleaseFolder.file(archive).toString(),
            "/opt/kafka-plugins",
            plugins.toString()));
    return plugins;
  }

  /**
   * Runs a command of the README.
   *
   * @param places what is elsewhere here
   * @return the end of what it printed
   */
  private String run(String program, Map<String, String> places) throws IOException {
    String command =
        Pattern.compile("(?m)^" + program + " .*$")
            .matcher(readme)
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    for (Map.Entry<String, String> place : places.entrySet()) {
      assertThat(command).contains(place.getKey());
      command = command.replace(place.getKey(), place.getValue());
    }
    Path output = Files.createTempFile(program, ".log");
    try {
      ChildProcess process =
          ChildProcess.start(program, new ProcessBuilder("sh", "-c", command), output);
      Await.until(program + " ends", LIMIT, () -> !process.isAlive());
      return process.outputTail();
    } finally {
      Files.delete(output);
    }
  }

  /** Where SQS listens. */
  InetSocketAddress source() {
    return from.address();
  }

  /**
   * Posts both connectors as they stand in the README, but for the addresses of the brokers.
   *
   * @param source where the first one finds SQS
   */
  void post(StockKafka kafka, InetSocketAddress source) throws IOException {
    post(kafka, connector(0), from.connection(source));
    post(kafka, connector(1), to.connection(to.address()));
  }

  /** Posts the first one again, for a queue with a message and a topic that nobody makes. */
  void postWithoutTopic(StockKafka kafka) throws Exception {
    from.createQueue("missing");
    from.send("missing", List.of(envelope()));
    String connector =
        connector(0).replaceAll("\\s*\"topic\\.creation.*,", "").replace("orders", "missing");
    post(kafka, connector, from.connection(source()));
  }

  /** The settings of the first one, for a new queue with these messages and a topic of its name. */
  Map<String, String> sourceOf(String name, List<String> bodies) throws Exception {
    from.createQueue(name);
    from.send(name, bodies);
    return settings(connector(0).replace("orders", name), from.connection(source()));
  }

  private String connector(int index) {
    List<String> connectors =
        CONNECTOR.matcher(readme).results().map(found -> found.group(1)).toList();
    assertThat(connectors).hasSize(2);
    return connectors.get(index);
  }

  private static Map<String, String> settings(String connector, Map<String, String> address)
      throws IOException {
    Map<String, String> settings =
        JSON.convertValue(JSON.readTree(connector).path("config"), new TypeReference<>() {});
    settings.putAll(address);
    return settings;
  }

  private void post(StockKafka kafka, String text, Map<String, String> address) throws IOException {
    Map<String, String> settings = settings(text, address);
    String name = JSON.readTree(text).path("name").asString();
    Path file = Files.createTempFile(name, ".json");
    try {
      JSON.writeValue(file.toFile(), Map.of("name", name, "config", settings));
      String worker = "http://localhost:8083";
      String answer =
          run(
              "curl",
              Map.of(
                  "source.json",
                  file.toString(),
                  worker,
                  worker.replace("8083", String.valueOf(kafka.rest().address().getPort()))));
      assertThat(answer).contains("\"tasks\":").doesNotContain("error_code");
    } finally {
      Files.delete(file);
    }
  }

  /** The one that the contract shows, with its line breaks. */
  String envelope() {
    return envelope;
  }

  /** Sends it so many times. */
  void send(int count) throws Exception {
    from.send(QUEUE, Collections.nCopies(count, envelope()));
  }

  void send(String body) throws Exception {
    from.send(QUEUE, List.of(body));
  }

  List<NativeMessage> take(int count, Duration limit) throws Exception {
    return to.take(DESTINATION, count, limit);
  }

  @Override
  public void close() {
    try {
      from.close();
    } finally {
      to.close();
    }
  }

  /** Runs the two connectors of the compose file, and returns the body that arrives. */
  String throughCompose(StockKafka kafka, Path folder, String body) throws Exception {
    from.createQueue("demo");
    from.send("demo", List.of(body));
    kafka
        .rest()
        .verbatim()
        .put(
            "demo-in",
            settings(Files.readString(folder.resolve("source.json")), from.connection(source())));
    kafka
        .rest()
        .verbatim()
        .put(
            "demo-out",
            settings(Files.readString(folder.resolve("sink.json")), to.connection(to.address())));
    Await.until("the sink has created and filled its queue", LIMIT, () -> to.ready("demo") > 0);
    return to.take("demo", 1, LIMIT).getFirst().text();
  }

  /** How many messages SQS still has, in flight or not. */
  long unsettledAtSource(String queue) throws Exception {
    return from.unsettled(queue);
  }

  RabbitMqTestBroker destination() {
    return to;
  }

  Map<String, String> sinkOf(String name) throws IOException {
    return settings(
        connector(1).replace("orders", name).replace(DESTINATION, name),
        to.connection(to.address()));
  }
}
