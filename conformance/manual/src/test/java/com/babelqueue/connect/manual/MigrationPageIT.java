package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import com.rabbitmq.client.AMQP.BasicProperties;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/**
 * Runs the commands of docs/migration.md that convert, try and cut over. No old plugin is
 * installed, so a message waits for the cut-over in each real queue or topic.
 */
@SystemTest
class MigrationPageIT {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\\R(.*?)```");

  /** The launcher, with time for a busy machine. */
  private static final String LAUNCHER =
      """
      babelqueue-connect() {
        [ "$1" != init ] || set -- "$@" --set validate.connection.timeout.ms=60000
        BABELQUEUE_TIMEOUT=90s "$ROOT/cli/babelqueue-connect" "$@"
      }
      """;

  private static KafkaServer kafka;
  private static ConnectWorkerProcess worker;

  @TempDir Path folder;

  /** The present connector's name, which is also that of its real queue and topic. */
  private String real;

  @BeforeAll
  static void start() {
    kafka = KafkaServer.start();
    Path[] jars =
        Stream.of("sqs", "rabbitmq", "servicebus")
            .flatMap(
                broker -> Stream.of("source-connectors/" + broker, "sink-connectors/" + broker))
            .map(PluginJar::of)
            .toArray(Path[]::new);
    worker =
        ConnectWorkerProcess.start(
            WorkerSettings.of(kafka).withPlugin(jars).withLongSession(), "512m");
  }

  @AfterAll
  static void stop() {
    if (worker != null) {
      worker.close();
    }
    kafka.close();
  }

  @Test
  void switchesOnSqs() throws Exception {
    try (SqsTestBroker broker = SqsTestBroker.start()) {
      Map<String, String> ours = broker.connection(broker.address());
      for (String type : List.of("Source", "Sink")) {
        prepare(broker, type);
        save(
            "com.nordstrom.kafka.connect.sqs.Sqs" + type + "Connector",
            "sqs.",
            Map.of(
                "queue.url",
                broker.url(real),
                "region",
                SqsTestBroker.REGION,
                "endpoint.url",
                ours.get("sqs.endpoint"),
                "credentials.provider.class",
                "com.nordstrom.kafka.connect.auth.AWSUserCredentialsProvider",
                "credentials.provider.accessKeyId",
                ours.get("sqs.access.key.id"),
                "credentials.provider.secretKey",
                ours.get("sqs.secret.access.key")));
        tryAndCutOver(broker);
        worker.rest().delete(real);
      }
    }
  }

  @Test
  void switchesOnServiceBus() throws Exception {
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.start()) {
      String connection =
          broker.connection(broker.address()).get(ServiceBusTestBroker.CONNECTION_STRING);
      for (String type : List.of("Source", "Sink")) {
        prepare(broker, type);
        save(
            "CamelAzureservicebus" + type + "Connector",
            "camel.component.azure-servicebus.",
            Map.of("topicOrQueueName", real, "connectionString", connection));
        tryAndCutOver(broker);
        worker.rest().delete(real);
      }
    }
  }

  @Test
  void switchesOnRabbitMqAndKeepsCamelsProperties() throws Exception {
    try (RabbitMqTestBroker broker = RabbitMqTestBroker.start()) {
      prepare(broker, "Source");
      save(
          "CamelSpringrabbitmqsourceSourceConnector",
          "camel.kamelet.spring-rabbitmq-source.",
          options(broker, "queues"));
      tryAndCutOver(broker);
      assertThat(
              shell(
                  "babelqueue-connect init --from old.json --worker-config worker.properties --set filter.condition=x --set stray.key=x"
                      + " | sed s/stray.key/sqs.queues/ > odd.json; babelqueue-connect check odd.json"))
          .contains("sqs.queues (warning)", "Unknown setting filter.condition");
      worker.rest().delete(real);

      prepare(broker, "Sink");
      save(
          "CamelSpringrabbitmqsinkSinkConnector",
          "camel.kamelet.spring-rabbitmq-sink.",
          options(broker, "routingKey"));
      tryAndCutOver(broker);
      BasicProperties plain = sent(broker, Map.of());
      assertThat(plain.getContentType()).isEqualTo("text/plain");
      assertThat(plain.getContentEncoding()).isEqualTo("UTF-8");
      BasicProperties task =
          sent(
              broker,
              Map.of(
                  "CamelSpringRabbitmqContentType",
                  "application/json",
                  "CamelSpringRabbitmqCorrelationId",
                  "c",
                  "task",
                  "add"));
      assertThat(task.getContentType()).isEqualTo("application/json");
      assertThat(task.getCorrelationId()).isEqualTo("c");
      assertThat(task.getHeaders()).hasToString("{task=add}");
      worker.rest().delete(real);

      prepare(broker, "EarlySink");
      save("CamelRabbitmqSinkConnector", "camel.sink.endpoint.", options(broker, "routingKey"));
      run("-o new.json");
      run("apply new.json");
      BasicProperties early =
          sent(
              broker,
              Map.of("rabbitmq.CONTENT_TYPE", "text/xml", "CamelRabbitmqDeliveryMode", "2"));
      assertThat(early.getContentType()).isEqualTo("text/xml");
      assertThat(early.getDeliveryMode()).isEqualTo(2);
      worker.rest().delete(real);
    }
  }

  private void tryAndCutOver(TestBroker broker) throws Exception {
    boolean source = real.endsWith("Source");
    for (String name : List.of(real, trial())) {
      if (source) {
        broker.send(name, List.of(name));
      } else {
        write(name, Map.of());
      }
    }
    run("-o new.json");

    run("--name trial");
    assertThat(arrived(broker, source, trial())).containsExactly(trial());
    assertThat(broker.ready(real)).isEqualTo(source ? 1 : 0);
    run("DELETE");
    assertThat(worker.rest().connectors()).doesNotContain(trial());

    assertThat(run("apply new.json")).doesNotContain("Unknown setting");
    assertThat(arrived(broker, source, real)).containsExactly(real);
  }

  /** Stands for the page's "trial", since all connectors share one Kafka. */
  private String trial() {
    return "trial-" + real;
  }

  private void prepare(TestBroker broker, String type) throws Exception {
    real = broker.name() + "-" + type;
    Files.createDirectory(folder.resolve(real));
    for (String name : List.of(real, trial())) {
      broker.createQueue(name);
      kafka.createTopic(name, 1, Map.of());
      kafka.createTopic(name + ".dlq", 1, Map.of());
    }
  }

  private void save(String type, String prefix, Map<String, String> options) throws Exception {
    Map<String, String> config = new HashMap<>(Map.of("connector.class", type, "topics", real));
    options.forEach((key, value) -> config.put(prefix + key, value));
    Path own = folder.resolve(real);
    new ObjectMapper()
        .writeValue(own.resolve("old.json").toFile(), Map.of("name", real, "config", config));
    String text = ".converter=org.apache.kafka.connect.storage.StringConverter";
    Files.write(own.resolve("worker.properties"), List.of("key" + text, "value" + text));
  }

  private Map<String, String> options(RabbitMqTestBroker broker, String queueOption) {
    URI uri = URI.create(broker.connection(broker.address()).get("rabbitmq.uri"));
    String[] login = uri.getUserInfo().split(":", 2);
    return Map.of(
        "host",
        uri.getHost(),
        "port",
        Integer.toString(uri.getPort()),
        "vhost",
        uri.getPath().replaceFirst("^/", ""),
        "username",
        login[0],
        "password",
        login[1],
        queueOption,
        real);
  }

  private BasicProperties sent(RabbitMqTestBroker broker, Map<String, String> headers)
      throws Exception {
    write(real, headers);
    return broker.receive(real, 1, LIMIT).getFirst().getProps();
  }

  /** Writes the topic's name, with Camel's prefix on each header. */
  private static void write(String topic, Map<String, String> headers) {
    try (TopicWriter writer = kafka.writer()) {
      writer.write(
          topic,
          null,
          topic.getBytes(UTF_8),
          headers.entrySet().stream()
              .map(one ->
                  TopicWriter.header("CamelHeader." + one.getKey(), one.getValue().getBytes(UTF_8)))
              .toList());
    }
  }

  private static List<String> arrived(TestBroker broker, boolean inKafka, String name)
      throws Exception {
    if (!inKafka) {
      return broker.take(name, 1, LIMIT).stream().map(NativeMessage::text).toList();
    }
    try (TopicReader reader = kafka.reader(name)) {
      return reader.read(1, LIMIT).stream().map(one -> new String(one.value(), UTF_8)).toList();
    }
  }

  /** Runs the page's block that has this text. */
  private String run(String text) throws Exception {
    String block =
        COMMANDS
            .matcher(Files.readString(ROOT.resolve("docs/migration.md")))
            .results()
            .map(found -> found.group(1))
            .filter(commands -> commands.contains(text))
            .findFirst()
            .orElseThrow();
    return shell(
        block
            .replace("trial", trial())
            .replace("localhost:8083", worker.rest().address().getAuthority()));
  }

  private String shell(String commands) throws Exception {
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", LAUNCHER + commands)
            .directory(folder.resolve(real).toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "ROOT",
                ROOT.toString(),
                "JAVA_HOME",
                System.getProperty("java.home"),
                "BABELQUEUE_WORKER",
                worker.rest().address().toString(),
                "BABELQUEUE_BOOTSTRAP_SERVER",
                kafka.bootstrapServers()));
    Process shell = builder.start();
    try {
      assertThat(shell.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(commands).isTrue();
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
    String printed = Files.readString(output);
    System.out.print(printed);
    assertThat(shell.exitValue()).as("exit code of%n%s%s", commands, printed).isZero();
    return printed;
  }
}
