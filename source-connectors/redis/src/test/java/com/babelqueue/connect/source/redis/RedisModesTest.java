package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestCluster;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/** Clusters, sentinels, ACL users and TLS, on servers of this machine that are set up so. */
@SystemTest
class RedisModesTest {

  @BeforeAll
  static void needServer() {
    RedisTestBroker.assumeServer();
  }

  @Test
  void aClusterIsReadOnWhateverNodeAQueueLies() throws Exception {
    try (RedisTestCluster cluster = RedisTestCluster.start()) {
      RedisTestBroker first = cluster.first();
      RedisTestBroker second = cluster.second();
      String low = RedisTestCluster.key(true);
      String high = RedisTestCluster.key(false);
      first.send(low, List.of("a", "b"));
      second.send(high, List.of("c", "d"));

      try (OpenReceiver receiver =
          OpenReceiver.of(
              first,
              low + "," + high,
              "redis.mode",
              "cluster",
              "redis.processing.list",
              "{${queue}}:processing",
              "redis.dead.letter.list",
              "{${queue}}.dlq")) {
        List<Delivery> received = receiver.receive(4);

        assertThat(bodies(received)).containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(receiver.get().accept(received.subList(0, 1))).isEmpty();
        assertThat(receiver.get().reject(received.subList(1, 2), "poison")).isEmpty();
        receiver.reconnect();
        assertThat(receiver.get().release(received.subList(2, 4))).isEmpty();
        assertThat(first.ready(low) + second.ready(high)).isEqualTo(2);
      }
    }
  }

  /** For as long as that takes, which is for ever where the move was interrupted. */
  @Test
  void aQueueIsReadWhileItsSlotIsGivenAway() throws Exception {
    try (RedisTestCluster cluster = RedisTestCluster.start()) {
      String queue = RedisTestCluster.key(true);
      cluster.first().send(queue, List.of("a", "b", "c", "d"));
      try (OpenReceiver receiver =
          OpenReceiver.of(
              cluster.first(),
              queue,
              "redis.mode",
              "cluster",
              "redis.processing.list",
              "{${queue}}:processing")) {
        receiver.get().accept(receiver.receive(1));
        cluster.beginToMoveSlotOf(queue);

        List<Delivery> received = receiver.receive(1);
        assertThat(bodies(received)).containsExactly("b");
        assertThat(receiver.get().accept(received)).isEmpty();
        receiver.reconnect();
        received = receiver.receive(1);
        assertThat(bodies(received)).containsExactly("c");
        assertThat(receiver.get().accept(received)).isEmpty();
        assertThat(cluster.first().list(queue)).containsExactly("d");
      }
    }
  }

  @Test
  void aClusterThatIsTakenForASingleServerIsAMistakeInTheMode() throws Exception {
    try (RedisTestCluster cluster = RedisTestCluster.start()) {
      assertThatThrownBy(
              () -> OpenReceiver.of(cluster.first(), RedisTestCluster.key(false)).close())
          .isInstanceOfSatisfying(
              BrokerException.class, e -> assertThat(e.setting()).isEqualTo("redis.mode"));
    }
  }

  @Test
  void aClusterThatDoesNotServeASlotIsAnOutage() throws Exception {
    try (RedisTestBroker alone = RedisTestCluster.startNode()) {
      assertThatThrownBy(() -> OpenReceiver.of(alone, "orders", "redis.mode", "cluster").close())
          .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
    }
  }

  @Test
  void sentinelsSayWhereTheMasterIs() throws Exception {
    try (RedisTestBroker master = RedisTestBroker.startServer();
        RedisTestBroker sentinel =
            RedisTestBroker.startServer(
                "sentinel monitor mymaster 127.0.0.1 " + master.port() + " 1")) {
      master.send("orders", List.of("a"));
      InetSocketAddress address =
          InetSocketAddress.createUnresolved(sentinel.host(), sentinel.port());

      try (OpenReceiver receiver =
          OpenReceiver.at(
              address, "orders", "redis.mode", "sentinel", "redis.sentinel.master", "mymaster")) {
        assertThat(bodies(receiver.receive(1))).containsExactly("a");
      }
      assertThatThrownBy(() ->
              OpenReceiver.at(
                      address, "orders", "redis.mode", "sentinel", "redis.sentinel.master", "other")
                  .close())
          .isInstanceOfSatisfying(
              BrokerException.class,
              e -> assertThat(e.setting()).isEqualTo("redis.sentinel.master"));
    }
  }

  @Test
  void aReconnectAndEverySettlementNeedNoMoreThanSecurityMdLists() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.startServer()) {
      List<String> user = new ArrayList<>(List.of("SETUSER", "bridge", "on", ">secret"));
      user.addAll(LeastRights.of("Redis", "source"));
      user.addAll(LeastRights.of("Redis", "poison.policy=reject"));
      broker.run(Command.ACL, user.toArray(new String[0]));
      broker.send("orders", List.of("a", "b", "c"));

      try (OpenReceiver receiver = asUser(broker)) {
        List<Delivery> received = receiver.receive(3);
        receiver.reconnect();
        assertThat(receiver.get().accept(received.subList(0, 1))).isEmpty();
        assertThat(receiver.get().reject(received.subList(1, 2), "poison")).isEmpty();
        assertThat(receiver.get().release(received.subList(2, 3))).isEmpty();
      }
      assertThat(broker.list("orders")).containsExactly("c");
      assertThat(broker.list("orders.dlq")).containsExactly("b");
    }
  }

  @Test
  void anAclUserThatMayNotReceiveIsNamed() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.startServer()) {
      broker.run(Command.ACL, "SETUSER", "bridge", "on", ">secret", "~*", "+llen", "+lmove");

      try (OpenReceiver receiver = asUser(broker)) {
        assertThatThrownBy(() -> receiver.receive(1))
            .isInstanceOfSatisfying(
                BrokerException.class,
                e -> {
                  assertThat(e.setting()).isEqualTo("redis.username");
                  assertThat(e).hasMessageContaining("blmove");
                });
      }
    }
  }

  private static OpenReceiver asUser(RedisTestBroker broker) throws BrokerException {
    return OpenReceiver.of(
        broker,
        "orders",
        "redis.username",
        "bridge",
        "redis.password",
        "secret",
        "poison.policy",
        "reject");
  }

  @Test
  void tlsTrustsWhatTheSettingsSay() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.startWithTls(TlsListener.FOR_ALL)) {
      TlsEndpoint tls = broker.tls().orElseThrow();
      InetSocketAddress address = InetSocketAddress.createUnresolved("localhost", tls.port());
      broker.send("orders", List.of("a"));

      try (OpenReceiver receiver =
          OpenReceiver.at(
              address,
              "orders",
              "redis.ssl.enabled",
              "true",
              "redis.ssl.truststore.location",
              tls.trustStore().toString(),
              "redis.ssl.truststore.password",
              tls.trustStorePassword())) {
        assertThat(bodies(receiver.receive(1))).containsExactly("a");
      }
      assertThatThrownBy(
              () -> OpenReceiver.at(address, "orders", "redis.ssl.enabled", "true").close())
          .isInstanceOfSatisfying(
              BrokerException.class,
              e -> assertThat(e.setting()).isEqualTo("redis.ssl.truststore.location"));
      // A plain listener waits for the end of what it takes for a command, as a lost server would.
      assertThatThrownBy(
              () -> OpenReceiver.of(broker, "orders", "redis.ssl.enabled", "true").close())
          .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
    }
  }
}
