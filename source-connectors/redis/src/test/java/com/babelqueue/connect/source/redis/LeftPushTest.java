package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static com.babelqueue.connect.source.redis.OpenReceiver.newestFirst;
import static com.babelqueue.connect.source.redis.OpenReceiver.numbered;
import static com.babelqueue.connect.source.redis.OpenReceiver.processing;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** Lists that producers fill with LPUSH. */
class LeftPushTest {
  private static final String QUEUE = "orders";

  private static RedisTestBroker start() {
    RedisTestBroker server = RedisTestBroker.start();
    server.createQueue(QUEUE);
    return server;
  }

  private static OpenReceiver open(RedisTestBroker server, String... more) throws Exception {
    return OpenReceiver.of(
        server,
        QUEUE,
        Stream.concat(Stream.of("redis.list.push", "left"), Stream.of(more))
            .toArray(String[]::new));
  }

  private static void push(RedisTestBroker server, List<String> bodies) {
    server.client().lpush(QUEUE, bodies.toArray(new String[0]));
  }

  /** In the order in which RPOP would take them. */
  private static List<String> waiting(RedisTestBroker server) {
    return server.list(QUEUE).reversed();
  }

  @Test
  void keepsTheOrderThroughRequeueingAndACrash() throws Exception {
    try (RedisTestBroker server = start()) {
      requeueAndCrash(server);
      server.createQueue(QUEUE);
      // This user cannot run scripts, so it reads without a fence.
      requeueAndCrash(server, FenceTest.login(server, "Redis"));
    }
  }

  private static void requeueAndCrash(RedisTestBroker server, String... login) throws Exception {
    push(server, numbered(0, 600));
    try (OpenReceiver receiver = open(server, login)) {
      List<Delivery> received = receiver.receive(500);
      assertThat(bodies(received)).isEqualTo(numbered(0, 500));
      assertThat(receiver.get().accept(received.subList(0, 10))).isEmpty();
      assertThat(receiver.get().release(newestFirst(received.subList(250, 500)))).isEmpty();
      assertThat(waiting(server)).isEqualTo(numbered(250, 600));
    }
    try (OpenReceiver next = open(server, login)) {
      assertThat(waiting(server)).isEqualTo(numbered(10, 600));
      assertThat(bodies(next.receive(590))).isEqualTo(numbered(10, 600));
    }
  }

  @Test
  void aChangeOfDirectionReturnsWhatWasInFlightToTheNewHead() throws Exception {
    try (RedisTestBroker server = start()) {
      server.send(QUEUE, numbered(0, 5));
      try (OpenReceiver before = OpenReceiver.of(server, QUEUE)) {
        before.receive(5);
      }
      push(server, numbered(5, 10));
      try (OpenReceiver after = open(server)) {
        assertThat(bodies(after.receive(10))).isEqualTo(numbered(0, 10));
      }
      server.send(QUEUE, numbered(10, 15));
      try (OpenReceiver back = OpenReceiver.of(server, QUEUE)) {
        assertThat(bodies(back.receive(15))).isEqualTo(numbered(0, 15));
      }
    }
  }

  @Test
  void exactlyOnceMovesAgainWhatAFailoverHasPutBack() throws Exception {
    try (RedisTestBroker server = start()) {
      List<String> sent = List.of("a", "b", "c", "a");
      push(server, sent);
      try (OpenReceiver receiver = open(server, "exactly.once.support", "required")) {
        receiver.receive(2);
        server.createQueue(QUEUE);
        push(server, sent);

        receiver.reconnect();

        assertThat(server.list(processing(QUEUE))).containsExactly("a", "b");
        assertThat(waiting(server)).containsExactly("c", "a");
      }
    }
  }

  @Test
  void aFullServerIsEmptiedFromTheRight() throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisTestBroker server = RedisTestBroker.startServer()) {
      List<String> sent = List.of("a", "b", "c", "a");
      push(server, sent);
      server.run(Command.CONFIG, "SET", "maxmemory", "1");
      try (OpenReceiver receiver = open(server)) {
        assertThat(receiver.get().accept(receiver.receive(1))).isEmpty();
        assertThat(waiting(server)).containsExactly("b", "c", "a");

        // Nothing more is read until these are settled.
        List<String> rest = new ArrayList<>();
        Await.until(
            "the queue is empty",
            OpenReceiver.LIMIT,
            () -> {
              List<Delivery> some =
                  receiver.get().receive(1_000, Long.MAX_VALUE, OpenReceiver.SHORT);
              rest.addAll(bodies(some));
              receiver.get().accept(some);
              return server.ready(QUEUE) == 0;
            });
        assertThat(rest).containsExactly("b", "c", "a");
      }
    }
  }

  /** Without a fence, what exceeds the bytes of one pull is given back. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void largeElementsBehindSmallOnesKeepTheirOrder(boolean fenced) throws Exception {
    try (RedisTestBroker server = start()) {
      List<String> sent = new ArrayList<>(numbered(0, 20));
      numbered(20, 40).forEach(body -> sent.add(body + "x".repeat(100_000)));
      push(server, sent);
      List<String> pairs = new ArrayList<>(List.of("max.in.flight.bytes", "1048576"));
      Collections.addAll(pairs, fenced ? new String[0] : FenceTest.login(server, "Redis"));
      try (OpenReceiver receiver = open(server, pairs.toArray(new String[0]))) {
        assertThat(bodies(receiver.receive(40))).map(sent::indexOf).isSorted();
      }
    }
  }

  @Test
  void anElementThatIsTooLargeToReadIsRequeuedAndRejected() throws Exception {
    try (RedisTestBroker server = start()) {
      String large = "x".repeat(200_000);
      push(server, List.of(large, "behind"));
      try (OpenReceiver receiver = open(server, "max.receive.bytes", "100000")) {
        assertThat(receiver.get().release(receiver.receive(1))).isEmpty();
        assertThat(receiver.get().reject(receiver.receive(1), "too_large")).isEmpty();

        assertThat(server.list(QUEUE + ".dlq")).containsExactly(large);
        assertThat(waiting(server)).containsExactly("behind");
      }
    }
  }
}
