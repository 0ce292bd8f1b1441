package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.source.servicebus.OpenReceiver.LIMIT;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.bodies;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.body;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a link was asked for while messages were small does not fill the heap (SOURCE-3). */
@SystemTest
class OverflowTest {
  private static final long FREE_BYTES = 1 << 20;
  private static final int LARGE = 100;
  private static final String TIMEOUT = "servicebus.operation.timeout.ms";
  private static final EntityOptions LONG_LOCKS =
      EntityOptions.standard().withLockDuration(Duration.ofMinutes(5));
  private static final String PADDING = " ".repeat(250_000);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeMessagesBehindSmallOnesComeWholeAndInTheirOrder(boolean sessions) throws Exception {
    EntityOptions options = EntityOptions.standard().withLockDuration(Duration.ofMinutes(5));
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      broker.createQueue("orders", sessions ? options.withSessions() : options);
      broker.send("orders", bodies(20));
      try (OpenReceiver receiver =
          open(broker, "orders", "servicebus.sessions.enabled", String.valueOf(sessions))) {
        receiver.get().accept(receiver.receiveWithRoom(20));
        assertThat(receiver.get().receive(1_000, FREE_BYTES, Duration.ZERO)).isEmpty();
        broker.send("orders", bodies(LARGE).stream().map(body -> body + PADDING).toList());
        Await.until("all are pushed", LIMIT, () -> broker.ready("orders") == 0);

        List<Delivery> all = new ArrayList<>();
        long end = System.nanoTime() + LIMIT.toNanos();
        while (all.size() < LARGE && System.nanoTime() < end) {
          List<Delivery> next = receiver.receiveOrReconnect(Long.MAX_VALUE);
          assertThat(next.size()).as("as many as fit into 4 MiB").isLessThanOrEqualTo(17);
          assertThat(receiver.get().accept(next)).isEmpty();
          all.addAll(next);
        }

        assertThat(all)
            .extracting(one -> OpenReceiver.body(one).replace(PADDING, "+"))
            .isEqualTo(bodies(LARGE).stream().map(body -> body + "+").toList());
        assertThat(all).extracting(Delivery::deliveryCount).isSubsetOf(1, sessions ? 1 : 2);
        assertThat(broker.unsettled("orders")).isZero();
      }
    }
  }

  /** The messages in transit take twice as long as the default timeout. */
  @Test
  void aSettlementWaitsBehindMessagesOnASlowConnection() throws Exception {
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start());
        TcpProxy proxy = TcpProxy.to(broker.address())) {
      broker.createQueue("orders", LONG_LOCKS);
      broker.send("orders", bodies(200));
      String key = "servicebus.connection.string";
      String[] slow = {key, broker.connection(proxy.address()).get(key), TIMEOUT, "5000"};
      try (OpenReceiver receiver =
          Await.value(
              "it connects", LIMIT, () -> Optional.of(OpenReceiver.of(broker, "orders", slow)))) {
        List<Delivery> small = receiver.receiveWithRoom(200);
        assertThat(receiver.receive(1_000, Duration.ZERO)).isEmpty();
        proxy.limitTo(100_000);
        broker.send("orders", Collections.nCopies(50, " ".repeat(20_000)));
        Await.until("all are pushed", LIMIT, () -> broker.ready("orders") == 0);

        receiver.get().accept(small);

        assertThat(broker.unsettled("orders")).as("only the large ones").isEqualTo(50);
      }
    }
  }

  /** Each window of credit holds several runs of large messages, and ends with small ones. */
  @Test
  void runsOfLargeMessagesAreAbandonedOnceAtMost() throws Exception {
    List<String> sent = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      sent.add(i % 125 < 25 ? i + " ".repeat(900_000) : String.valueOf(i));
    }
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      broker.createQueue("orders", LONG_LOCKS);
      broker.send("orders", bodies(20));
      try (OpenReceiver receiver = open(broker, "orders", TIMEOUT, "60000")) {
        List<Delivery> small = receiver.receiveWithRoom(20);
        assertThat(receiver.get().receive(1_000, FREE_BYTES, Duration.ZERO)).isEmpty();
        broker.send("orders", sent);
        Await.until("all are pushed", LIMIT, () -> broker.ready("orders") == 0);

        List<Delivery> all = receiveSlowly(receiver, small, sent.size(), 8 << 20);

        assertThat(all).extracting(Delivery::deliveryCount).containsOnly(1, 2);
        assertThat(all)
            .extracting(one -> OpenReceiver.body(one).strip())
            .isEqualTo(sent.stream().map(String::strip).toList());
        assertThat(receiver.get().takeRequeued())
            .isEqualTo(all.stream().filter(one -> one.deliveryCount() == 2).count());
      }
    }
  }

  @Test
  void aMessageOnItsLastDeliveryIsNeverAbandoned() throws Exception {
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      broker.createQueue("orders", LONG_LOCKS.withMaxDeliveryCount(1));
      try (OpenReceiver receiver =
          open(
              broker,
              "orders",
              TIMEOUT,
              "60000",
              "servicebus.management.url",
              broker.managementUrl())) {
        List<Delivery> small =
            Await.value(
                "the limit is known",
                LIMIT,
                () -> {
                  broker.send("orders", bodies(1));
                  return Optional.of(receiver.receiveWithRoom(1))
                      .filter(one -> one.getFirst().deliveryLimit() == 1);
                });
        assertThat(receiver.get().receive(1_000, FREE_BYTES, Duration.ZERO)).isEmpty();
        broker.send("orders", Collections.nCopies(25, " ".repeat(900_000)));
        Await.until("all are pushed", LIMIT, () -> broker.ready("orders") == 0);

        assertThat(receiveSlowly(receiver, small, 25, Long.MAX_VALUE)).hasSize(25);
        assertThat(broker.ready("orders" + ServiceBusTestBroker.DEAD_LETTERS)).isZero();
      }
    }
  }

  @Test
  void aMessageFannedOutToIdleQueuesStaysWithinTheLimit() throws Exception {
    List<String> paths = new ArrayList<>();
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator)) {
      emulator.createTopic("all");
      for (int i = 0; i < 60; i++) {
        paths.add(emulator.createSubscription("all", "s" + i, LONG_LOCKS));
      }
      try (OpenReceiver receiver = open(broker, String.join(",", paths), TIMEOUT, "60000")) {
        broker.send("all", List.of("small"));
        List<Delivery> small = receiver.receiveWithRoom(paths.size());
        assertThat(receiver.get().receive(1_000, FREE_BYTES, Duration.ZERO)).isEmpty();
        broker.send("all", List.of(" ".repeat(900_000)));

        Await.until(
            "all are pushed",
            LIMIT,
            () -> paths.stream().allMatch(path -> emulator.ready(path) == 0));

        List<Delivery> all = receiveSlowly(receiver, small, paths.size(), 8 << 20);

        assertThat(all).hasSize(paths.size()).extracting(Delivery::deliveryCount).isSubsetOf(1, 2);
      }
    }
  }

  /** A message in transit to a closed link would stay locked until its lock expires. */
  @Test
  void aSilentLinkStaysOpenWhileLargeMessagesOfOthersArrive() throws Exception {
    AtomicLong ticker = new AtomicLong();
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator)) {
      broker.createQueue("large", LONG_LOCKS);
      broker.createQueue("silent", LONG_LOCKS);
      broker.send("large", List.of(" ".repeat(900_000)));
      broker.send("silent", bodies(1));
      try (ServiceBusReceiver receiver =
          new ServiceBusReceiver(
              OpenReceiver.config(broker, "large,silent", TIMEOUT, "60000"),
              Clock.systemUTC(),
              ticker::get)) {
        receiver.open();
        List<Delivery> all = new ArrayList<>();
        Await.until(
            "both have arrived",
            LIMIT,
            () ->
                all.addAll(receiver.receive(100, Long.MAX_VALUE, Duration.ofMillis(200)))
                    && all.size() == 2);
        assertThat(receiver.receive(100, Long.MAX_VALUE, Duration.ZERO)).isEmpty();

        ticker.addAndGet(Duration.ofSeconds(1).toNanos());
        receiver.suspend();
        broker.send("silent", bodies(1));

        Await.until("the silent link delivers", LIMIT, () -> !receiver.late().isEmpty());
        ticker.addAndGet(Duration.ofSeconds(6).toNanos());
        assertThat(receiver.late()).isEmpty();
        Await.until("unused credit is taken back", LIMIT, () -> emulator.receivers("large") == 0);
      }
    }
  }

  /**
   * Takes so many messages, of which no call may bring more than so many bytes. Before each call it
   * renews a lock, whose answer comes behind all that the broker has pushed.
   */
  private static List<Delivery> receiveSlowly(
      OpenReceiver receiver, List<Delivery> locked, int count, long mostBytes) throws Exception {
    List<Delivery> all = new ArrayList<>();
    long end = System.nanoTime() + LIMIT.toNanos();
    while (all.size() < count && System.nanoTime() < end) {
      assertThat(receiver.get().renew(locked.subList(0, 1))).isEmpty();
      List<Delivery> next = receiver.receiveOrReconnect(Long.MAX_VALUE);
      assertThat(next.stream().mapToLong(Delivery::size).sum()).isLessThanOrEqualTo(mostBytes);
      assertThat(receiver.get().accept(next)).isEmpty();
      all.addAll(next);
    }
    return all;
  }

  private static OpenReceiver open(ServiceBusTestBroker broker, String queues, String... pairs)
      throws Exception {
    List<String> all = new ArrayList<>(List.of(pairs));
    all.addAll(List.of("max.in.flight.bytes", Long.toString(FREE_BYTES)));
    return OpenReceiver.of(broker, queues, all.toArray(String[]::new));
  }
}
