package com.babelqueue.connect.sink.redis;

import static com.babelqueue.connect.sink.redis.OpenSender.ANY_LIST;
import static com.babelqueue.connect.sink.redis.OpenSender.envelope;
import static com.babelqueue.connect.sink.redis.OpenSender.outcome;
import static com.babelqueue.connect.sink.redis.OpenSender.probe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.SharedKafka;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/** A list and the offsets beside it, on a real server; the topics' ids come from a real Kafka. */
class OncePushTest {
  private static RedisTestBroker broker;
  private static KafkaServer kafka;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
    kafka = SharedKafka.get();
    List.of("orders", "bills").forEach(SharedKafka::ensureTopic);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @BeforeEach
  void empty() {
    broker.client().flushAll();
  }

  private static OpenSender sender(String queue) throws BrokerException {
    return OpenSender.of(
        broker,
        queue,
        "delivery.guarantee",
        "exactly-once",
        "kafka.bootstrap.servers",
        kafka.bootstrapServers());
  }

  private static SendProbe[] records(String topic, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(offset -> probe("orders", offset).at(topic, offset))
        .toArray(SendProbe[]::new);
  }

  private static List<String> envelopes(int from, int to) {
    return IntStream.range(from, to).mapToObj(OpenSender::envelope).toList();
  }

  @Test
  void pushesEachRecordOnceToTheLeftOnRequest() throws Exception {
    try (OpenSender sender =
        OpenSender.of(
            broker,
            "orders",
            "redis.list.push",
            "left",
            "delivery.guarantee",
            "exactly-once",
            "kafka.bootstrap.servers",
            kafka.bootstrapServers())) {
      sender.send(records("orders", 0, 5));
      sender.send(records("orders", 3, 8));

      assertThat(broker.client().rpop("orders", 100)).isEqualTo(envelopes(0, 8));
    }
  }

  @Test
  void whatIsSentAgainByThisTaskOrALaterOneIsThereOnce() throws Exception {
    try (OpenSender sender = sender("orders");
        OpenSender later = sender("orders");
        LogCapture log = LogCapture.of("as already sent")) {
      sender.send(records("orders", 0, 5));
      sender.send(records("orders", 3, 8));
      SendProbe[] again = records("orders", 4, 10);
      later.send(again);
      sender.send(records("orders", 8, 10));

      assertThat(broker.list("orders")).isEqualTo(envelopes(0, 10));
      assertThat(log.lines())
          .map(line -> line.replaceFirst("(?s).*Skipped (\\d+) records.*", "$1"))
          .containsExactly("2", "4", "2");
      for (SendProbe probe : again) {
        assertThat(outcome(probe).kind()).isEqualTo(Kind.SENT);
      }
    }
  }

  /** As behind a proxy that keeps its clients' connections over a failover. */
  @Test
  void nothingIsPushedPastAGapAndTheGapIsReported() throws Exception {
    TopicPartition partition = new TopicPartition("orders", 0);
    try (OpenSender sender = sender("orders")) {
      sender.losses().assigned(List.of(partition));
      sender.send(records("orders", 0, 5));
      String offsets = "{orders}:kafka-offsets:bridge";
      broker.client().hkeys(offsets).forEach(field -> broker.client().hset(offsets, field, "2"));
      broker.client().ltrim("orders", 0, 2);

      assertThatThrownBy(() -> sender.send(records("orders", 5, 6)))
          .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
      sender.reopen();

      assertThat(sender.losses().findLost()).isEqualTo(Map.of(partition, 3L));
      sender.send(records("orders", 3, 6));
      assertThat(broker.list("orders")).isEqualTo(envelopes(0, 6));
    }
  }

  @Test
  void aStreamWithoutIdsLeftStopsNoOtherStream() throws Exception {
    broker.run(Command.XADD, "full", "18446744073709551615-18446744073709551615", "a", "b");
    try (OpenSender sender = OpenSender.of(broker, ANY_LIST, "redis.queue.type", "stream")) {
      SendProbe refused = probe("full", 1);
      SendProbe other = probe("other", 2);
      sender.send(refused, other);

      assertThat(outcome(refused).kind()).isEqualTo(Kind.UNROUTABLE);
      assertThat(outcome(other).kind()).isEqualTo(Kind.SENT);
    }
  }

  @Test
  void partitionsAreRememberedApart() throws Exception {
    try (OpenSender sender = sender("orders")) {
      sender.send(records("orders", 5, 6));
      sender.send(records("bills", 0, 2));

      assertThat(broker.list("orders")).containsExactly(envelope(5), envelope(0), envelope(1));
    }
  }

  @Test
  void anErrorOfTheListIsToldAsWithoutAScript() throws Exception {
    broker.client().set("text", "no list");
    try (OpenSender sender = sender(ANY_LIST)) {
      SendProbe wrong = probe("text", 1).at("orders", 1);
      sender.send(wrong);

      assertThat(outcome(wrong).kind()).isEqualTo(Kind.UNROUTABLE);
      assertThat(outcome(wrong).reason()).isEqualTo("no_list");
    }
  }

  @Test
  void aServerWithoutMemoryLosesAndRepeatsNothing() throws Exception {
    try (OpenSender sender = sender("orders")) {
      sender.send(records("orders", 0, 2));
      broker.run(Command.CONFIG, "SET", "maxmemory", "1");
      SendProbe[] refused = records("orders", 2, 4);
      sender.send(refused);
      assertThat(outcome(refused[1]).kind()).isEqualTo(Kind.RETRY);
      assertThat(outcome(refused[1]).reason()).startsWith("OOM");

      broker.run(Command.CONFIG, "SET", "maxmemory", "0");
      sender.send(records("orders", 2, 4));

      assertThat(broker.list("orders")).isEqualTo(envelopes(0, 4));
    } finally {
      broker.run(Command.CONFIG, "SET", "maxmemory", "0");
    }
  }
}
