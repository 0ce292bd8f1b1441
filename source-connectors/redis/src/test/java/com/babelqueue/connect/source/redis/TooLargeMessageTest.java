package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static com.babelqueue.connect.source.redis.OpenReceiver.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Messages above {@code max.receive.bytes}, on every server of this machine. */
@SystemTest
class TooLargeMessageTest {
  private static final String LARGE = "x".repeat(200_000);

  @BeforeAll
  static void needServer() {
    RedisTestBroker.assumeServer();
  }

  private static OpenReceiver open(RedisTestBroker server, String type, String... more)
      throws Exception {
    TestBroker broker = OpenReceiver.queues(server, type);
    broker.createQueue("orders");
    broker.send("orders", List.of("before", LARGE, "behind"));
    List<String> pairs = new ArrayList<>(List.of(OpenReceiver.pairs(type, more)));
    pairs.addAll(List.of("max.receive.bytes", "100000"));
    return OpenReceiver.of(server, "orders", pairs.toArray(new String[0]));
  }

  private static Delivery receiveAndAcceptTheOthers(OpenReceiver receiver) throws Exception {
    List<Delivery> received = receiver.receive(3);
    assertThat(bodies(received)).containsExactly("before", "", "behind");
    assertThat(received.get(1).refusedBytes()).isBetween(200_000L, 200_010L);
    assertThat(receiver.get().accept(List.of(received.get(0), received.get(2)))).isEmpty();
    receiver.reconnect();
    return received.get(1);
  }

  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.redis.OpenReceiver#serversAndTypes")
  void isRequeuedAndRejectedWholeWithoutBeingLoaded(Path program, String type) throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startProgram(program);
        OpenReceiver receiver = open(server, type)) {
      assertThat(receiver.get().release(List.of(receiveAndAcceptTheOthers(receiver)))).isEmpty();
      List<Delivery> again = receiver.receive(1);
      assertThat(again.getFirst().refusedBytes()).isPositive();

      assertThat(receiver.get().reject(again, "too_large")).isEmpty();

      assertThat(OpenReceiver.queues(server, type).unsettled("orders")).isZero();
      assertThat(
              type.equals("list")
                  ? server.list("orders.dlq").getFirst()
                  : server
                      .client()
                      .xrange("orders.dlq", "-", "+")
                      .getFirst()
                      .getFields()
                      .get("body"))
          .isEqualTo(LARGE);
    }
  }

  @ParameterizedTest
  @CsvSource({"list, Redis", "stream, Redis streams"})
  void staysInRedisForAUserWithTheLeastRights(String type, String section) throws Exception {
    try (RedisTestBroker server = RedisTestBroker.startServer();
        OpenReceiver receiver = open(server, type, FenceTest.login(server, section))) {
      receiver.get().release(List.of(receiveAndAcceptTheOthers(receiver)));
      receiver.reconnect();

      assertThat(receiver.receive(1).getFirst().refusedBytes()).isPositive();
      assertThat(OpenReceiver.queues(server, type).unsettled("orders")).isEqualTo(1);
    }
  }

  @Test
  void largeEntriesBehindSmallOnesAreDeliveredOnce() throws Exception {
    try (RedisStreamBroker broker = RedisStreamBroker.start()) {
      broker.createQueue("mixed");
      broker.send("mixed", numbered(0, 500));
      broker.send("mixed", Collections.nCopies(120, LARGE));
      String[] pairs = OpenReceiver.pairs("stream", "max.in.flight.bytes", "1048576");
      try (OpenReceiver receiver = OpenReceiver.of(broker.redis(), "mixed", pairs)) {
        assertThat(receiver.receive(620)).extracting(Delivery::deliveryCount).containsOnly(1);
      }
    }
  }
}
