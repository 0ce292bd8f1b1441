package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Receiving and settling, against a real broker. */
@SystemTest
class ArtemisReceiverTest extends ReceiverFixture {

  @Test
  void oneOfManyIsSettledByItself() throws Exception {
    sendNumbers(5);
    open(Map.of());
    List<Delivery> received = receive(5);
    assertThat(bodies(received)).isEqualTo(numbers(1, 5));

    receiver.accept(List.of(received.get(2)));
    awaitUnsettled(4);
    receiver.close();
    receiver = null;

    assertThat(take(queue, 4)).containsExactly("1", "2", "4", "5");
  }

  @Test
  void whatIsHandedBackComesInItsOldOrderAndDoesNotCountAsAnAttempt() throws Exception {
    sendNumbers(10);
    open(Map.of());
    List<Delivery> received = receive(6);
    receiver.accept(received.subList(0, 2));
    List<Delivery> newestFirst = received.subList(2, 6).reversed();

    assertThat(receiver.drain(LIMIT)).isEmpty();
    assertThat(receiver.release(newestFirst)).isEmpty();
    // Still connected, so it is the hand-back and not the end of the session that others see.
    Await.until("all are back", LIMIT, () -> broker.ready(queue) == 8);
    ArtemisReceiver first = receiver;
    open(Map.of("name", "another"));
    List<Delivery> again = receive(8);
    first.close();

    assertThat(bodies(again)).isEqualTo(numbers(3, 10));
    assertThat(again).extracting(Delivery::deliveryCount).containsOnly(1);
  }

  @Test
  void whatIsRejectedIsInTheDeadLetterQueueAtOnce() throws Exception {
    sendNumbers(3);
    open(Map.of());
    List<Delivery> received = receive(3);
    long before = broker.unsettled(ArtemisTestBroker.DEAD_LETTER_QUEUE);

    receiver.reject(List.of(received.get(1)), "poison");
    receiver.accept(List.of(received.get(0), received.get(2)));

    Await.until(
        "one more is dead",
        LIMIT,
        () -> broker.unsettled(ArtemisTestBroker.DEAD_LETTER_QUEUE) == before + 1);
    awaitUnsettled(0);
    assertThat(take(ArtemisTestBroker.DEAD_LETTER_QUEUE, 1)).containsExactly("2");
  }

  @Test
  void attemptsComeFromTheBrokersCount() throws Exception {
    sendNumbers(1);
    broker.deliverInVain(queue);
    broker.deliverInVain(queue);
    open(Map.of());

    Delivery third = receive(1).getFirst();

    assertThat(third.deliveryCount()).isEqualTo(3);
    assertThat(third.attemptsField()).isEqualTo(3);
  }

  @Test
  void nothingIsReceivedBeforeTheFirstReceiveNorBeyondTheBound() throws Exception {
    sendNumbers(100);
    open(Map.of("max.in.flight.messages", "40"));
    assertThat(broker.delivered(queue)).isZero();
    assertThat(broker.consumers(queue)).isZero();

    List<Delivery> received = receive(30);
    assertThat(received).hasSize(30);
    assertThat(receiver.receive(10, PLENTY, WAIT)).isEmpty();
    assertThat(broker.delivered(queue)).isBetween(30L, 40L);

    receiver.accept(received);
    assertThat(bodies(receive(30))).isEqualTo(numbers(31, 60));
  }

  @Test
  void oneSlotIsOneMessage() throws Exception {
    sendNumbers(3);
    open(Map.of("max.in.flight.messages", "1"));

    for (String number : numbers(1, 3)) {
      Delivery delivery = receive(1).getFirst();
      assertThat(body(delivery)).isEqualTo(number);
      // The broker takes note of the last settlement a moment later.
      Await.until("one is delivered", LIMIT, () -> broker.delivered(queue) == 1);
      receiver.accept(List.of(delivery));
    }
    awaitUnsettled(0);
  }

  @Test
  void largeMessagesAreNotPushedAhead() throws Exception {
    broker.send(queue, Collections.nCopies(60, "x".repeat(10_000)));
    open(Map.of("max.in.flight.messages", "400", "max.in.flight.bytes", "100000"));
    List<Delivery> received = new ArrayList<>();
    while (received.size() < 40) {
      received.addAll(receiver.receive(1, 1, WAIT));
    }

    Await.until(
        "a quarter of the bytes at most is pushed ahead",
        LIMIT,
        () -> {
          received.addAll(receiver.receive(1, 1, Duration.ofMillis(1)));
          return broker.delivered(queue) - received.size() <= 3;
        });
  }

