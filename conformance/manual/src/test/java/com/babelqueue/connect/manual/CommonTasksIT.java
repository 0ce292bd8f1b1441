package com.babelqueue.connect.manual;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.Commands;
import com.babelqueue.connect.allbrokers.ManualPage;
import com.babelqueue.connect.allbrokers.OfflineCommand;
import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the settings and commands of docs/tasks.md on six partitions. */
@SystemTest
class CommonTasksIT {
  private static final ManualPage PAGE = ManualPage.read("docs/tasks.md");

  @TempDir static Path folder;
  private static ProductionSite site;
  private static RabbitMqTestBroker rabbit;

  @BeforeAll
  static void start() throws IOException {
    rabbit = RabbitMqTestBroker.startRabbitMq();
    site = new ProductionSite();
    new OfflineCommand(folder).install("plugins", "source-connectors/rabbitmq");
  }

  @AfterEach
  void deleteConnectors() {
    site.worker.rest().connectors().forEach(site.worker.rest()::delete);
  }

  @AfterAll
  static void stop() {
    site.close();
    rabbit.close();
  }

  @Test
  void eitherKeyKeepsTheOrder() throws Exception {
    List<String> bodies = IntStream.range(0, 300).mapToObj(i -> order(i, "paid")).toList();
    for (String key : List.of("queue", "body.customer")) {
      String name = "ordered-by-" + key;
      send(name, bodies);

      site.post(source(name, "\"kafka.key\": \"" + key + "\""));

      assertThat(values(name, 300)).isEqualTo(bodies);
      assertThat(site.records(name, 300))
          .map(record -> RecordText.text(record.key()))
          .containsOnly(key.equals("queue") ? name : "c-7");
    }
  }

  @Test
  void severalQueuesFillTheirOwnTopics() throws Exception {
    send("invoices", List.of("invoice"));
    send("refunds", List.of("refund"));

    site.post(source("billing", "invoices,refunds"));

    assertThat(values("billing.invoices", 1)).containsExactly("invoice");
    assertThat(values("billing.refunds", 1)).containsExactly("refund");
  }

  @Test
  void aTopicExchangeRoutesByTheBody() throws Exception {
    List<String> states = List.of("paid", "open");
    for (String status : states) {
      rabbit.createQueue(status);
      rabbit.channel().queueBind(status, "amq.topic", "order." + status);
    }
    site.fill("routed", Duration.ZERO, 2, i -> null, i -> order(i, states.get(i)));
    Map<String, String> sink = site.init("sink", rabbit, "unused", "routed");
    sink.remove("rabbitmq.queue");
    sink.putAll(PAGE.fragment("rabbitmq.exchange"));

    site.post(sink);

    assertThat(take("paid", 1)).containsExactly(order(0, "paid"));
    assertThat(take("open", 1)).containsExactly(order(1, "open"));
  }

  @Test
  void aCopyLeavesTheApplicationItsMessages() throws Exception {
    rabbit.createQueue("application");
    rabbit.createQueue("orders.kafka");
    rabbit.channel().queueBind("orders.kafka", "application", "");
    rabbit.channel().basicPublish("application", "", null, "both".getBytes(UTF_8));

    site.post(source("copied", "orders.kafka"));

    assertThat(values("copied", 1)).containsExactly("both");
    assertThat(take("application", 1)).containsExactly("both");
  }

  @Test
  void aSinkThatStartsAtTheEndSendsNoHistory() throws Exception {
    rabbit.createQueue("recent");
    site.fill("recent", Duration.ofDays(90), 60, i -> ("k" + i).getBytes(UTF_8), i -> "old");
    Map<String, String> sink = site.init("sink", rabbit, "recent", "recent");
    sink.putAll(PAGE.fragment("auto.offset.reset"));

    site.post(sink);

    try (TopicWriter writer = site.kafka.writer()) {
      Await.until(
          "the sink has found the end",
          LIMIT,
          () -> {
            writer.write("recent", null, "new".getBytes(UTF_8), List.of());
            return rabbit.ready("recent") > 0;
          });
    }
    assertThat(take("recent", (int) rabbit.ready("recent"))).containsOnly("new");
  }

