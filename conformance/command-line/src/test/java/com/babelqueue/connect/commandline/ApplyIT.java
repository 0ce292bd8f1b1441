package com.babelqueue.connect.commandline;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.OfflineCommand;
import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.SendRefusal;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The exit code of {@code apply} says whether messages arrive, on all six brokers. */
@SystemTest
class ApplyIT {
  private static final String EARLIEST = "consumer.override.auto.offset.reset=earliest";

  private static final List<TestBroker> BROKERS = new ArrayList<>();
  private static ProductionSite site;
  private static ServiceBusEmulator emulator;
  private static RabbitMqTestBroker rabbit;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    RedisTestBroker.assumeServer();
    rabbit = RabbitMqTestBroker.startRabbitMq();
    emulator = ServiceBusEmulator.start();
    BROKERS.add(rabbit);
    BROKERS.add(SqsTestBroker.start());
    BROKERS.add(ServiceBusTestBroker.on(emulator));
    BROKERS.add(PulsarTestBroker.start());
    BROKERS.add(RedisTestBroker.start());
    BROKERS.add(ArtemisTestBroker.start());
    site = new ProductionSite();
  }

  @AfterEach
  void deleteConnectors() {
    site.worker.rest().connectors().forEach(site.worker.rest()::delete);
  }

  @AfterAll
  static void stop() throws Exception {
    if (site != null) {
      site.close();
    }
    for (TestBroker broker : BROKERS) {
      broker.close();
    }
  }

  @Test
  void rightFilesHaveDeliveredWhenItExitsWithZero() throws Exception {
    for (TestBroker broker : BROKERS) {
      String name = "right-" + broker.name();
      Map<String, String> source = source(broker, name + "-in", 300);
      Map<String, String> sink = sink(broker, name + "-out", 3_000);
      sink.put("max.messages.per.second", "2");
      save(name, source, sink);

      JsonNode result = run("apply " + name).exits(0).json();

      assertThat(result.findValues("flow_detail")).as(name).isNotEmpty().allMatch(JsonNode::isNull);
      try (TopicReader reader = site.kafka.reader(name + "-in")) {
        assertThat(reader.readToEnd(Stage.LIMIT)).as(name).isNotEmpty();
      }
      // The wait covers the moment by which SQS's and Pulsar's counts trail.
      assertThat(broker.take(name + "-out", 1, Duration.ofSeconds(5))).as(name).isNotEmpty();
      deleteConnectors();
    }
  }

  @Test
  void aRefusedSinkAndASourceOfDeadLettersExitWithOneAndTheCause() throws Exception {
    Map<String, String> causes = new HashMap<>();
    for (TestBroker broker : BROKERS) {
      String name = "wrong-" + broker.name();
      Map<String, String> source = source(broker, name + "-in", 5);
      source.put("message.format", "babelqueue");
      causes.put(source.get("name"), "skipped 5; .*missing_urn");
      Map<String, String> sink = sink(broker, name + "-out", 5);
      causes.put(sink.get("name"), refuseAll(broker, name + "-out", sink));
      save("wrong", source, sink);
      site.worker.rest().mayFail(sink.get("name"));
    }

    JsonNode results = run("apply wrong --wait=45s").exits(1).json().path("connectors");

    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(results.size()).isEqualTo(12);
    for (JsonNode result : results) {
      String name = result.path("name").asString();
      softly.assertThat(result.path("healthy").asBoolean()).as(name).isFalse();
      softly
          .assertThat(result.path("flow_detail").asString())
          .as(name)
          .containsPattern(causes.get(name));
    }
    softly.assertAll();
  }

  @Test
  void aRefusalFailsARestartButNotAnApplyDuringWhichItEnds() throws Exception {
    Map<String, String> sink = sink(rabbit, "late", 20);
    String name = sink.get("name");
    refuseAll(rabbit, "late", sink);
    save("late", sink);
    site.post(sink);
    site.worker.rest().awaitRunning(name, 1, Stage.LIMIT);

    assertThat(run("restart " + name + " --wait=15s").exits(1).out()).contains("no_route");

    deleteConnectors();
    int logged = site.logged("no_route").size();
    FutureTask<OfflineCommand.Result> apply = new FutureTask<>(() -> run("apply late"));
    new Thread(apply).start();
    Await.until("it is refused", Stage.LIMIT, () -> site.logged("no_route").size() > logged);
    rabbit.channel().queueBind("late", "amq.direct", "nobody");

    apply.get().exits(0);
    assertThat(rabbit.take("late", 20, Stage.LIMIT)).hasSize(20);
  }

  @Test
  void earlierDeadLettersAndAFilterFailNothing() throws Exception {
    Map<String, String> source = source(rabbit, "again", 2);
    source.put("message.format", "babelqueue");
    site.post(source);
    assertThat(site.records("again.dlq", 2)).hasSize(2);
    deleteConnectors();
    save("quiet", source, filteringSource("filtered"));

    JsonNode result = run("apply quiet").exits(0).json();

    assertThat(result.findValuesAsString("flow")).containsExactly("idle", "idle");
    assertThat(rabbit.ready("filtered")).isZero();
  }

  /** CONNECT-15: such a worker does not report the dropped records. */
  @Test
  void aFilterFailsNothingOnAnExactlyOnceWorker() throws Exception {
    Map<String, String> required = filteringSource("required");
    required.put("exactly.once.support", "required");
    required.put("transaction.boundary", "poll");
    required.putIfAbsent("identical.messages", "may-lose");
    Map<String, String> ownBoundary = filteringSource("own-boundary");
    ownBoundary.put("transaction.boundary", "connector");
    save("once", filteringSource("unaware"), required, ownBoundary);

    try (ProductionSite transactional = new ProductionSite(WorkerSettings::withExactlyOnce)) {
      JsonNode result = run(transactional, "apply once").exits(0).json();

      assertThat(result.findValuesAsString("flow")).containsExactly("idle", "idle", "idle");
    }
  }

  /** Returns a source whose filter drops all five messages of its queue. */
  private static Map<String, String> filteringSource(String name) throws Exception {
    Map<String, String> source = source(rabbit, name, 5);
    source.put("transforms", "all");
    source.put("transforms.all.type", "org.apache.kafka.connect.transforms.Filter");
    return source;
  }

  /** Makes the broker refuse a sink in a way that its validation misses, and returns the cause. */
  private static String refuseAll(TestBroker broker, String queue, Map<String, String> sink)
      throws Exception {
    if (broker instanceof RabbitMqTestBroker) {
      sink.remove("rabbitmq.queue");
      sink.putAll(Map.of("rabbitmq.exchange", "amq.direct", "rabbitmq.routing.key", "nobody"));
      return "no_route";
    } else if (broker instanceof SqsTestBroker sqs) {
      SqsGateway gateway = sqs.gateway();
      sink.put("sqs.endpoint", gateway.endpoint());
      gateway.refuseAll("SendMessageBatch", queue, "AccessDenied");
      return "AccessDenied";
    } else if (broker instanceof ServiceBusTestBroker) {
      emulator.refuseSends(queue, SendRefusal.ofAll("amqp:resource-limit-exceeded"));
      return "(?i)full|quota|limit";
    } else if (broker instanceof PulsarTestBroker pulsar) {
      pulsar.admin().terminate(queue);
      return "(?i)terminated";
    } else if (broker instanceof ArtemisTestBroker artemis) {
      artemis.configure(queue, Map.of("maxSizeMessages", 1, "addressFullMessagePolicy", "FAIL"));
      artemis.send(queue, List.of("filler"));
      return "is full";
    }
    sink.putAll(broker.administrator().login(List.of("~*", "+@all", "-rpush")));
    return "NOPERM";
  }

  /** Returns the file of {@code init} for a new queue with so many ordinary messages. */
  private static Map<String, String> source(TestBroker broker, String name, int messages)
      throws Exception {
    broker.createQueue(name);
    broker.send(name, IntStream.range(0, messages).mapToObj(ApplyIT::body).toList());
    return ProductionSite.with(site.init("source", broker, name, name), "name", name);
  }

  /** Returns the file of {@code init} for a new topic with so many records. */
  private static Map<String, String> sink(TestBroker broker, String name, int records)
      throws Exception {
    broker.createQueue(name);
    site.fill(name, Duration.ZERO, records, _ -> null, ApplyIT::body);
    return ProductionSite.with(site.init("sink", broker, name, name, EARLIEST), "name", name);
  }

  private static String body(int number) {
    return "{\"number\":" + number + "}";
  }

  @SafeVarargs
  private void save(String subfolder, Map<String, String>... configs) throws Exception {
    Path files = Files.createDirectories(folder.resolve(subfolder));
    for (Map<String, String> config : configs) {
      // A busy machine exceeds the default.
      config.put("validate.connection.timeout.ms", "25000");
      OfflineCommand.JSON.writeValue(files.resolve(config.get("name") + ".json").toFile(), config);
    }
  }

  private OfflineCommand.Result run(String command) throws Exception {
    return run(site, command);
  }

  private OfflineCommand.Result run(ProductionSite on, String command) throws Exception {
    long start = System.nanoTime();
    OfflineCommand.Result result =
        new OfflineCommand(folder)
            .run(
                "%s --json --timeout=60s --worker=%s --bootstrap-server=%s"
                    .formatted(command, on.worker.rest().address(), on.kafka.bootstrapServers()));
    System.out.printf(
        "%s took %s: %s%n", command, Duration.ofNanos(System.nanoTime() - start), result);
    return result;
  }
}