  @Test
  void aSuspendedReceiverLeavesEverythingToOthers() throws Exception {
    sendNumbers(20);
    open(Map.of());
    List<Delivery> received = receive(3);

    receiver.suspend();
    receiver.suspend();

    Await.until("only what was taken is out", LIMIT, () -> broker.delivered(queue) == 3);
    assertThat(take(queue, 5)).isEqualTo(numbers(4, 8));
    // What was taken can still be settled, and brings nothing more to the closed consumer.
    receiver.accept(received);
    awaitUnsettled(12);
    assertThat(broker.delivered(queue)).isZero();
    List<Delivery> resumed = receive(12);
    assertThat(bodies(resumed)).isEqualTo(numbers(9, 20));
    assertThat(resumed).extracting(Delivery::deliveryCount).containsOnly(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"exclusive", "purge-on-no-consumers", "auto-delete"})
  void aQueueThatWouldMissItsConsumerKeepsItInAPause(String attribute) throws Exception {
    String special = queue + "-special";
    broker.createQueue(special, special, "ANYCAST", Map.of(attribute, true));
    open(Map.of("artemis.queues", special, "max.in.flight.messages", "40"));
    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
    broker.send(special, numbers(1, 30));
    List<Delivery> received = receive(3);

    receiver.suspend();
    receiver.accept(received);

    Await.until("they are settled", LIMIT, () -> broker.unsettled(special) <= 27);
    Await.until("one consumer is left", LIMIT, () -> broker.consumers(special) == 1);
    assertThat(broker.unsettled(special)).isEqualTo(27);
    assertThat(bodies(receive(27))).isEqualTo(numbers(4, 30));
  }