  @Test
  void theFilterKeepsOnlyPaidOrders() throws Exception {
    send("filtered", List.of(order(1, "open"), order(2, "paid")));

    site.post(source("filtered", "ContentMatches"));

    assertThat(values("filtered", 1)).containsExactly(order(2, "paid"));
  }

  @Test
  void theAvroSettingsAreThoseOfTheRecipeThatRunsWithARegistry() throws IOException {
    assertThat(ConnectorExample.read("recipes/avro-orders-source.json").settings())
        .containsAllEntriesOf(PAGE.fragment("AvroConverter"));
  }

  @Test
  void theFileOfInitCanBePreviewed() throws Exception {
    run("init source");

    assertThat(run("preview source.json"))
        .contains("written", "orders", "region", "{\"customer\":\"c-7\",\"status\":\"paid\"}");
  }

  @Test
  void aFolderIsAppliedAMessageIsFoundAndTheSourceIsSwitchedOff() throws Exception {
    rabbit.createQueue("orders");
    Map<String, String> source =
        site.init("source", rabbit, "orders", "orders", "message.format=babelqueue");
    OfflineCommand.JSON.writeValue(
        Files.createDirectory(folder.resolve("connectors")).resolve("orders.json").toFile(),
        Map.of("name", source.get("name"), "config", source));

    assertThat(run("--offline")).contains("no problems");
    assertThat(run("--dry-run"))
        .contains("orders-from-rabbitmq: would be created", "orders-from-rabbitmq: created");

    rabbit.send("orders", List.of("ORD-1041", "ORD-1042"));
    site.records("orders.dlq", 2);
    assertThat(run("--contains")).contains("Found 1 message in orders.dlq");

    run("/stop");
    site.worker.rest().awaitState("orders-from-rabbitmq", "STOPPED", 0, LIMIT);
    Await.until("the source has left", LIMIT, () -> !rabbit.hasConsumer("orders"));
    assertThat(rabbit.ready("orders")).isZero();
    run("DELETE");
    assertThat(site.worker.rest().connectors()).isEmpty();
  }

  /** The file of {@code init} for a queue and topic, with the page's block that has this text. */
  private static Map<String, String> source(String name, String block) throws Exception {
    Map<String, String> source = site.init("source", rabbit, name, name);
    source.putAll(PAGE.fragment(block));
    return source;
  }

  /** Runs the page's commands that have this text. */
  private static String run(String part) throws Exception {
    String worker = site.worker.rest().address().resolve("/").toString();
    return Commands.run(
        Map.of(
            "PATH",
            System.getProperty("babelqueue.root") + "/cli:" + System.getenv("PATH"),
            "FOLDER",
            folder.toString(),
            "BABELQUEUE_WORKER",
            worker,
            "BABELQUEUE_BOOTSTRAP_SERVER",
            site.kafka.bootstrapServers(),
            "BABELQUEUE_TIMEOUT",
            "60s"),
        List.of(
            "bash",
            "-eo",
            "pipefail",
            "-c",
            "cd \"$FOLDER\"\n" + PAGE.block("sh", part).replace("http://localhost:8083/", worker)));
  }

  /** Large enough that records without a key would change partitions. */
  private static String order(int number, String status) {
    return "{\"customer\":\"c-7\",\"status\":\"%s\",\"number\":%s,\"note\":\"%s\"}"
        .formatted(status, number, "x".repeat(1_000));
  }

  private static void send(String queue, List<String> bodies) throws Exception {
    rabbit.createQueue(queue);
    rabbit.send(queue, bodies);
  }

  private static List<String> values(String topic, int count) {
    return site.records(topic, count).stream().map(one -> RecordText.text(one.value())).toList();
  }

  private static List<String> take(String queue, int count) throws Exception {
    return rabbit.take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
  }
}
