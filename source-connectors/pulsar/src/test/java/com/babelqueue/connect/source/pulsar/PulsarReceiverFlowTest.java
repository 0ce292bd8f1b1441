package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.internal.PermitRotation;
import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.Receiver.Unsettled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much is received, from where, and what a suspension leaves. */
@SystemTest
class PulsarReceiverFlowTest extends ReceiverFixture {
  /** So many times 900 KiB are well above the 32 MiB that the client may keep. */
  private static final int FAN_OUT = 50;

  /** What the client's queues hold at their smallest. A pending receive can hold one more. */
  private static final int LEAST_FOR_FOUR_PARTITIONS = 11;

  private static final int DOCUMENTED_FOR_FOUR_PARTITIONS = 12;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 40, 200})
  void noMoreIsDeliveredThanTheBoundAllows(int bound) throws Exception {
    broker.send(topic, numbers(1, 300));
    open(Map.of("max.in.flight.messages", Integer.toString(bound)));
    Set<Integer> seen = new HashSet<>();
    List<Delivery> held = new ArrayList<>();
    long most = 0;
    while (seen.size() < 300) {
      List<Delivery> received = receiver.receive(bound - held.size(), PLENTY, WAIT);
      held.addAll(received);
      most = Math.max(most, delivered(topic));
      if (held.size() == bound || received.isEmpty()) {
        held.forEach(one -> seen.add(number(one)));
        receiver.accept(held);
        held.clear();
      }
    }

    assertThat(most).isLessThanOrEqualTo(bound);
    assertThat(broker.unsettled(topic)).isZero();
  }

  @Test
  void allSlotsAreUsedButForHalfAQueueOfTheClient() throws Exception {
    broker.send(topic, numbers(1, 300));
    open(Map.of("max.in.flight.messages", "100"));

    assertThat(bodies(receive(80))).isEqualTo(numbers(1, 80));
    assertThat(delivered(topic)).isBetween(80L, 100L);
  }

  @Test
  void aReceiverThatIsIdleSeesTheNextMessageAtOnce() throws Exception {
    open(Map.of("max.in.flight.messages", "1"));
    for (int i = 1; i <= 5; i++) {
      assertThat(receiver.receive(1, PLENTY, Duration.ofMillis(50))).isEmpty();
      broker.send(topic, numbers(i, i));
      List<Delivery> received = receive(1);
      assertThat(bodies(received)).containsExactly(Integer.toString(i));
      receiver.accept(received);
    }
  }

  @Test
  void bytesEndTheTaking() throws Exception {
    broker.send(topic, List.of("x".repeat(100), "y".repeat(100), "z".repeat(100)));
    open(Map.of());
    // Permits go out with the first receive, which takes nothing here.
    receiver.receive(0, PLENTY, Duration.ZERO);
    Await.until("all are with the client", LIMIT, () -> delivered(topic) == 3);

    List<Delivery> first =
        Await.value(
            "messages",
            LIMIT,
            () -> Optional.of(receiver.receive(10, 150, WAIT)).filter(got -> !got.isEmpty()));

    assertThat(first).hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void aSuspendedReceiverGetsNothingSettlesWhatItHasAndLeaves() throws Exception {
    broker.send(topic, numbers(1, 2));
    open(Map.of());
    List<Delivery> received = receive(2);

    receiver.suspend();
    broker.send(topic, numbers(3, 12));
    assertThat(receiver.accept(received)).isEmpty();
    assertThat(broker.admin().subscription(topic).path("consumers"))
        .as("once all is settled")
        .isEmpty();
    assertThat(delivered(topic)).isZero();
    assertThat(broker.take(topic, 5, LIMIT))
        .extracting(NativeMessage::text)
        .isEqualTo(numbers(3, 7));

    assertThat(bodies(receive(5))).containsExactlyInAnyOrderElementsOf(numbers(8, 12));
  }

  @Test
  void aKafkaStallOffersNoMessageInFlightToAnotherConsumer() throws Exception {
    broker.send(topic, numbers(1, 2));
    open(Map.of());
    List<Delivery> received = receive(2);

    receiver.throttle();

    assertThat(delivered(topic)).isEqualTo(2);
    assertThat(receiver.accept(received)).isEmpty();
    broker.send(topic, numbers(3, 3));
    assertThat(bodies(receive(1))).containsExactly("3");
  }

  @Test
  void whatWasInFlightDuringASuspensionIsNotHandedOnAgain() throws Exception {
    broker.send(topic, numbers(1, 2));
    open(Map.of());
    List<Delivery> received = receive(2);

    receiver.suspend();
    broker.send(topic, numbers(3, 3));

    assertThat(bodies(receive(1))).containsExactly("3");
    assertThat(receiver.accept(received)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"suspension", "reconnect", "release"})
  void aCopyThatWasOnItsWayAtTheAcknowledgementIsNotHandedOn(String cause) throws Exception {
    broker.send(topic, numbers(1, 51));
    boolean released = cause.equals("release");
    open(released ? Map.of("pulsar.subscription.type", "Failover") : Map.of());
    List<Delivery> received = receive(51);

    switch (cause) {
      case "suspension" -> receiver.suspend();
      case "reconnect" -> reconnect();
      default -> receiver.release(received.subList(50, 51));
    }
    awaitCopies();
    assertThat(receiver.accept(released ? received.subList(0, 50) : received)).isEmpty();
    broker.send(topic, numbers(52, 52));

    assertThat(bodies(receive(1))).containsExactly(released ? "51" : "52");
  }

  @Test
  void noPartOfABatchIsHandedOnAgainThatWasHalfSettledAtTheSuspension() throws Exception {
    sendBatch(numbers(1, 10));
    open(Map.of());
    List<Delivery> received = receive(10);
    assertThat(receiver.accept(received.subList(0, 5))).isEmpty();

    receiver.suspend();
    awaitCopies();
    assertThat(receiver.accept(received.subList(5, 10))).isEmpty();
    broker.send(topic, numbers(11, 11));

    assertThat(bodies(receive(1))).containsExactly("11");
  }

  @Test
  void aMessageThatIsReleasedComesAgainWhenTheRestOfItsBatchIsAcknowledged() throws Exception {
    sendBatch(numbers(1, 10));
    open(Map.of());
    List<Delivery> received = receive(10);

    receiver.suspend();
    awaitCopies();
    assertThat(receiver.accept(received.subList(0, 9))).isEmpty();
    receiver.release(received.subList(9, 10));
    broker.send(topic, numbers(11, 11));

    assertThat(bodies(receive(2))).containsExactlyInAnyOrder("10", "11");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResetAfterASuspensionBringsWhatWasAcknowledgedDuringIt(boolean reconnects)
      throws Exception {
    broker.send(topic, numbers(1, 2));
    open(Map.of());
    List<Delivery> received = receive(2);
    receiver.suspend();
    assertThat(receiver.accept(received.subList(0, 1))).isEmpty();
    if (reconnects) {
      reconnect();
    }

    resetCursor();
    broker.send(topic, numbers(3, 3));

    assertThat(bodies(receive(1))).containsExactly("1");
  }

  /** With the first half, the batch is completed here; with the last, only at the broker. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplayHasAllOfABatchWhoseAcknowledgementTimedOut(boolean firstHalf) throws Exception {
    sendBatch(numbers(1, 400));
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      open(proxy.address(), Map.of());
      List<Delivery> received = receive(400);
      List<Delivery> first = received.subList(0, 200);
      List<Delivery> last = received.subList(200, 400);
      if (!firstHalf) {
        assertThat(receiver.accept(first)).isEmpty();
      }
      proxy.delayAnswers(Duration.ofSeconds(2));
      assertThat(receiver.accept(firstHalf ? first : last)).hasSize(200);
      proxy.delayAnswers(Duration.ZERO);
      if (firstHalf) {
        // The broker has received the acknowledgement, and may have stored it.
        if (!broker.admin().tracksMessagesInBatches()) {
          List<Delivery> again = receive(200);
          assertThat(bodies(again)).isEqualTo(numbers(1, 200));
          assertThat(receiver.accept(again)).isEmpty();
        }
        assertThat(receiver.accept(last)).isEmpty();
      }
      Await.until("the batch is acknowledged", LIMIT, () -> broker.unsettled(topic) == 0);

      resetCursor();

      assertThat(receiveUpToNew("401")).isEqualTo(numbers(1, 401));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBatchThatWasHalfReadAtAPauseComesWholeOnlyInAReplay(boolean reset) throws Exception {
    broker.send(topic, numbers(1, 1));
    sendBatch(numbers(2, 11));
    open(Map.of());
    assertThat(receiver.accept(receive(6))).isEmpty();
    receiver.suspend();

    if (reset) {
      resetCursor();
    }

    assertThat(receiveUpToNew("12")).isEqualTo(numbers(reset ? 1 : 7, 12));
  }

  @Test
  void aFailedAcknowledgementRepeatsNoOtherPartOfItsBatch() throws Exception {
    sendBatch(numbers(1, 10));
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      open(proxy.address(), Map.of());
      List<Delivery> received = receive(10);
      assertThat(receiver.accept(received.subList(0, 5))).isEmpty();
      long connections = proxy.connections();
      proxy.hangUp();
      Await.until("the client tries again", LIMIT, () -> proxy.connections() > connections);
      assertThat(receiver.accept(received.subList(5, 10))).hasSize(5);
      proxy.accept();

      assertThat(receiveUpToNew("11")).isEqualTo(numbers(6, 11));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Failover", "Exclusive"})
  void theOnlyReaderKeepsItsConsumerInAPause(String type) throws Exception {
    broker.send(topic, numbers(1, 2));
    open(Map.of("pulsar.subscription.type", type));
    List<Delivery> received = receive(2);
    List<String> before = consumerNames(topic);

    receiver.suspend();
    broker.send(topic, numbers(3, 5));
    assertThat(receiver.accept(received)).isEmpty();

    assertThat(consumerNames(topic)).hasSize(1).isEqualTo(before);
    assertThat(receiveUpToNew("6")).isEqualTo(numbers(3, 6));
  }

  @Test
  void clearingOnePartitionInAPauseDropsOnlyItsMessagesAndKeepsTheConsumer() throws Exception {
    String first = pausedOnTwoPartitions();
    List<String> before = consumerNames(first);

    broker.admin().clearBacklog(first);
    broker.send(first, List.of("new"));

    assertThat(bodies(receive(51))).containsSubsequence(numbers(101, 150)).contains("new");
    assertThat(consumerNames(first)).isEqualTo(before);
  }

  /** The broker chooses the active consumer by name, so another name could favour a standby. */
  @Test
  void theConsumerThatReplacesAnOutdatedOneKeepsItsName() throws Exception {
    open(Map.of("pulsar.subscription.type", "Failover"));
    assertThat(receiveOnce(1)).isEmpty();
    List<String> before = consumerNames(topic);
    receiver.suspend();
    broker.send(topic, numbers(1, 5));
    Await.until(
        "one is prefetched",
        LIMIT,
        () -> broker.admin().subscription(topic).path("msgOutCounter").asLong() > 0);
    broker.admin().resetCursor(topic);
    Await.until("the client is back", LIMIT, () -> !consumerNames(topic).isEmpty());

    assertThat(receiveUpToNew("6")).isEqualTo(numbers(1, 6));
    assertThat(consumerNames(topic)).isEqualTo(before);
  }

  @Test
  void aResetAfterAClearedBacklogReplaysTheClearedMessages() throws Exception {
    open(Map.of("pulsar.subscription.type", "Failover"));
    assertThat(receiveOnce(1)).isEmpty();
    receiver.suspend();
    broker.send(topic, numbers(1, 5));
    Await.until(
        "one is prefetched",
        LIMIT,
        () -> broker.admin().subscription(topic).path("msgOutCounter").asLong() > 0);
    broker.admin().clearBacklog(topic);
    assertThat(receiveOnce(5)).isEmpty();

    broker.admin().resetCursor(topic);

    assertThat(receiveUpToNew("6")).isEqualTo(numbers(1, 6));
  }

  /** Returns the first partition. It has got 1 to 50 in the pause, and the other 101 to 150. */
  private String pausedOnTwoPartitions() throws Exception {
    topic += "-parts";
    broker.admin().createPartitioned(topic, 2);
    open(Map.of("pulsar.subscription.type", "Failover"));
    assertThat(receiveOnce(1)).isEmpty();
    receiver.suspend();
    String first = topic + "-partition-0";
    broker.send(first, numbers(1, 50));
    broker.send(topic + "-partition-1", numbers(101, 150));
    Await.until(
        "some are prefetched",
        LIMIT,
        () -> broker.admin().subscription(first).path("msgOutCounter").asLong() > 0);
    return first;
  }

  @Test
  void theOnlyReaderKeepsTheConsumerOfAnIdleTopicBesideABusyOne() throws Exception {
    String idle = topic + "-idle";
    broker.createQueue(idle);
    open(
        Map.of(
            "pulsar.topics", topic + "," + idle,
            "pulsar.subscription.type", "Failover",
            "max.in.flight.messages", "100"));
    List<String> before = consumerNames(idle);

    readABacklog(idle);
    readABacklog(topic);

    assertThat(consumerNames(idle)).hasSize(1).isEqualTo(before);
    broker.send(idle, numbers(1, 80));
    for (String number : numbers(1, 80)) {
      List<Delivery> next = receive(1);
      assertThat(bodies(next)).containsExactly(number);
      receiver.accept(next);
    }
  }

  /** A topic that is unavailable looks idle, and a new consumer could not subscribe to it. */
  @Test
  void anUnavailableTopicThatWasBusyDoesNotStopTheOthers() throws Exception {
    String unavailable = topic + "-unavailable";
    broker.createQueue(unavailable);
    open(Map.of("pulsar.topics", topic + "," + unavailable, "max.in.flight.messages", "100"));

    readABacklog(unavailable);

    broker.admin().refuseSharedConsumers(true);
    try {
      broker.breakQueue(unavailable);
      readABacklog(topic);
    } finally {
      broker.admin().refuseSharedConsumers(false);
    }
  }

  /** Takes long enough, by the receiver's clock, for the other topics to count as idle. */
  private void readABacklog(String busy) throws Exception {
    broker.send(busy, numbers(1, 400));
    for (String number : numbers(1, 400)) {
      ticker.addAndGet(Duration.ofMillis(12).toNanos());
      List<Delivery> next = receive(1);
      assertThat(bodies(next)).containsExactly(number);
      assertThat(receiver.accept(next)).isEmpty();
    }
  }

  /** The client gives each new consumer a random name. */
  private static List<String> consumerNames(String topic) throws Exception {
    return broker.admin().subscription(topic).path("consumers").findValuesAsString("consumerName");
  }

  /** A seek can cost its client the connection, and the broker's own client would send twice. */
  private void resetCursor() throws Exception {
    String url = "pulsar://" + broker.address().getHostString() + ":" + broker.address().getPort();
    try (PulsarClient client = PulsarClient.builder().serviceUrl(url).build();
        Consumer<byte[]> other =
            client
                .newConsumer()
                .topic(topic)
                .subscriptionName("babelqueue")
                .subscriptionType(SubscriptionType.Shared)
                .startPaused(true)
                .subscribe()) {
      other.seek(MessageId.earliest);
    }
  }

  /** Sends a message, and returns all that is received until it has come. */
  private List<String> receiveUpToNew(String body) throws Exception {
    broker.send(topic, List.of(body));
    List<String> received = new ArrayList<>();
    Await.until(
        body + " is received",
        LIMIT,
        () -> received.addAll(bodies(receiveOnce(1_000))) && received.contains(body));
    return received;
  }

  private void reconnect() throws BrokerException {
    receiver.close();
    receiver.open();
  }

  private void awaitCopies() {
    Await.until(
        "the new consumer is sent the unsettled messages",
        LIMIT,
        () -> {
          // This gives the consumer its permits, and takes no copy out of its queue.
          assertThat(receiver.receive(0, PLENTY, Duration.ZERO)).isEmpty();
          return broker.admin().subscription(topic).at("/consumers/0/msgOutCounter").asLong() > 0;
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {LEAST_FOR_FOUR_PARTITIONS, DOCUMENTED_FOR_FOUR_PARTITIONS, 40, 150})
  void everyPartitionIsReadWithinTheBound(int bound) throws Exception {
    String partitioned = topic + "-p";
    broker.admin().createPartitioned(partitioned, 4);
    broker.send(partitioned, numbers(1, 200));
    open(Map.of("pulsar.topics", partitioned, "max.in.flight.messages", Integer.toString(bound)));
    Set<Integer> seen = new HashSet<>();
    List<Delivery> held = new ArrayList<>();
    while (seen.size() < 200) {
      List<Delivery> received = receiver.receive(bound - held.size(), PLENTY, WAIT);
      held.addAll(received);
      // The broker's own counts follow acknowledgements a little later; more than that stays.
      Await.until(
          "no more than the bound are out",
          Duration.ofSeconds(20),
          () -> deliveredOf(partitioned) <= Math.max(bound, DOCUMENTED_FOR_FOUR_PARTITIONS));
      // The last slots are kept for what the client may hold, so not all of them are used.
      if (held.size() == bound || received.isEmpty()) {
        held.forEach(one -> assertThat(one.queue()).isEqualTo(partitioned));
        held.forEach(one -> seen.add(number(one)));
        assertThat(receiver.accept(held)).isEmpty();
        held.clear();
      }
    }
  }

  @Test
  void aBoundThatIsTooSmallForThePartitionsIsRefused() throws Exception {
    String partitioned = topic + "-p";
    broker.admin().createPartitioned(partitioned, 4);
    String tooSmall = Integer.toString(LEAST_FOR_FOUR_PARTITIONS - 1);

    assertThatThrownBy(
            () -> open(Map.of("pulsar.topics", partitioned, "max.in.flight.messages", tooSmall)))
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(e.setting()).isEqualTo("max.in.flight.messages"))
        .hasMessageContaining("at least " + LEAST_FOR_FOUR_PARTITIONS);
  }

  private static long deliveredOf(String partitioned) throws Exception {
    long delivered = 0;
    for (int i = 0; i < 4; i++) {
      delivered += delivered(partitioned + "-partition-" + i);
    }
    return delivered;
  }

  @Test
  void severalTopicsAndAPatternAreRead() throws Exception {
    String other = topic + "-b";
    broker.createQueue(other);
    broker.send(topic, numbers(1, 10));
    broker.send(other, numbers(11, 20));
    open(Map.of("pulsar.topics", topic + "," + other));
    List<Delivery> received = receive(20);
    assertThat(bodies(received)).containsExactlyInAnyOrderElementsOf(numbers(1, 20));
    assertThat(receiver.accept(received)).isEmpty();
    receiver.close();

    broker.send(topic, numbers(1, 10));
    broker.send(other, numbers(11, 20));
    open(Map.of("pulsar.topics", "", "pulsar.topics.pattern", topic + ".*"));
    List<Delivery> matched = receive(20);
    assertThat(bodies(matched)).containsExactlyInAnyOrderElementsOf(numbers(1, 20));
    assertThat(receiver.accept(matched)).isEmpty();
    assertThat(broker.unsettled(topic)).isZero();
    assertThat(broker.unsettled(other)).isZero();
  }

  /** Else each letter would be rejected again, and make one topic more each time. */
  @Test
  void aPatternFindsNewTopicsAndLeavesOutTheDeadLettersThatItMakes() throws Exception {
    String letters = topic + ".dlq";
    String later = topic + "-later";
    broker.createQueue(letters);
    broker.send(letters, List.of("letter"));
    broker.send(topic, List.of("first"));
    open(
        Map.of(
            "pulsar.topics", "",
            "pulsar.topics.pattern", topic + ".*",
            "poison.policy", "reject"));
    assertThat(bodies(receive(1))).containsExactly("first");

    broker.createQueue(later);
    broker.send(later, List.of("second"));
    assertThat(bodies(receive(1))).containsExactly("second");
  }

  /** Without a connection the client says yes to every acknowledgement and keeps it to itself. */
  @Test
  void whatIsAcknowledgedWithoutAConnectionIsNotSettled() throws Exception {
    broker.send(topic, numbers(1, 3));
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      open(proxy.address(), Map.of());
      List<Delivery> received = receive(3);
      long connections = proxy.connections();
      proxy.hangUp();
      Await.until("the client tries again", LIMIT, () -> proxy.connections() > connections);

      assertThat(receiver.accept(received)).extracting(Unsettled::delivery).isEqualTo(received);
      assertThat(broker.unsettled(topic)).isEqualTo(3);

      proxy.accept();
      assertThat(receiver.accept(receive(3))).isEmpty();
      assertThat(broker.unsettled(topic)).isZero();
    }
  }

  /** The client makes a lost connection again by itself. */
  @Test
  void anAcknowledgementWaitsForAConnectionThatComesBack() throws Exception {
    broker.send(topic, numbers(1, 3));
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      open(proxy.address(), Map.of());
      List<Delivery> received = receive(3);
      proxy.dropConnections();

      assertThat(receiver.accept(received)).isEmpty();
      assertThat(broker.unsettled(topic)).isZero();
    }
  }

  @Test
  void wakingEndsAWait() throws Exception {
    open(Map.of());
    CompletableFuture<Void> waker =
        CompletableFuture.runAsync(
            receiver::wakeup, CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));

    assertThat(receiver.receive(1, PLENTY, Duration.ofSeconds(1))).isEmpty();
    waker.get(10, TimeUnit.SECONDS);
  }

  /** More is pushed than the client may keep, while nobody takes anything. */
  @Test
  void largeMessagesBehindSmallOnesComeWholeAndInTheirOrder() throws Exception {
    broker.send(topic, numbers(1, 1_000));
    open(Map.of());
    receiver.accept(receive(1_000));
    String padding = " ".repeat(250_000);
    broker.send(topic, numbers(1, 150).stream().map(number -> number + padding).toList());
    Await.until("all are pushed", LIMIT, () -> broker.ready(topic) == 0);

    for (String number : numbers(1, 150)) {
      List<Delivery> next = receive(1);
      assertThat(next.getFirst().body()).hasSize(number.length() + padding.length());
      assertThat(body(next.getFirst()).strip()).isEqualTo(number);
      assertThat(next.getFirst().deliveryCount()).isEqualTo(1);
      receiver.accept(next);
    }
  }

  /** One large message on each of many idle topics is more than the client may keep. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFanOutToIdleTopicsIsRequeuedOnceAndReadInTurns(boolean partitions) throws Exception {
    String partitioned = topic + "-p";
    broker.admin().createPartitioned(partitioned, FAN_OUT);
    List<String> all =
        IntStream.range(0, FAN_OUT).mapToObj(i -> partitioned + "-partition-" + i).toList();
    open(Map.of("pulsar.topics", partitions ? partitioned : String.join(",", all)));
    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
    // Compressed, so that the test broker takes it.
    try (Producer<byte[]> producer =
        broker
            .client()
            .newProducer()
            .topic(partitioned)
            .enableBatching(false)
            .compressionType(CompressionType.LZ4)
            .create()) {
      for (int i = 0; i < FAN_OUT; i++) {
        producer.send(new byte[900 << 10]);
      }
    }
    for (String one : all) {
      Await.until("it is pushed", LIMIT, () -> delivered(one) == 1);
    }

    Set<String> seen = new HashSet<>();
    Await.until(
        "all have arrived",
        LIMIT,
        () -> {
          ticker.addAndGet(PermitRotation.RESPONSE_TIME.toNanos() / 100);
          List<Delivery> next = receiveOnce(FAN_OUT);
          next.forEach(one -> assertThat(one.body().length).isEqualTo(900 << 10));
          next.forEach(one -> seen.add(one.messageId()));
          receiver.accept(next);
          return seen.size() == FAN_OUT;
        });

    assertThat(receiver.takeRequeued()).isBetween(1L, (long) FAN_OUT);
  }

  @Test
  void aPatternSkipsATopicThatCannotBeReadUntilItCan() throws Exception {
    String taken = topic + "-taken";
    broker.createQueue(taken);
    broker.send(topic, List.of("readable"));
    broker.send(taken, List.of("later"));

    try (Consumer<byte[]> other =
        broker.consumer(taken).subscriptionType(SubscriptionType.Exclusive).subscribe()) {
      open(
          Map.of(
              "pulsar.topics",
              "",
              "pulsar.topics.pattern",
              topic + ".*",
              "pulsar.consumer.patternAutoDiscoveryPeriod",
              "1"));
      assertThat(bodies(receive(1))).containsExactly("readable");
      assertThat(other.isConnected()).isTrue();
    }

    assertThat(bodies(receive(1))).containsExactly("later");
  }

  @Test
  void aConsumerOfAPartitionedTopicCountsOnce() throws Exception {
    String partitioned = topic + "-parts";
    broker.admin().createPartitioned(partitioned, 3);
    Map<String, String> settings =
        ConnectFixture.sourceSettings(broker, partitioned, "t", "name", "test");
    settings.put("pulsar.admin.url", broker.admin().url().toString());
    settings.put("pulsar.subscription.type", "Shared");
    PulsarSourceConfig config = new PulsarSourceConfig(ClientTimeouts.generous(settings));

    try (PulsarReceiver first = new PulsarReceiver(config, System::nanoTime);
        PulsarReceiver second = new PulsarReceiver(config, System::nanoTime);
        DepthCheck check = new PulsarSourceConnector().depthCheck(config)) {
      first.open();
      second.open();
      Await.until(
          "two consumers are counted",
          Duration.ofMinutes(1),
          () -> {
            first.receive(1, Long.MAX_VALUE, Duration.ofMillis(50));
            second.receive(1, Long.MAX_VALUE, Duration.ofMillis(50));
            check.run();
            return check.consumers().equals(Map.of(partitioned, 2));
          });
    }
  }

  @Test
  void aDepthCheckRemembersThatATopicIsPartitioned() throws Exception {
    String partitioned = topic + "-parts";
    broker.admin().createPartitioned(partitioned, 2);
    broker.send(topic, numbers(1, 3));
    try (TcpProxy proxy =
        TcpProxy.to(broker.admin().url().getHost(), broker.admin().url().getPort())) {
      Map<String, String> settings =
          ConnectFixture.sourceSettings(broker, topic + "," + partitioned, "t", "name", "test");
      settings.put("pulsar.admin.url", "http://127.0.0.1:" + proxy.port());

      try (DepthCheck check =
          new PulsarSourceConnector().depthCheck(new PulsarSourceConfig(settings))) {
        assertThat(check.run()).isEqualTo(Map.of(topic, 3L, partitioned, 0L));
        proxy.cutAt(partitioned + "/stats");
        assertThat(check.run()).isEqualTo(Map.of(topic, 3L, partitioned, 0L));
      }
    }
  }
}
