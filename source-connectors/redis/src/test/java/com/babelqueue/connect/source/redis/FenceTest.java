package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static com.babelqueue.connect.source.redis.OpenReceiver.newestFirst;
import static com.babelqueue.connect.source.redis.OpenReceiver.numbered;
import static com.babelqueue.connect.source.redis.OpenReceiver.processing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.SettableClock;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** Two tasks with one processing list or consumer name, on every server of this machine. */
@SystemTest
class FenceTest {
  private final SettableClock clock = new SettableClock();

  @BeforeAll
  static void needServer() {
    RedisTestBroker.assumeServer();
  }

  /** With a name of their own for connections, so that a task does not close the other's. */
  private OpenReceiver start(RedisTestBroker server, String type, String... more)
      throws BrokerException {
    clock.advance(Duration.ofSeconds(1));
    List<String> pairs = new ArrayList<>(List.of(OpenReceiver.pairs(type, more)));
    pairs.addAll(List.of("redis.client.name", "task"));
    return OpenReceiver.at(clock, server.address(), "orders", pairs.toArray(new String[0]));
  }

  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.redis.OpenReceiver#serversAndTypes")
  void aReplacedTaskChangesNothing(Path program, String type) throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startProgram(program)) {
      TestBroker broker = OpenReceiver.queues(server, type);
      broker.createQueue("orders");
      broker.send("orders", numbered(0, 20));
      try (OpenReceiver replaced = start(server, type)) {
        List<Delivery> stale = replaced.receive(6);
        try (OpenReceiver successor = start(server, type)) {
          List<Delivery> held = successor.receive(10);

          assertReplaced(() -> replaced.get().release(newestFirst(stale.subList(0, 2))));
          assertReplaced(() -> replaced.get().accept(stale.subList(2, 4)));
          assertReplaced(() -> replaced.get().reject(stale.subList(4, 6), "poison"));
          assertReplaced(() -> replaced.receive(1));
          assertReplaced(replaced::reconnect);

          assertThat(bodies(held)).isEqualTo(numbered(0, 10));
          assertThat(broker.ready("orders")).isEqualTo(10);
          assertThat(broker.unsettled("orders")).isEqualTo(20);
          assertThat(server.client().exists("orders.dlq")).isFalse();
          assertThat(bodies(successor.receive(10))).isEqualTo(numbered(10, 20));
        }
      }
    }
  }

  private static void assertReplaced(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining("was replaced")
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
  }

  @Test
  void aTaskThatIsLeftAloneTakesTheQueueBack() throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startServer();
        OpenReceiver first = start(server, "list")) {
      server.send("orders", numbered(0, 3));
      try (OpenReceiver second = start(server, "list")) {
        for (int i = 0; i < 3; i++) {
          assertReplaced(first::reconnect);
          clock.advance(Fence.SILENCE);
          second.reconnect();
        }
      }
      assertReplaced(first::reconnect);
      clock.advance(Fence.SILENCE);
      assertReplaced(first::reconnect);
      first.reconnect();

      assertThat(bodies(first.receive(3))).isEqualTo(numbered(0, 3));
    }
  }

  @Test
  void theOwnerGoesOnWhereAFailoverBringsBackAnOlderToken() throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startServer();
        OpenReceiver owner = start(server, "list")) {
      server.send("orders", numbered(0, 1));
      String key = server.client().keys("{orders}:owner:*").iterator().next();
      server.client().set(key, "1:1");

      assertThat(owner.get().accept(owner.receive(1))).isEmpty();
      assertThat(server.client().get(key)).isNotEqualTo("1:1");
    }
  }

  @ParameterizedTest
  @CsvSource({"list, Redis", "stream, Redis streams"})
  void theListedRightsAreEnoughForFencing(String type, String section) throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startServer()) {
      String[] login = login(server, section, "+eval", "+get", "+set", "~{orders}:owner:*");
      OpenReceiver.queues(server, type).send("orders", numbered(0, 2));
      try (OpenReceiver replaced = start(server, type, login);
          OpenReceiver successor = start(server, type, login)) {
        assertReplaced(replaced::reconnect);
        List<Delivery> received = successor.receive(2);
        assertThat(successor.get().accept(received.subList(0, 1))).isEmpty();
        assertThat(successor.get().release(received.subList(1, 2))).isEmpty();
        assertThat(bodies(successor.receive(1))).containsExactly("body-1");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatIsNoLongerInTheProcessingListIsNotRequeued(boolean fenced) throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startServer();
        OpenReceiver receiver =
            start(server, "list", fenced ? new String[0] : login(server, "Redis"))) {
      server.send("orders", numbered(0, 3));
      List<Delivery> received = receiver.receive(3);
      receiver.get().suspend();
      receiver.get().drain(OpenReceiver.LIMIT);
      server.client().lrem(processing("orders"), 1, "body-1");

      assertThat(receiver.get().release(newestFirst(received))).hasSize(1);
      assertThat(server.list("orders")).containsExactly("body-0", "body-2");
    }
  }

  /** A user with the rights of a source, and more. */
  static String[] login(RedisTestBroker server, String section, String... more) {
    List<String> user = new ArrayList<>(List.of("SETUSER", "bridge", "on", ">secret"));
    user.addAll(LeastRights.of(section, "source"));
    user.addAll(List.of(more));
    server.run(Command.ACL, user.toArray(new String[0]));
    return new String[] {"redis.username", "bridge", "redis.password", "secret"};
  }
}
