package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.JsonTrees;
import com.babelqueue.connect.allbrokers.OrderedQueues;
import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A user with only REST posts the required fields, pastes what the error offers, and posts again.
 * The worker has stock settings, and Kafka creates no topics.
 */
@SystemTest
class SecondPostIT {
  private static final Pattern JSON = Pattern.compile("(\"[\\w.]+\": \"[^\"]*\"(, )?)+");
  private static final Pattern CHOICE = Pattern.compile("Choose ([\\w.]+): ");
  private static final String INVALID = Envelopes.of(0).replace("\"job\"", "\"task\"");

  /** What the user answers if the error asks. */
  private static final Map<String, String> ANSWERS =
      Map.of(
          "kafka.key", "group",
          "redis.list.push", "right",
          "redis.frame.enabled", "envelopes",
          "pulsar.subscription.name", PulsarTestBroker.SUBSCRIPTION,
          "message.format", "raw");

  private static ProductionSite site;
  private static ConnectRest rest;

  @BeforeAll
  static void start() {
    site = new ProductionSite();
    rest = site.worker.rest().verbatim();
  }

  @AfterAll
  static void stop() {
    site.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqs", "rabbitmq", "servicebus", "pulsar", "redis", "artemis"})
  void aSourceAndASinkDeliver(String name) throws Exception {
    try (TestBroker broker = start(name)) {
      try {
        assertSourceDelivers(broker, name + "-in");
        assertSinkDelivers(broker, name + "-out");
      } finally {
        rest.connectors().forEach(rest::delete);
      }
    }
  }

  @Test
  void aRedriveReturnsTheDeadLetter() throws Exception {
    try (TestBroker broker = start("redis")) {
      assertSourceDelivers(broker, "redriven");
      rest.delete("redriven");
    }
    Map<String, String> redrive = new HashMap<>();
    redrive.put("connector.class", "com.babelqueue.connect.sink.reinject.ReinjectSinkConnector");
    redrive.put("mode", "redrive");
    redrive.put("topics", "redriven.dlq");
    redrive.put("kafka.bootstrap.servers", site.kafka.bootstrapServers());

    assertThat(postTwice("redrive", redrive)).containsExactly("message.format");

    assertThat(bodies("redriven", 4)).hasSize(4).containsOnlyOnce(INVALID);
    rest.delete("redrive");
  }

  private static void assertSourceDelivers(TestBroker broker, String topic) throws Exception {
    String queue = createQueue(broker, topic);
    List<String> sent = List.of(INVALID, "first", Envelopes.of(1), "{\"last\":true}");
    boolean grouped = !broker.name().matches("rabbitmq|redis");
    if (grouped) {
      OrderedQueues.send(broker, queue, "cart", sent);
    } else {
      broker.send(queue, sent);
    }
    Map<String, String> source = new HashMap<>(broker.source(queue, broker.address()));
    source.keySet().removeAll(ANSWERS.keySet());
    source.remove("servicebus.sessions.enabled");
    source.put("kafka.topic", topic);

    List<String> choices = postTwice(topic, source);

    assertThat(choices.contains("kafka.key")).isEqualTo(grouped);
    assertThat(choices.contains("redis.list.push")).isEqualTo(broker.name().equals("redis"));

    assertThat(bodies(topic + ".dlq", 1)).containsExactly(INVALID);
    assertThat(bodies(topic, 3)).containsExactlyInAnyOrderElementsOf(sent.subList(1, 4));
    if (grouped) {
      assertThat(bodies(topic, 3)).isEqualTo(sent.subList(1, 4));
      assertThat(site.records(topic, 3))
          .map(record -> RecordText.text(record.key()))
          .containsOnly("cart");
    }
  }

  private static void assertSinkDelivers(TestBroker broker, String topic) throws Exception {
    String queue = createQueue(broker, topic);
    List<String> keys = IntStream.range(0, 12).mapToObj(i -> "key" + i).toList();
    List<String> values = new ArrayList<>(keys);
    values.add(INVALID);
    site.fill(topic, Duration.ZERO, 13, i -> keys.get(i % 12).getBytes(UTF_8), values::get);
    Map<String, String> sink = new HashMap<>(broker.sink(queue, broker.address()));
    sink.keySet().removeAll(ANSWERS.keySet());
    sink.put("topics", topic);

    assertThat(postTwice(topic, sink))
        .isEqualTo(
            broker.name().equals("redis")
                ? List.of("redis.list.push", "redis.frame.enabled")
                : List.of());

    assertThat(bodies(topic + ".sink.dlq", 1)).containsExactly(INVALID);
    if (isOrdered(broker)) {
      assertThat(broker.ordinary().orElseThrow().take(queue, 12, LIMIT))
          .map(
              message -> message.properties().get("group") + "=" + RecordText.text(message.bytes()))
          .containsExactlyInAnyOrderElementsOf(keys.stream().map(key -> key + "=" + key).toList());
    } else {
      assertThat(broker.take(queue, 12, LIMIT))
          .map(NativeMessage::text)
          .containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  /** Creates a connector from its first validation's errors, and returns the demanded choices. */
  private static List<String> postTwice(String name, Map<String, String> settings) {
    settings.put("name", name);
    // A busy machine exceeds the default.
    settings.put("validate.connection.timeout.ms", "25000");
    List<String> errors =
        rest.validate(settings.get("connector.class"), settings).stream()
            .flatMap(key -> key.errors().stream())
            .toList();
    System.out.println(name + ": " + errors);
    assertThat(errors).filteredOn(JSON.asPredicate()).hasSize(1);
    JSON.matcher(errors.toString())
        .results()
        .flatMap(lines -> JsonTrees.read("{" + lines.group() + "}").properties().stream())
        .forEach(line -> settings.put(line.getKey(), line.getValue().asString()));
    List<String> choices =
        CHOICE.matcher(errors.toString()).results().map(choice -> choice.group(1)).toList();
    choices.forEach(key -> assertThat(settings.put(key, ANSWERS.get(key))).as(key).isNull());
    rest.put(name, settings);
    return choices;
  }

  private static List<String> bodies(String topic, int count) {
    return site.records(topic, count).stream()
        .map(record -> RecordText.text(record.value()))
        .toList();
  }

  /** Whether the broker's queues are FIFO queues or have sessions. */
  private static boolean isOrdered(TestBroker broker) {
    return broker.name().matches("sqs|servicebus");
  }

  private static String createQueue(TestBroker broker, String name) throws Exception {
    String queue = broker instanceof SqsTestBroker ? name + ".fifo" : name;
    broker.createQueue(queue);
    return queue;
  }

  private static TestBroker start(String name) throws Exception {
    return switch (name) {
      case "sqs" -> SqsTestBroker.start();
      case "rabbitmq" -> RabbitMqTestBroker.startRabbitMq();
      case "servicebus" -> ServiceBusTestBroker.start(EntityOptions.standard().withSessions());
      case "pulsar" -> PulsarTestBroker.start();
      case "redis" -> RedisTestBroker.start();
      default -> ArtemisTestBroker.start();
    };
  }
}
