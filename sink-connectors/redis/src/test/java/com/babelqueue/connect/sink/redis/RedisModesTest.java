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
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestCluster;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/** Clusters, sentinels, ACL users and TLS, on servers of this machine that are set up so. */
@SystemTest
class RedisModesTest {
  /** A slot of the first node's half and one of the second's. */
  private static final String LOW = RedisTestCluster.key(true);

  private static final String HIGH = RedisTestCluster.key(false);

  @BeforeAll
  static void needServer() {
    RedisTestBroker.assumeServer();
  }

  @Test
  void aClusterIsWrittenOnWhateverNodeAListLiesAlsoAfterItsSlotHasMoved() throws Exception {
    try (RedisTestCluster cluster = RedisTestCluster.start()) {
      RedisTestBroker first = cluster.first();
      RedisTestBroker second = cluster.second();
      try (OpenSender sender = OpenSender.of(first, ANY_LIST, "redis.mode", "cluster")) {
        SendProbe low = probe(LOW, 1);
        SendProbe high = probe(HIGH, 2);
        sender.send(low, high);
        assertThat(outcome(low).kind()).isEqualTo(Kind.SENT);
        assertThat(outcome(high).kind()).isEqualTo(Kind.SENT);
        assertThat(first.list(LOW)).containsExactly(envelope(1));
        assertThat(second.list(HIGH)).containsExactly(envelope(2));

        first.client().del(LOW);
        cluster.moveSlotOf(LOW);
        SendProbe moved = probe(LOW, 3);
        SendProbe stayed = probe(HIGH, 4);
        assertThatThrownBy(() -> sender.send(moved, stayed))
            .isInstanceOfSatisfying(
                BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
        assertThat(moved.isDone()).isFalse();
        assertThat(outcome(stayed).kind()).isEqualTo(Kind.SENT);
        sender.reopen();
        SendProbe again = probe(LOW, 3);
        sender.send(again);
        assertThat(outcome(again).kind()).isEqualTo(Kind.SENT);
        assertThat(second.list(LOW)).containsExactly(envelope(3));
      }
    }
  }

  /** For as long as that takes, which is for ever where the move was interrupted. */
  @Test
  void aListIsWrittenWhileItsSlotMoves() throws Exception {
    try (RedisTestCluster cluster = RedisTestCluster.start();
        OpenSender sender = OpenSender.of(cluster.first(), ANY_LIST, "redis.mode", "cluster")) {
      cluster.beginToMoveSlotOf(LOW);
      SendProbe moving = probe(LOW, 1);
      SendProbe stayed = probe(HIGH, 2);
      SendProbe next = probe(LOW, 3);

      sender.send(moving, stayed);
      sender.send(next);

      assertThat(outcome(moving).kind()).isEqualTo(Kind.SENT);
      assertThat(outcome(stayed).kind()).isEqualTo(Kind.SENT);
      assertThat(outcome(next).kind()).isEqualTo(Kind.SENT);
      cluster.moveSlotOf(LOW);
      assertThat(cluster.second().list(LOW)).containsExactly(envelope(1), envelope(3));
    }
  }

  @Test
  void sentinelsSayWhereTheMasterIs() throws Exception {
    try (RedisTestBroker master = RedisTestBroker.startServer();
        RedisTestBroker sentinel =
            RedisTestBroker.startServer(
                "sentinel monitor mymaster 127.0.0.1 " + master.port() + " 1");
        OpenSender sender =
            OpenSender.at(
                InetSocketAddress.createUnresolved(sentinel.host(), sentinel.port()),
                "orders",
                "redis.mode",
                "sentinel",
                "redis.sentinel.master",
                "mymaster")) {
      sender.send(probe("orders", 1));

      assertThat(master.list("orders")).containsExactly(envelope(1));
    }
  }

  @Test
  void anAclUserWithoutARightIsNamed() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.startServer()) {
      broker.run(Command.ACL, "SETUSER", "bridge", "on", ">secret", "~orders", "+rpush", "+llen");
      assertThatThrownBy(() -> asUser(broker, "other").close())
          .satisfies(RedisModesTest::assertMistakeInUser);
      try (OpenSender sender = asUser(broker, ANY_LIST)) {
        SendProbe forbidden = probe("other", 2);
        sender.send(forbidden);
        assertThat(outcome(forbidden).reason())
            .as("the record chose the list")
            .isEqualTo("forbidden");
      }
    }
  }

  private static OpenSender asUser(RedisTestBroker broker, String queue) throws BrokerException {
    return OpenSender.of(broker, queue, "redis.username", "bridge", "redis.password", "secret");
  }

  private static void assertMistakeInUser(Throwable e) {
    assertThat(e)
        .isInstanceOfSatisfying(
            BrokerException.class,
            failure -> assertThat(failure.setting()).isEqualTo("redis.username"));
  }

  @Test
  void tlsIsSpokenWithAServerWhoseCertificateIsTrusted() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.startWithTls(TlsListener.FOR_ALL)) {
      TlsEndpoint tls = broker.tls().orElseThrow();
      try (OpenSender sender =
          OpenSender.at(
              InetSocketAddress.createUnresolved("localhost", tls.port()),
              "orders",
              "redis.ssl.enabled",
              "true",
              "redis.ssl.truststore.location",
              tls.trustStore().toString(),
              "redis.ssl.truststore.password",
              tls.trustStorePassword())) {
        sender.send(probe("orders", 1));
      }
      assertThat(broker.list("orders")).containsExactly(envelope(1));
    }
  }
}