  @ParameterizedTest
  @ValueSource(strings = {"purge-on-no-consumers", "auto-delete"})
  void aQueueThatCannotBeLookedUpKeepsItsMessagesInAPauseAndWithholdsNone(String attribute)
      throws Exception {
    String special = queue + "-special";
    broker.createQueue(special, special, "ANYCAST", Map.of(attribute, true));
    openAsConsumer(special);
    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
    broker.send(special, numbers(1, 30));
    receiver.accept(receive(3));

    receiver.suspend();

    Await.until("all are requeued", LIMIT, () -> broker.ready(special) == 27);
    assertThat(take(special, 7)).isEqualTo(numbers(4, 10));
    assertThat(bodies(receive(20))).isEqualTo(numbers(11, 30));
    assertThat(broker.consumers(special)).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "exclusive, false",
    "non-destructive, false",
    "non-destructive, true",
    "delay, false",
    "delay, true"
  })
  void aKafkaStallRequeuesNothing(String kind, boolean looksUp) throws Exception {
    String special = queue + "-special";
    if (kind.equals("delay")) {
      broker.createQueue(special);
      broker.configure(special, Map.of("redeliveryDelay", 600_000));
    } else {
      broker.createQueue(special, special, "ANYCAST", Map.of(kind, true));
    }
    if (looksUp) {
      open(Map.of("artemis.queues", special));
    } else {
      openAsConsumer(special);
    }
    broker.send(special, numbers(1, 30));
    List<Delivery> all = receiveAndAccept(3);
    Await.until("some are prefetched", LIMIT, () -> broker.delivered(special) > 3);

    receiver.throttle();

    assertThat(receiver.takeRequeued()).isZero();
    all.addAll(receiveAndAccept(27));
    assertThat(bodies(all)).isEqualTo(numbers(1, 30));
  }

  @Test
  void aQueueThatAllowsOneConsumerKeepsItInAPause() throws Exception {
    String special = queue + "-special";
    broker.createQueue(
        special, special, "ANYCAST", Map.of("max-consumers", 1, "purge-on-no-consumers", true));
    openAsConsumer(special);
    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();

    receiver.suspend();
    broker.send(special, numbers(1, 1_500));

    assertThat(bodies(receiveAndAccept(1_500))).isEqualTo(numbers(1, 1_500));
  }

  @Test
  void anExclusiveQueueDoesNotMakeAPauseWithholdTheMessagesOfAnother() throws Exception {
    String exclusive = queue + "-exclusive";
    broker.createExclusiveQueue(exclusive);
    open(Map.of("artemis.queues", queue + "," + exclusive));
    sendNumbers(30);
    receiver.accept(receive(3));

    receiver.suspend();

    Await.until("all are requeued", LIMIT, () -> broker.ready(queue) == 27);
    assertThat(broker.consumers(exclusive)).isOne();
    broker.send(exclusive, numbers(31, 60));
    assertThat(bodies(receiveAndAccept(57)))
        .containsExactlyInAnyOrderElementsOf(numbers(4, 60))
        .containsSubsequence(numbers(4, 30))
        .containsSubsequence(numbers(31, 60));
  }

  private void openAsConsumer(String of) throws Exception {
    Map<String, String> settings =
        new HashMap<>(broker.administrator().login(List.of("consume " + of)));
    settings.put("artemis.queues", of);
    open(settings);
  }

  private List<Delivery> receiveAndAccept(int count) throws Exception {
    List<Delivery> all = new ArrayList<>();
    while (all.size() < count) {
      List<Delivery> next = receive(1);
      assertThat(next).isNotEmpty();
      receiver.accept(next);
      all.addAll(next);
    }
    return all;
  }

  @Test
  void anIdleExclusiveQueueKeepsItsConsumerBesideABusyOne() throws Exception {
    List<String> idle = numbers(1, 7).stream().map(number -> queue + "-" + number).toList();
    for (String one : idle) {
      broker.createExclusiveQueue(one);
    }
    AtomicLong ticker = new AtomicLong();
    open(
        Map.of(
            "artemis.queues",
            queue + "," + String.join(",", idle),
            "max.in.flight.messages",
            "100"),
        ticker::get);

    for (String busy : List.of(idle.getFirst(), queue)) {
      broker.send(busy, numbers(1, 500));
      for (int i = 0; i < 500; i++) {
        ticker.addAndGet(Duration.ofMillis(10).toNanos());
        receiver.accept(receive(1));
        if (i % 10 == 0) {
          assertThat(broker.consumers(idle.getFirst())).isOne();
        }
      }
    }

    broker.send(idle.getFirst(), numbers(1, 30));
    assertThat(bodies(receive(30))).isEqualTo(numbers(1, 30));
  }

  @Test
  void aWakeupEndsAWait() throws Exception {
    for (String slots : List.of("1", "100")) {
      open(Map.of("max.in.flight.messages", slots));
      receiver.receive(1, PLENTY, Duration.ZERO);
      receiver.wakeup();

      // Ten minutes: without the wake-up the test would not end.
      assertThat(receiver.receive(1, PLENTY, Duration.ofMinutes(10))).isEmpty();
      receiver.close();
    }
  }

  @Test
  void aMessageEndsAWait() throws Exception {
    open(Map.of());
    assertThat(receiver.receive(1, PLENTY, Duration.ZERO)).isEmpty();
    sendNumbers(1);

    List<Delivery> received = new ArrayList<>();
    while (received.isEmpty()) {
      received.addAll(receiver.receive(1, PLENTY, Duration.ofMinutes(10)));
    }
    assertThat(bodies(received)).containsExactly("1");
  }

  @Test
  void severalQueuesHaveTheirTurns() throws Exception {
    String other = queue + "-other";
    broker.createQueue(other);
    sendNumbers(50);
    broker.send(other, numbers(101, 150));
    open(Map.of("artemis.queues", queue + "," + other));
    receiver.receive(2, PLENTY, WAIT);
    Await.until(
        "both have pushed",
        LIMIT,
        () -> broker.delivered(queue) > 5 && broker.delivered(other) > 5);

    List<Delivery> received = receive(40);

    // What has arrived at the client is not exactly known, so neither are the shares.
    long ofOne = received.stream().filter(d -> d.queue().equals(queue)).count();
    assertThat(ofOne).isBetween(5L, 35L);
    assertThat(received).extracting(Delivery::queue).containsOnly(queue, other);
  }

  @Test
  void aBusyQueueAmongIdleOnesKeepsItsOrderAndEarnsMore() throws Exception {
    List<String> all = new ArrayList<>(List.of(queue));
    for (int i = 0; i < 30; i++) {
      all.add(queue + "-idle-" + i);
      broker.createQueue(all.get(i + 1));
    }
    sendNumbers(2_000);
    open(Map.of("artemis.queues", String.join(",", all), "max.in.flight.messages", "80"));

    List<String> received = new ArrayList<>();
    long most = 0;
    while (received.size() < 2_000) {
      List<Delivery> some = receive(1);
      received.addAll(bodies(some));
      most = Math.max(most, broker.delivered(queue));
      receiver.accept(some);
    }

    assertThat(received).isEqualTo(numbers(1, 2_000));
    assertThat(most).as("on their way at once").isBetween(4L, 80L);
  }

  @Test
  void aTopicIsNoQueueAndTheBrokersWordForItIsPassedOn() throws Exception {
    String topic = queue + "-topic";
    broker.createTopic(topic);

    assertThatThrownBy(() -> open(Map.of("artemis.queues", topic)))
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(e.setting()).isEqualTo("artemis.queues"))
        .hasMessageContaining("not configured for queue support");
  }

  /** Artemis throws away what it has no place for. */
  @Test
  void nothingIsRejectedWithoutADeadLetterQueue() throws Exception {
    broker.configure(queue, Map.of("deadLetterAddress", "nowhere"));

    assertThatThrownBy(() -> open(Map.of("poison.policy", "reject")))
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(e.setting()).isEqualTo("poison.policy"));
    open(Map.of());
    receiver.close();
    broker.configure(queue, Map.of("deadLetterAddress", ArtemisTestBroker.DEAD_LETTER_QUEUE));
    open(Map.of("poison.policy", "reject"));
  }

  /** More is pushed than the client may keep, while nobody takes anything. */
  @Test
  void largeMessagesBehindSmallOnesComeWholeAndInTheirOrder() throws Exception {
    String other = queue + "-other";
    broker.createQueue(other);
    sendNumbers(1_000);
    // A window grows between calls, and only if it is used up twice within a second. A slow machine
    // would not get there, so the clock stands still meanwhile.
    long start = System.nanoTime();
    AtomicBoolean running = new AtomicBoolean();
    open(
        Map.of("artemis.queues", queue + "," + other),
        () -> running.get() ? System.nanoTime() : start);
    for (int call = 0; call < 20; call++) {
      receiver.accept(receive(50));
    }
    running.set(true);
    String padding = " ".repeat(250_000);
    broker.send(queue, numbers(1, 150).stream().map(number -> number + padding).toList());
    Await.until("all are pushed", LIMIT, () -> broker.ready(queue) == 0);
    broker.send(other, List.of("behind them"));
    Await.until("that is pushed too", LIMIT, () -> broker.ready(other) == 0);

    List<Delivery> all = receive(151);

    assertThat(all).extracting(Delivery::deliveryCount).containsOnly(1);
    assertThat(receiver.takeRequeued()).isGreaterThanOrEqualTo(151);
    List<String> bodies = new ArrayList<>(bodies(all).stream().map(String::strip).toList());
    assertThat(bodies.remove("behind them")).as("the other queue's has come").isTrue();
    assertThat(bodies).isEqualTo(numbers(1, 150));
  }

  /** One large message on each of many idle queues is more than the client may keep. */
  @Test
  void aFanOutToIdleQueuesIsRequeuedOnceAndReadInTurns() throws Exception {
    List<String> all = numbers(1, 50).stream().map(number -> queue + "-" + number).toList();
    for (String one : all) {
      broker.createQueue(one);
    }
    open(Map.of("artemis.queues", String.join(",", all)));
    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
    for (String one : all) {
      broker.send(one, List.of("x".repeat(900 << 10)));
    }
    for (String one : all) {
      Await.until("it is pushed", LIMIT, () -> broker.ready(one) == 0);
    }
    // The broker answers this behind all that it has sent on the connection.
    receiver.suspend();
    assertThat(receiver.takeRequeued()).isEqualTo(all.size());

    Delivery first = receive(1).getFirst();

    long out = 0;
    for (String one : all) {
      out += broker.delivered(one);
    }
    assertThat(out).isEqualTo(1);
    List<Delivery> received = new ArrayList<>(List.of(first));
    received.addAll(receive(all.size() - 1));
    assertThat(received).map(Delivery::queue).containsExactlyInAnyOrderElementsOf(all);
    assertThat(received).map(one -> one.body().length).containsOnly(900 << 10);
    assertThat(received).map(Delivery::deliveryCount).containsOnly(1);
    assertThat(receiver.takeRequeued()).isZero();
  }

  @Test
  void anIsolatingReceiverHasOneMessageDeliveredAtATime() throws Exception {
    sendNumbers(50);
    open(Map.of());
    receiver.close();
    receiver.isolate(true);
    receiver.open();

    receiver.accept(receive(1));
    receive(1);

    awaitUnsettled(49);
    assertThat(broker.delivered(queue)).isEqualTo(1);
    receiver.isolate(false);
    assertThat(bodies(receive(1))).containsExactly("3");
    Await.until("it prefetches again", LIMIT, () -> broker.delivered(queue) > 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "topic", "taken", "no dead letters"})
  void aQueueThatCannotBeReadIsThatQueuesFault(String why) throws Exception {
    String other = queue + "-other";
    switch (why) {
      case "topic" -> broker.createTopic(other);
      case "taken" -> {
        broker.createQueue(other);
        broker.limitConsumers(other, 0);
      }
      case "no dead letters" -> {
        broker.createQueue(other);
        broker.configure(other, Map.of("deadLetterAddress", "nowhere"));
      }
      default -> broker.neverCreateByUse(other);
    }

    assertThatThrownBy(
            () -> open(Map.of("artemis.queues", queue + "," + other, "poison.policy", "reject")))
        .hasMessageContaining(other)
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> {
              assertThat(e.isOfPlace()).isTrue();
              assertThat(e.isRetriable()).isEqualTo(why.equals("taken"));
            });
  }

  @Test
  void deliveriesCarryTheirLimitAndAQueueThatDropsIsReported() throws Exception {
    List<String> all = List.of(queue, queue + "-dropping", queue + "-unlimited");
    for (String one : all) {
      broker.createQueue(one);
      broker.send(one, List.of("1"));
    }
    broker.configure(all.get(1), Map.of("maxDeliveryAttempts", 3, "deadLetterAddress", "nowhere"));
    broker.configure(all.get(2), Map.of("maxDeliveryAttempts", -1));
    try (LogWarnings warnings = LogWarnings.collect()) {
      open(Map.of("artemis.queues", String.join(",", all), "poison.policy", "fail"));
      assertThat(warnings.lines())
          .filteredOn(line -> line.contains("max-delivery-attempts"))
          .singleElement()
          .asString()
          .contains("[" + all.get(1) + "]", "dead-letter-address");
    }

    assertThat(receive(3))
        .extracting(Delivery::queue, Delivery::deliveryLimit, Delivery::lastDelivery)
        .containsExactlyInAnyOrder(
            tuple(all.get(0), 10, 0), tuple(all.get(1), 3, 3), tuple(all.get(2), 0, 0));
  }

  /** The broker's dead-letter address may keep the message, as that of a stock broker does. */
  @Test
  void assumesNoLimitWithoutTheLookup() throws Exception {
    sendNumbers(1);
    openAsConsumer(queue);

    assertThat(receive(1))
        .extracting(Delivery::deliveryLimit, Delivery::isKeptAtLimit, Delivery::lastDelivery)
        .containsExactly(tuple(0, false, 0));
  }

  /** The second stands for another Connect cluster, which has a connector of the same name. */
  @Test
  void aTaskWaitsForItsPredecessorButNotForEver() throws Exception {
    open(Map.of());
    Map<String, String> props = broker.source(queue, broker.address());
    props.putAll(Map.of("name", "test", "kafka.topic", "t"));
    AtomicLong ticker = new AtomicLong();

    try (ArtemisReceiver second =
        new ArtemisReceiver(new ArtemisSourceConfig(ClientTimeouts.generous(props)), ticker::get)) {
      assertThatThrownBy(second::open).hasMessageContaining("last connection");
      ticker.addAndGet(ReaderId.MAX_WAIT.toNanos());
      assertThatThrownBy(second::open).hasMessageContaining("last connection");
      second.open();
    }
  }
}
