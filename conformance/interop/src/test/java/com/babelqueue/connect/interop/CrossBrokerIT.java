package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.OrdinaryMessages;
import com.babelqueue.connect.contract.RoundTripContract;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Seeded ordinary messages go from each broker through Kafka to two others, with plain clients at
 * both ends. Each neutral property arrives in the broker's field, or else as its documented header.
 */
@ExtendWith(BridgeCluster.Shared.class)
@SystemTest
class CrossBrokerIT {
  private static final int MESSAGES = 20;
  private static final int TARGETS = 2;

  /** So that a message stays within the ten attributes of SQS, which packs the others. */
  private static final int MOST_PROPERTIES = 8;

  private static final List<String> NEUTRAL =
      List.of(
          "content.type",
          "content.encoding",
          "id",
          "correlation.id",
          "reply.to",
          "type",
          "timestamp",
          "priority",
          "ttl.ms",
          "app.id",
          "persistent",
          "group");

  private final BridgeCluster cluster;
  private final long seed =
      Long.getLong(RoundTripContract.SEED_PROPERTY, System.currentTimeMillis());
  private final Random random = new Random(seed);

  CrossBrokerIT(BridgeCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void neutralPropertiesCrossFromEachBrokerToTwoOthers() throws Exception {
    // The stand-in has rules of its own for when a message expires.
    assumeTrue(
        ((RabbitMqTestBroker) broker(BrokerKind.RABBITMQ)).isRabbitMq(),
        () -> InstalledServers.missing("rabbitmq-server"));
    System.out.println("[ordinary] -D" + RoundTripContract.SEED_PROPERTY + "=" + seed);
    List<BrokerKind> ring = new ArrayList<>(List.of(BrokerKind.values()));
    Collections.shuffle(ring, random);
    OrdinaryMessages generator = new OrdinaryMessages(seed);
    List<List<OrdinaryMessage>> sent = new ArrayList<>();
    for (BrokerKind kind : ring) {
      sent.add(send(kind, generator.next(MESSAGES)));
    }

    SoftAssertions softly = new SoftAssertions();
    for (int to = 0; to < ring.size(); to++) {
      List<String> topics = new ArrayList<>();
      List<OrdinaryMessage> expected = new ArrayList<>();
      for (int step = 1; step <= TARGETS; step++) {
        int from = (to + step) % ring.size();
        topics.add(inbox(ring.get(from)));
        expected.addAll(sent.get(from));
      }
      receive(ring.get(to), topics, expected, softly);
    }
    ring.forEach(kind -> cluster.rest().delete(inbox(kind)));
    softly.assertAll();
  }

  /** A Redis list has no place for properties. */
  private TestBroker broker(BrokerKind kind) {
    TestBroker broker = cluster.broker(kind).client();
    return broker instanceof RedisTestBroker redis ? RedisStreamBroker.on(redis) : broker;
  }

  private static String inbox(BrokerKind kind) {
    return "cross-from-" + kind.label();
  }

  private static String header(String property) {
    return "mq_" + property.replace('.', '_');
  }

  /** Sends messages and starts their source; returns them with the properties as they were sent. */
  private List<OrdinaryMessage> send(BrokerKind kind, List<OrdinaryMessage> generated)
      throws Exception {
    TestBroker broker = broker(kind);
    OrdinaryClient client = broker.ordinary().orElseThrow();
    List<OrdinaryMessage> written = new ArrayList<>();
    List<OrdinaryMessage> meant = new ArrayList<>();
    for (OrdinaryMessage any : generated) {
      List<String> names = new ArrayList<>(NEUTRAL);
      Collections.shuffle(names, random);
      byte[] body = (kind.label() + " " + written.size() + " €").getBytes(UTF_8);
      OrdinaryMessage message =
          new OrdinaryMessage(body, any.properties(), Map.of())
              .withOnly(names.subList(0, MOST_PROPERTIES).toArray(String[]::new));
      OrdinaryMessage fitted = client.sendable(message);
      Map<String, Object> properties = new TreeMap<>();
      Map<String, Object> headers = new TreeMap<>();
      message
          .properties()
          .forEach((name, value) -> {
            properties.put(name, fitted.properties().getOrDefault(name, value));
            if (!fitted.properties().containsKey(name)) {
              headers.put(header(name), value.toString());
            }
          });
      written.add(new OrdinaryMessage(body, fitted.properties(), headers));
      meant.add(new OrdinaryMessage(body, properties, Map.of()));
    }
    String queue = inbox(kind);
    broker.createQueue(queue);
    cluster.createTopics(queue);
    client.send(queue, written);
    Map<String, String> source = new TreeMap<>(broker.source(queue, broker.address()));
    source.putAll(broker.lookups());
    cluster.start(queue, source, "message.format", "raw", "kafka.topic", queue);
    return meant;
  }

  private void receive(
      BrokerKind kind, List<String> topics, List<OrdinaryMessage> sent, SoftAssertions softly)
      throws Exception {
    TestBroker broker = broker(kind);
    OrdinaryClient client = broker.ordinary().orElseThrow();
    String queue = "cross-to-" + kind.label();
    broker.createQueue(queue);
    cluster.start(
        queue,
        broker.sink(queue, broker.address()),
        "message.format",
        "raw",
        "message.persistent",
        "${header.mq_persistent}",
        "topics",
        String.join(",", topics));
    Map<String, OrdinaryMessage> received =
        client.take(queue, sent.size(), LIMIT).stream()
            .collect(Collectors.toMap(CrossBrokerIT::text, same -> same));
    cluster.rest().delete(queue);

    assertThat(received.keySet())
        .as("bodies on %s", kind)
        .hasSameElementsAs(sent.stream().map(CrossBrokerIT::text).toList());
    for (OrdinaryMessage message : sent) {
      OrdinaryMessage copy = received.get(text(message));
      Map<String, Object> fields = client.sendable(message).properties();
      message
          .properties()
          .forEach((name, value) -> {
            String what = name + " of \"" + text(message) + "\" on " + kind + " in " + copy;
            if (fields.containsKey(name)) {
              softly
                  .assertThat(copy.properties().get(name))
                  .as("%s", what)
                  .isEqualTo(fields.get(name));
            }
            if (!value.equals(fields.get(name))) {
              softly
                  .assertThat(copy.headers().get(header(name)))
                  .as("the header for %s", what)
                  .isEqualTo(value.toString());
            }
          });
    }
  }

  private static String text(OrdinaryMessage message) {
    return new String(message.bytes(), UTF_8);
  }
}
