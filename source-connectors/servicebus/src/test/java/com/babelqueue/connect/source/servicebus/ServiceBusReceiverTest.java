package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.source.servicebus.OpenReceiver.LIMIT;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.bodies;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.body;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverClient;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.ServiceBusServer;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import reactor.util.concurrent.Queues;

/** Entities without sessions, as the engine drives the receiver. */
@SystemTest
class ServiceBusReceiverTest {
  private static ServiceBusEmulator emulator;
  private static ServiceBusTestBroker broker;

  @BeforeAll
  static void startEmulator() {
    emulator = ServiceBusEmulator.start();
    broker = ServiceBusTestBroker.on(emulator);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void messagesComeInOrderAndAreGoneOnceAccepted() throws Exception {
    broker.createQueue("order");
    broker.send("order", bodies(500));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "order")) {
      List<Delivery> all = receiver.receiveAll(500);

      assertThat(all).extracting(OpenReceiver::body).containsExactlyElementsOf(bodies(500));
      assertThat(receiver.get().accept(all)).isEmpty();
      assertThat(emulator.depth("order")).isZero();
    }
  }

  @Test
  void noMoreIsLockedThanWasAskedFor() throws Exception {
    broker.createQueue("bounded");
    broker.send("bounded", bodies(50));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "bounded")) {
      receiver.receiveAll(7);

      assertThat(receiver.receive(0, Duration.ofMillis(300))).isEmpty();
      assertThat(emulator.ready("bounded")).isEqualTo(43);
    }
  }

  /** More at once than the SDK can buffer makes it close the link, with every lock still held. */
  @Test
  void noMoreIsOnItsWayThanTheSdkCanBuffer() throws Exception {
    int count = 4 * Queues.SMALL_BUFFER_SIZE;
    broker.createQueue("flood");
    broker.send("flood", bodies(count));
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker, "flood", "servicebus.prefetch", "56", "max.in.flight.bytes", "1000000000")) {
      List<Delivery> all = new ArrayList<>(receiver.receive(count, LIMIT));
      int locked = Queues.SMALL_BUFFER_SIZE;

      Await.until(
          "the link's share is locked", LIMIT, () -> emulator.ready("flood") == count - locked);

      all.addAll(receiver.receiveWithRoom(count - all.size()));
      assertThat(all).extracting(OpenReceiver::body).containsExactlyElementsOf(bodies(count));
    }
  }

  @Test
  void aReleasedMessageIsThereForOthersAndCountsOneMoreDelivery() throws Exception {
    broker.createQueue("released");
    broker.send("released", List.of("again"));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "released")) {
      Delivery first = receiver.receiveOne();
      assertThat(first.deliveryCount()).isEqualTo(1);
      assertThat(first.attemptsField()).isEqualTo(1);

      assertThat(receiver.get().release(List.of(first))).isEmpty();

      Delivery second = receiver.receiveOne();
      assertThat(second.deliveryCount()).isEqualTo(2);
      assertThat(second.epoch()).isEqualTo(first.epoch());
    }
  }

  @Test
  void aRejectedMessageIsADeadLetterWithReasonAndDescription() throws Exception {
    broker.createQueue("rejected");
    broker.send("rejected", List.of("bad"));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "rejected")) {
      assertThat(receiver.get().reject(List.of(receiver.receiveOne()), "malformed_json")).isEmpty();
    }

    ServiceBusReceivedMessage dead =
        broker.receive("rejected" + ServiceBusTestBroker.DEAD_LETTERS, 1, LIMIT).getFirst();
    assertThat(dead.getDeadLetterReason()).isEqualTo("poison");
    assertThat(dead.getDeadLetterErrorDescription()).isEqualTo("malformed_json");
    assertThat(dead.getBody()).hasToString("bad");
  }

  @Test
  void renewedLocksOutliveSeveralLockDurations() throws Exception {
    Duration lock = Duration.ofSeconds(2);
    broker.createQueue("renewed", EntityOptions.standard().withLockDuration(lock));
    broker.send("renewed", bodies(5));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "renewed")) {
      List<Delivery> held = receiver.receiveAll(5);
      assertThat(receiver.get().lockDuration()).isBetween(lock.dividedBy(2), lock);

      long end = System.nanoTime() + lock.multipliedBy(3).toNanos();
      while (System.nanoTime() < end) {
        assertThat(receiver.get().renew(held)).isEmpty();
        assertThat(receiver.receive(1, Duration.ofMillis(300))).isEmpty();
      }

      assertThat(receiver.get().accept(held)).isEmpty();
      assertThat(emulator.depth("renewed")).isZero();
    }
  }

  @Test
  void aLostLockIsReportedForItsMessageAlone() throws Exception {
    broker.createQueue("lost", EntityOptions.standard().withLockDuration(Duration.ofSeconds(1)));
    broker.send("lost", bodies(2));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "lost")) {
      List<Delivery> held = receiver.receiveAll(2);
      receiver.get().suspend();
      Await.until("the locks expire", LIMIT, () -> emulator.ready("lost") == 2);
      Delivery again = receiver.receiveOne();

      List<Unsettled> unsettled = receiver.get().accept(List.of(held.get(1), again));

      assertThat(unsettled)
          .singleElement()
          .satisfies(one -> {
            assertThat(one.delivery()).isSameAs(held.get(1));
            assertThat(one.reason()).isEqualTo("MESSAGE_LOCK_LOST");
          });
      assertThat(receiver.get().renew(List.of(held.get(0))))
          .extracting(Unsettled::reason)
          .containsExactly("MESSAGE_LOCK_LOST");
    }
  }

  @Test
  void aLockIsGoodForTheReceiverThatFollows() throws Exception {
    broker.createQueue("reopened");
    broker.send("reopened", List.of("one"));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "reopened")) {
      Delivery held = receiver.receiveOne();
      receiver.get().close();
      receiver.get().open();

      assertThat(held.epoch()).isEqualTo(receiver.get().epoch());
      assertThat(receiver.get().accept(List.of(held))).isEmpty();
      assertThat(emulator.depth("reopened")).isZero();
    }
  }

  @Test
  void nothingIsReceivedWhileSuspended() throws Exception {
    broker.createQueue("suspended");
    try (OpenReceiver receiver = OpenReceiver.of(broker, "suspended")) {
      assertThat(receiver.receive(10, Duration.ofSeconds(1))).isEmpty();
      receiver.get().suspend();
      Await.until("the link is closed", LIMIT, () -> emulator.receivers("suspended") == 0);

      broker.send("suspended", bodies(3));

      assertThat(emulator.ready("suspended")).isEqualTo(3);
      assertThat(receiver.receiveAll(3))
          .extracting(OpenReceiver::body)
          .containsExactlyElementsOf(bodies(3));
    }
  }

  /** A message in transit to a closed link would stay locked, and later ones would overtake it. */
  @Test
  void aKafkaStallKeepsTheOrderOfMessagesInTransit() throws Exception {
    broker.createQueue("stalled");
    broker.send("stalled", List.of("small"));
    AtomicLong ticker = new AtomicLong();
    String key = "servicebus.connection.string";
    try (TcpProxy proxy = TcpProxy.to(broker.address());
        ServiceBusReceiver receiver =
            new ServiceBusReceiver(
                OpenReceiver.config(
                    broker, "stalled", key, broker.connection(proxy.address()).get(key)),
                Clock.systemUTC(),
                ticker::get)) {
      receiver.open();
      List<Delivery> all = new ArrayList<>();
      Duration wait = Duration.ofMillis(200);
      Await.until(
          "it delivers", LIMIT, () -> all.addAll(receiver.receive(9, Long.MAX_VALUE, wait)));
      assertThat(receiver.receive(9, Long.MAX_VALUE, Duration.ZERO)).isEmpty();
      receiver.accept(all);
      proxy.stall();
      broker.send("stalled", List.of("in transit" + " ".repeat(200_000)));
      Await.until("it is locked", LIMIT, () -> emulator.ready("stalled") == 0);

      receiver.throttle();
      ticker.addAndGet(Duration.ofSeconds(1).toNanos());
      all.addAll(receiver.late());
      proxy.unstall();

      Await.until(
          "the link is closed or has delivered",
          LIMIT,
          () -> emulator.receivers("stalled") == 0 || all.addAll(receiver.late()));
      broker.send("stalled", List.of("later"));
      Await.until("it resumes", LIMIT, () -> all.addAll(receiver.receive(9, Long.MAX_VALUE, wait)));
      assertThat(all)
          .map(each -> body(each).strip())
          .containsExactly("small", "in transit", "later");
    }
  }

  /** After a long garbage collection the engine may run before the SDK has read its socket. */
  @Test
  void aPauseOfTheJvmIsNotTakenForASilentLink() throws Exception {
    broker.createQueue("frozen");
    broker.send("frozen", bodies(1));
    AtomicLong ticker = new AtomicLong();
    try (ServiceBusReceiver receiver =
        new ServiceBusReceiver(
            OpenReceiver.config(broker, "frozen"), Clock.systemUTC(), ticker::get)) {
      receiver.open();
      Await.until(
          "the link delivers",
          LIMIT,
          () -> !receiver.receive(10, Long.MAX_VALUE, Duration.ofMillis(200)).isEmpty());
      assertThat(receiver.receive(10, Long.MAX_VALUE, Duration.ZERO)).isEmpty();

      ticker.addAndGet(Duration.ofSeconds(2).toNanos());
      receiver.suspend();

      broker.send("frozen", bodies(1));
      Await.until("what was in transit arrives", LIMIT, () -> !receiver.late().isEmpty());
      ticker.addAndGet(Duration.ofSeconds(1).toNanos());
      assertThat(receiver.late()).isEmpty();
      Await.until("unused credit is taken back", LIMIT, () -> emulator.receivers("frozen") == 0);
    }
  }

  @Test
  void drainGivesWhatIsOnItsWayAndAllCanBeHandedBack() throws Exception {
    broker.createQueue("drained");
    broker.send("drained", bodies(400));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "drained")) {
      List<Delivery> open = new ArrayList<>(receiver.receiveAll(10));
      open.addAll(receiver.receive(200, Duration.ofSeconds(5)));
      open.addAll(receiver.get().drain(Duration.ofSeconds(5)));
      assertThat(open).hasSize(210);

      assertThat(receiver.get().release(open.reversed())).isEmpty();

      assertThat(emulator.ready("drained")).isEqualTo(400);
    }
    assertThat(broker.take("drained", 400, LIMIT))
        .extracting(NativeMessage::text)
        .containsExactlyElementsOf(bodies(400));
  }

  @Test
  void scheduledAndDeferredMessagesAreLeftAlone() throws Exception {
    broker.createQueue("aside");
    broker.send("aside", List.of("deferred"));
    try (ServiceBusReceiverClient application = broker.receiver("aside")) {
      application.defer(application.receiveMessages(1).stream().findFirst().orElseThrow());
    }
    broker.send(
        "aside",
        new ServiceBusMessage("scheduled")
            .setScheduledEnqueueTime(OffsetDateTime.now(ZoneOffset.UTC).plusHours(1)));
    broker.send("aside", List.of("plain"));
    try (OpenReceiver receiver = OpenReceiver.of(broker, "aside")) {
      assertThat(body(receiver.receiveOne())).isEqualTo("plain");
      assertThat(receiver.receive(10, Duration.ofSeconds(1))).isEmpty();
      assertThat(emulator.setAside("aside")).isEqualTo(2);
    }
  }

  @Test
  void subscriptionsAndQueuesAreReadSideBySide() throws Exception {
    emulator.createTopic("events");
    String path = emulator.createSubscription("events", "bridge", EntityOptions.standard());
    broker.createQueue("beside");
    broker.send("events", List.of("of the topic"));
    broker.send("beside", List.of("of the queue"));
    try (OpenReceiver receiver = OpenReceiver.of(broker, path + ",beside")) {
      List<Delivery> both = receiver.receiveAll(2);

      assertThat(both)
          .extracting(delivery -> delivery.queue() + ": " + body(delivery))
          .containsExactlyInAnyOrder(path + ": of the topic", "beside: of the queue");
      assertThat(receiver.get().accept(both)).isEmpty();
      assertThat(emulator.depth(path)).isZero();
    }
  }

  /** Each of the first two has a window's worth of credit when it runs dry. */
  @Test
  void creditOfIdleQueuesGoesToABusyOne() throws Exception {
    List<String> queues = List.of("was-busy-1", "was-busy-2", "is-busy");
    queues.forEach(broker::createQueue);
    try (OpenReceiver receiver =
        OpenReceiver.of(broker, String.join(",", queues), "max.in.flight.messages", "100")) {
      for (String queue : queues.subList(0, 2)) {
        broker.send(queue, bodies(200));
        for (int left = 200; left > 0; ) {
          List<Delivery> next = receiver.receive(100, Duration.ofMillis(200));
          assertThat(receiver.get().accept(next)).isEmpty();
          left -= next.size();
        }
      }
      Await.until(
          "the busy queue has most of the credit",
          LIMIT,
          () -> {
            if (emulator.ready("is-busy") < 100) {
              broker.send("is-busy", bodies(200));
            }
            List<Delivery> next = receiver.receive(100, Duration.ofMillis(200));
            long unsettled = emulator.depth("is-busy") - emulator.ready("is-busy");
            receiver.get().accept(next);
            assertThat(unsettled).isLessThanOrEqualTo(100);
            return unsettled > 80;
          });
    }
  }

  @Test
  void wrongSettingsAreNamed() {
    assertThatThrownBy(() -> OpenReceiver.of(broker, "missing"))
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> assertThat(e.setting()).isEqualTo(ServiceBusSourceConfig.QUEUES.key()));
    broker.createQueue("keyed");
    assertThatThrownBy(() ->
            OpenReceiver.of(
                broker,
                "keyed",
                "servicebus.connection.string",
                ServiceBusServer.connectionString(emulator.address(), "stranger", "CANARY")))
        .hasMessageNotContaining("CANARY")
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> assertThat(e.setting()).isEqualTo("servicebus.connection.string"));
    broker.createQueue("has-sessions", EntityOptions.standard().withSessions());
    assertThatThrownBy(
            () -> {
              try (OpenReceiver receiver =
                  OpenReceiver.of(broker, "has-sessions", "servicebus.sessions.enabled", "false")) {
                receiver.receiveOne();
              }
            })
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> assertThat(e.setting()).isEqualTo(ServiceBusSourceConfig.SESSIONS_ENABLED.key()));
  }

  @Test
  void closeLeavesNoThreadAndNoConnection() throws Exception {
    broker.createQueue("closed");
    broker.send("closed", bodies(10));
    int before = emulator.connections();
    OpenReceiver receiver = OpenReceiver.of(broker, "closed", "name", "leaves-nothing");
    receiver.receiveAll(3);

    receiver.close();

    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .noneMatch(thread -> thread.startsWith("servicebus-close-leaves-nothing"));
    Await.until("the connection is closed", LIMIT, () -> emulator.connections() <= before);
  }
}
