package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.KafkaRights;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.SharedKafka;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/** Which records an exactly-once sink sends again after Redis has lost confirmed messages. */
class OffsetAuditTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private static RedisTestBroker broker;

  private final String connector = "bridge-" + UUID.randomUUID();
  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "name",
              connector,
              "delivery.guarantee",
              "exactly-once",
              "kafka.bootstrap.servers",
              SharedKafka.get().bootstrapServers()));

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
    SharedKafka.ensureTopic(ORDERS.topic());
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void rewindsNothingWhileRedisHasAllThatItConfirmed() throws Exception {
    try (OpenSender task = owner()) {
      send(task, "a", 0, 1);
      task.reopen();

      assertThat(task.losses().findLost()).isEmpty();
    }
  }

  @Test
  void rewindsToTheFirstRecordThatAnyQueueHasLost() throws Exception {
    try (OpenSender task = owner()) {
      send(task, "a", 0, 1, 2);
      send(task, "b", 3, 4);
      rollBack("a", 0);
      rollBack("b", 3);
      task.reopen();

      assertThat(task.losses().findLost()).isEqualTo(Map.of(ORDERS, 1L));
    }
  }

  @Test
  void rewindsAllOfANewQueueWhoseOffsetsAreGone() throws Exception {
    try (OpenSender task = owner()) {
      send(task, "a", 5, 6);
      broker.client().del(offsetsOf("a"));
      task.reopen();

      assertThat(task.losses().findLost()).isEqualTo(Map.of(ORDERS, 5L));
    }
  }

  @Test
  void theNextOwnerFindsALossByTheCommittedCheckpoint() throws Exception {
    loseTheLastRecordOfAnEarlierOwner();

    try (OpenSender next = owner()) {
      assertThat(next.losses().findLost()).isEqualTo(Map.of(ORDERS, 2L));
    }
  }

  /** A commit would overwrite the checkpoint, and so hide the loss. */
  @Test
  void commitsNothingUntilKafkaHasReturnedThePreviousCheckpoint() throws Exception {
    loseTheLastRecordOfAnEarlierOwner();
    URI kafka = URI.create("kafka://" + SharedKafka.get().bootstrapServers());
    try (TcpProxy link = TcpProxy.to(kafka.getHost(), kafka.getPort())) {
      link.refuse();
      settings.put("kafka.bootstrap.servers", "127.0.0.1:" + link.port());
      try (OpenSender next = owner()) {
        assertThat(next.losses().checkpoint(ORDERS)).isNull();
        assertThatThrownBy(next.losses()::findLost).isInstanceOf(BrokerException.class);

        link.accept();

        assertThat(next.losses().findLost()).isEqualTo(Map.of(ORDERS, 2L));
      }
    }
  }

  @Test
  void findsItsOwnLossesIfItMayNotReadTheCheckpoint() throws Exception {
    settings.putAll(
        KafkaRights.give(
            SharedKafka.get(), List.of("Describe Topic " + ORDERS.topic()), "kafka.client."));
    try (OpenSender task = owner()) {
      send(task, "a", 0, 1);
      rollBack("a", 0);
      task.reopen();

      assertThat(task.losses().findLost()).isEqualTo(Map.of(ORDERS, 1L));
    }
  }

  @Test
  void oneQueuesUnreadableOffsetsHideNoLossOfAnother() throws Exception {
    try (OpenSender task = owner()) {
      send(task, "a", 0);
      send(task, "b", 1, 2);
      broker.client().set(offsetsOf("a"), "no hash");
      rollBack("b", 1);
      task.reopen();

      assertThat(task.losses().findLost()).isEqualTo(Map.of(ORDERS, 2L));
    }
  }

  /** The old master still has every offset, so only the new one can show a loss. */
  @Test
  void doesNotTrustAMasterThatTheSentinelsHaveReplaced() throws Exception {
    RedisTestBroker.assumeServer();
    settings.putAll(Map.of("redis.mode", "sentinel", "redis.sentinel.master", "main"));
    try (RedisTestBroker old = RedisTestBroker.startServer();
        RedisTestBroker promoted = RedisTestBroker.startServer();
        RedisTestBroker sentinel =
            RedisTestBroker.startServer("sentinel monitor main 127.0.0.1 " + old.port() + " 1");
        OpenSender task = owner(sentinel)) {
      send(task, "a", 5, 6);
      sentinel.run(Command.SENTINEL, "REMOVE", "main");
      sentinel.run(Command.SENTINEL, "MONITOR", "main", "127.0.0.1", "" + promoted.port(), "1");

      Throwable outage =
          Await.value(
              "the audit notices the failover",
              Duration.ofSeconds(30),
              () -> Optional.ofNullable(catchThrowable(task.losses()::findLost)));
      assertThat(outage).hasMessageContaining("report a failover");
      task.reopen();

      assertThat(task.losses().findLost()).isEqualTo(Map.of(ORDERS, 5L));
    }
  }

  /** Offset 0 is the lowest that Redis can confirm. */
  @Test
  void pushesNothingPastALostFirstRecord() throws Exception {
    try (OpenSender task = owner()) {
      send(task, "a", 0);
      broker.client().del(offsetsOf("a"));

      assertThatThrownBy(() -> send(task, "a", 1)).isInstanceOf(BrokerException.class);
      assertThat(broker.client().exists(offsetsOf("a"))).isFalse();
    }
  }

  private void loseTheLastRecordOfAnEarlierOwner() throws Exception {
    try (OpenSender first = owner()) {
      send(first, "a", 0, 1, 2);
      String checkpoint = first.losses().checkpoint(ORDERS);
      SharedKafka.commit("connect-" + connector, ORDERS.topic(), 3, checkpoint);
    }
    rollBack("a", 1);
  }

  private OpenSender owner() throws BrokerException {
    return owner(broker);
  }

  private OpenSender owner(RedisTestBroker server) throws BrokerException {
    String[] pairs =
        settings.entrySet().stream()
            .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()))
            .toArray(String[]::new);
    OpenSender task = OpenSender.of(server, OpenSender.ANY_LIST, pairs);
    task.losses().assigned(List.of(ORDERS));
    return task;
  }

  private static void send(OpenSender task, String queue, int... offsets) throws Exception {
    task.send(
        IntStream.of(offsets)
            .mapToObj(offset -> OpenSender.probe(queue, offset).at(ORDERS.topic(), offset))
            .toArray(SendProbe[]::new));
  }

  /** Sets a queue's stored offset back, as a failover to a replica that lags does. */
  private void rollBack(String queue, long offset) {
    for (String partition : broker.client().hkeys(offsetsOf(queue))) {
      broker.client().hset(offsetsOf(queue), partition, Long.toString(offset));
    }
  }

  private String offsetsOf(String queue) {
    return "{" + queue + "}:kafka-offsets:" + connector;
  }
}
