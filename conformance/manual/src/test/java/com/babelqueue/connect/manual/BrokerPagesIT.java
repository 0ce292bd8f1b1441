package com.babelqueue.connect.manual;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;

/**
 * Runs the source and the sink under "Get started" on each broker's page, and compares the record
 * with the one that the page shows. A plain client stands in for the broker's own tools.
 */
@ExtendWith(BridgeCluster.Shared.class)
@SystemTest
class BrokerPagesIT {
  private static final String BODY = "{\"orderId\":1}";
  private static final Pattern CONNECTOR = Pattern.compile("(?s)```json\\R(\\{\\s*\"name\".*?)```");
  private static final Pattern RECORD = Pattern.compile("(?s)```text\\R(value .*?)```");

  /** Headers with a value that differs from run to run, or that has the queue's name. */
  private static final Pattern VARYING =
      Pattern.compile(
          "mq_id|.*\\.(id|time|timestamp|tag|topic|exchange|routing\\.key|producer\\.name)");

  private final BridgeCluster cluster;

  BrokerPagesIT(BridgeCluster cluster) {
    this.cluster = cluster;
  }

  @ParameterizedTest
  @EnumSource
  void theExampleDeliversTheRecordThatThePageShows(BrokerKind kind) throws Exception {
    TestBroker broker = cluster.broker(kind).client();
    if (broker instanceof RabbitMqTestBroker rabbit) {
      assumeTrue(rabbit.isRabbitMq(), () -> InstalledServers.missing("rabbitmq-server"));
    }
    run(broker, "page-" + kind.label(), message(kind), 0);
  }

  @Test
  void aRedisStreamEntryBecomesTheSecondRecordOfThePage() throws Exception {
    RedisTestBroker redis = (RedisTestBroker) cluster.broker(BrokerKind.REDIS).client();
    OrdinaryMessage entry = message(Map.of(), Map.of("tenant", "acme"));
    run(RedisStreamBroker.on(redis), "page-stream", entry, 1, "redis.queue.type", "stream");
  }

  /** What the page's command sends. */
  private static OrdinaryMessage message(BrokerKind kind) {
    Map<String, Object> tenant = Map.of("tenant", "acme");
    return switch (kind) {
      case SQS -> message(Map.of(), tenant);
      case REDIS -> message(Map.of(), Map.of());
      case PULSAR -> message(Map.of("group", "customer-7"), tenant);
      case SERVICEBUS ->
          message(Map.of("content.type", "application/json", "id", "order-1"), tenant);
      case RABBITMQ -> message(BrokerKind.SERVICEBUS).with("persistent", true);
      case ARTEMIS ->
          message(Map.of(), Map.of("ThreadSent", "Producer orders, thread=0", "count", 0L))
              .with("id", "ID:1:1:1-1")
              .with("timestamp", Instant.parse("2026-09-21T14:13:20.123Z"))
              .with("persistent", true)
              .with("body.kind", "text");
    };
  }

  private static OrdinaryMessage message(
      Map<String, Object> properties, Map<String, Object> headers) {
    return new OrdinaryMessage(BODY.getBytes(UTF_8), properties, headers);
  }

  /**
   * Runs both connectors.
   *
   * @param name in place of "orders", since other tests use the same brokers
   * @param shown which of the page's records is expected
   */
  private void run(
      TestBroker broker, String name, OrdinaryMessage message, int shown, String... more)
      throws Exception {
    String page =
        Files.readString(
                Path.of(
                    System.getProperty("babelqueue.root"), "docs/brokers", broker.name() + ".md"))
            .replace(broker.name() + "-orders", "orders");
    String target = name + "-out";
    broker.createQueue(name);
    broker.createQueue(target);
    if (message.headers().isEmpty()) {
      broker.send(name, List.of(BODY));
    } else {
      broker.ordinary().orElseThrow().send(name, List.of(message));
    }
    cluster.createTopics(name);

    start(name, block(page, CONNECTOR, 0).replace("orders", name), broker, more);
    assertRecord(cluster.records(name, 1).getFirst(), block(page, RECORD, shown));

    String sink = block(page, CONNECTOR, 1).replace("orders", name).replace("shipping", target);
    start(target, sink, broker, more);
    assertThat(broker.take(target, 1, LIMIT)).extracting(NativeMessage::text).containsExactly(BODY);
    cluster.rest().delete(name);
    cluster.rest().delete(target);
  }

  private static String block(String page, Pattern kind, int index) {
    return kind.matcher(page).results().toList().get(index).group(1);
  }

  private void start(String name, String connector, TestBroker broker, String... more)
      throws IOException {
    ObjectMapper json = new ObjectMapper();
    Map<String, String> settings =
        json.convertValue(json.readTree(connector).path("config"), new TypeReference<>() {});
    settings.putAll(broker.connection(broker.address()));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    cluster.rest().verbatim().put(name, settings);
  }

  private static void assertRecord(ConsumerRecord<byte[], byte[]> record, String shown) {
    Map<String, String> found = new TreeMap<>(Map.of("value", text(record.value())));
    record.headers().forEach(header -> found.put(header.key(), text(header.value())));
    Map<String, String> expected = new TreeMap<>();
    shown.lines().map(line -> line.split(" +", 2)).forEach(row -> expected.put(row[0], row[1]));
    expected.replaceAll(
        (name, value) -> VARYING.matcher(name).matches() ? found.getOrDefault(name, value) : value);

    assertThat(found).isEqualTo(expected);
  }
}
