package com.babelqueue.connect.sink.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.SendRefusal;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.ServiceBusServer;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.RunningSink;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a sender makes of the answers of Service Bus, and of its silence. */
@SystemTest
class ServiceBusSenderFaultsTest extends SenderFixture {
  @ParameterizedTest
  @CsvSource({
    "amqp:link:message-size-exceeded, too_large",
    "com.microsoft:argument-error, invalid_message",
    "amqp:not-allowed, not_allowed"
  })
  void oneMessagesFaultIsNotItsBatchs(String condition, String reason) throws Exception {
    open(queue("orders"));
    emulator.refuseSends("orders", new SendRefusal(condition, Envelopes.id(2)));
    List<SendProbe> probes = numbered("orders", 0, 5);

    send(probes);

    assertThat(kinds(probes))
        .containsExactly(Kind.SENT, Kind.SENT, Kind.REJECTED, Kind.SENT, Kind.SENT);
    assertThat(probes.get(2).outcome(LIMIT).reason()).isEqualTo(reason);
    List<String> expected = new ArrayList<>(Envelopes.range(0, 5));
    expected.remove(2);
    assertThat(bodies(take("orders", 4))).isEqualTo(expected);
    assertThat(losses).isEmpty();
  }

  @Test
  void aMessageWithoutSessionIsRejectedWhereOneIsNeeded() throws Exception {
    open(sessionQueue("orders"), "servicebus.session.id", "${key}");
    SendProbe with = keyed("orders", "s", 1);
    SendProbe without = keyed("orders", null, 2);

    send(List.of(without, with));

    assertThat(without.outcome(LIMIT).reason()).isEqualTo("not_allowed");
    assertThat(without.outcome(LIMIT).detail()).contains("without a session id");
    assertThat(with.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
  }

  @Test
  void anOrdinaryMessageWithoutSessionNamesTheLineToAdd() throws Exception {
    open(sessionQueue("orders"));
    SendProbe probe =
        SendProbe.of(OutboundMessage.to("orders", new byte[1], "t-0@0").raw(null).build());

    send(List.of(probe));

    assertThat(probe.outcome(LIMIT).detail()).contains("servicebus.session.id=${key}");
  }

  /** Other records of a mixed topic bring their own session ids. */
  @Test
  void anEnvelopeWithoutSessionStopsNoOtherRecordUnderAuto() throws Exception {
    open(sessionQueue("orders"), "message.format", "auto");
    List<SendProbe> envelopes = numbered("orders", 0, 1);

    send(envelopes);

    assertThat(envelopes.getFirst().outcome(LIMIT).detail())
        .contains("servicebus.session.id=${key}");
  }

  /** All of them would be dead letters otherwise. */
  @Test
  void aQueueWithSessionsIsTheSettingsFaultWhereTheyGiveNone() throws Exception {
    open(sessionQueue("orders"), "message.format", "babelqueue");
    List<SendProbe> probes = numbered("orders", 0, 3);

    send(probes);

    BrokerException failure = loss();
    assertThat(failure.setting()).isEqualTo(ServiceBusSinkConfig.SESSION_ID.key());
    assertThat(failure).hasMessageContaining("servicebus.session.id=${key}");
    assertThat(probes).noneMatch(SendProbe::isDone);
  }

  @ParameterizedTest
  @CsvSource({
    "amqp:resource-limit-exceeded, queue_full",
    "com.microsoft:entity-disabled, entity_disabled"
  })
  void whatAQueueRefusesForNowIsNotOvertaken(String condition, String reason) throws Exception {
    open("${topic}");
    broker.createQueue("orders");
    broker.createQueue("others");
    emulator.refuseSends("orders", SendRefusal.ofAll(condition));
    List<SendProbe> first = numbered("orders", 0, 3);
    send(first);
    assertThat(kinds(first)).containsOnly(Kind.REFUSED);
    assertThat(first.getFirst().outcome(LIMIT).reason()).isEqualTo(reason);
    emulator.refuseSends("orders", null);

    // The engine made this call before it could know.
    SendProbe early = probe("orders", 3);
    SendProbe other = probe("others", 9);
    send(List.of(early, other));
    assertThat(early.outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    assertThat(other.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    List<SendProbe> again = new ArrayList<>();
    first.forEach(probe -> again.add(SendProbe.of(probe.message())));
    again.add(SendProbe.of(early.message()));
    send(again);

    assertThat(kinds(again)).containsOnly(Kind.SENT);
    assertThat(bodies(take("orders", 4))).isEqualTo(Envelopes.range(0, 4));
    assertThat(losses).isEmpty();
  }

  @Test
  void aServerErrorOfOneQueueCostsTheOthersNoConnection() throws Exception {
    Map<String, String> settings = broker.sink(RunningSink.TEMPLATE, broker.address());
    settings.put("servicebus.entity.allowed", "bad,good");
    settings.put("reconnect.backoff.max.ms", "1000");
    // The SDK repeats a send that meets this error until the timeout is nearly over.
    settings.put("send.timeout.ms", "10000");
    emulator.refuseSends(queue("bad"), SendRefusal.ofAll("amqp:internal-error"));
    queue("good");

    try (RunningSink sink =
        new RunningSink(new ServiceBusSinkTask(), ClientTimeouts.generous(settings))) {
      for (int i = 0; i < 5; i++) {
        sink.add("bad", "k", Envelopes.of(i));
        sink.add("good", "k", Envelopes.of(i));
        sink.runUntilSent(i + 1);
      }
      sink.runUntil("a failure", () -> sink.metrics().getRetried() > 0);
      emulator.refuseSends("bad", null);
      sink.runUntilSent(10);

      assertThat(sink.metrics().getConnectionsLost()).isZero();
    }
    assertThat(bodies(take("bad", 5))).isEqualTo(Envelopes.range(0, 5));
    assertThat(bodies(take("good", 5))).isEqualTo(Envelopes.range(0, 5));
  }

  /** What was refused may never come again, when its partition went to another task. */
  @Test
  void aHoldEndsByItself() throws Exception {
    open(queue("orders"));
    emulator.refuseSends("orders", SendRefusal.ofAll("amqp:resource-limit-exceeded"));
    assertThat(outcome(probe("orders", 0)).kind()).isEqualTo(Kind.REFUSED);
    emulator.refuseSends("orders", null);

    assertThat(outcome(probe("orders", 1)).kind()).isEqualTo(Kind.RETRY);
    assertThat(outcome(probe("orders", 2)).kind()).isEqualTo(Kind.SENT);
  }

  /** The SDK writes the second and the third without a word, and the broker ends the connection. */
  @ParameterizedTest
  @ValueSource(strings = {"\\ud83d", "\\ud8001111", "1\\udc00"})
  void halfACharacterHoldsUpNothing(String text) throws Exception {
    open(queue("orders"));
    String halfACharacter = Envelopes.of(1).replace("6f1c2a52-9f0e-4d27-8a51-000000000001", text);
    SendProbe bad = SendProbe.of("orders", halfACharacter.getBytes(UTF_8), List.of());

    send(List.of(probe("orders", 0), bad, probe("orders", 2)));

    assertThat(bad.outcome(LIMIT).reason()).isEqualTo("invalid_message");
    assertThat(bodies(take("orders", 2))).containsExactly(Envelopes.of(0), Envelopes.of(2));
    assertThat(losses).isEmpty();
  }

  @Test
  void aTypeThatAmqpLacksIsRejected() throws Exception {
    open(queue("orders"));

    assertThat(outcome(probe("orders", 1, new NativeHeader("h", new Object()))).reason())
        .isEqualTo("invalid_message");
    assertThat(losses).isEmpty();
  }

  /** Service Bus calls it an internal error, each time that they come together. */
  @Test
  void tinyMessagesComeInBatchesThatServiceBusTakes() throws Exception {
    open(queue("orders"));
    OutboundMessage tiny = OutboundMessage.to("orders", new byte[] {'1'}, "orders-0@0").build();
    List<SendProbe> probes = Stream.generate(() -> SendProbe.of(tiny)).limit(5_000).toList();

    send(probes);

    assertThat(probes.getFirst().outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    assertThat(kinds(probes)).containsOnly(Kind.SENT);
  }

  @Test
  void throttlingIsNoLostConnection() throws Exception {
    open(queue("orders"));
    emulator.refuseSends("orders", SendRefusal.ofAll("com.microsoft:server-busy"));
    SendProbe probe = probe("orders", 1);

    send(List.of(probe));

    assertThat(outcome(probe).kind()).isEqualTo(Kind.RETRY);
    assertThat(losses).isEmpty();
  }

  @Test
  void aMissingQueueFailsTheOpenWhereItIsFixed() {
    assertThatThrownBy(() -> open("nowhere"))
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> assertThat(e.setting()).isEqualTo(ServiceBusSinkConfig.ENTITY.key()));
  }

  @Test
  void aMissingQueueIsTheRecordsFaultWhereItIsNot() throws Exception {
    open("${topic}");
    broker.createQueue("orders");
    List<SendProbe> probes = new ArrayList<>(numbered("nowhere", 0, 3));
    probes.addAll(numbered("orders", 0, 3));

    send(probes);

    assertThat(kinds(probes.subList(0, 3))).containsOnly(Kind.REJECTED);
    assertThat(probes.getFirst().outcome(LIMIT).reason()).isEqualTo("destination");
    assertThat(kinds(probes.subList(3, 6))).containsOnly(Kind.SENT);
    assertThat(outcome(probe("nowhere", 4)).reason()).isEqualTo("destination");
    assertThat(losses).isEmpty();
  }

  @Test
  void aRefusedKeyNamesTheConnectionString() {
    assertThatThrownBy(() ->
            open(
                queue("orders"),
                "servicebus.connection.string",
                ServiceBusServer.connectionString(broker.address(), "stranger", "any")))
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> assertThat(e.setting()).isEqualTo("servicebus.connection.string"));
  }

  @Test
  void nothingIsLostOrOvertakenWhenTheConnectionDrops() throws Exception {
    broker.createQueue("orders");
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", emulator.address().getPort())) {
      String through = emulator.connectionString(new InetSocketAddress("localhost", proxy.port()));
      open("orders", "servicebus.connection.string", through, "servicebus.batch.bytes", "16384");
      List<SendProbe> probes = numbered("orders", 0, 500);
      proxy.cutAfterBytes(60_000);
      send(probes);
      Await.until(
          "an outcome for all, or the loss of the connection",
          LIMIT,
          () -> !losses.isEmpty() || probes.stream().allMatch(SendProbe::isDone));
      if (!losses.isEmpty()) {
        sender.close();
        List<SendProbe> again =
            probes.stream()
                .filter(probe -> !probe.isDone())
                .map(probe -> SendProbe.of(probe.message()))
                .toList();
        open("orders", "servicebus.connection.string", through);
        send(again);
        assertThat(kinds(again)).containsOnly(Kind.SENT);
      }
      assertThat(proxy.connections()).isGreaterThan(1);
    }

    List<String> all = bodies(take("orders", Math.toIntExact(emulator.ready("orders"))));
    Set<String> firsts = new LinkedHashSet<>(all);
    assertThat(new ArrayList<>(firsts)).isEqualTo(Envelopes.range(0, 500));
    assertThat(all.size()).as("with duplicates").isLessThan(1_000);
  }

  @Test
  void withEffectivelyOnceABodyWithoutAnIdIsKnownByItsRecord() throws Exception {
    broker.createQueue("raw", EntityOptions.standard().withDuplicateDetection());
    open("raw", "delivery.guarantee", "effectively-once");

    for (String record : List.of("t-0@1", "t-0@2", "t-0@1")) {
      deliver(SendProbe.of(OutboundMessage.to("raw", new byte[] {1}, record).build()));
    }

    assertThat(broker.ready("raw")).isEqualTo(2);
  }

  @Test
  void deliversAReplayOnceAndDropsARepeat() throws Exception {
    broker.createQueue("replay", EntityOptions.standard().withDuplicateDetection());
    open("replay");

    for (boolean replay : List.of(false, true, true, false)) {
      OutboundMessage.Builder message =
          SendProbe.envelope("replay", Envelopes.of(1).getBytes(UTF_8));
      if (replay) {
        message.variables(Map.of("header.bq-replay-bypass", "1")::get);
      }
      deliver(SendProbe.of(message.build()));
    }

    assertThat(broker.ready("replay")).isEqualTo(2);
  }

  @Test
  void aPartitionDoesNotWaitForTheAnswerToAnother() throws Exception {
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", emulator.address().getPort())) {
      String through = emulator.connectionString(new InetSocketAddress("localhost", proxy.port()));
      open(queue("orders"), "servicebus.connection.string", through);
      deliver(probe("orders", 0));
      proxy.delayAnswers(LIMIT);

      send(List.of(probe("orders", 1).at("first", 0), probe("orders", 2).at("second", 0)));
      Await.until("both have arrived", LIMIT, () -> emulator.ready("orders") == 3);
      send(List.of(probe("orders", 3).at("first", 1), probe("orders", 4).at("third", 0)));
      Await.until("another has arrived", LIMIT, () -> emulator.ready("orders") == 4);

      assertThat(bodies(take("orders", 4)))
          .contains(Envelopes.of(4))
          .doesNotContain(Envelopes.of(3));
    }
  }

  @Test
  void aPartitionedQueueWithDuplicateDetectionGetsMessagesOneByOne() throws Exception {
    broker.createQueue(
        "orders", EntityOptions.standard().withDuplicateDetection().withPartitions());
    open("orders");
    List<SendProbe> probes = new ArrayList<>(numbered("orders", 0, 5));
    probes.add(SendProbe.of(OutboundMessage.to("orders", new byte[] {'x'}, "here").build()));

    send(probes);

    Await.until(
        "the sender is done",
        LIMIT,
        () -> !losses.isEmpty() || probes.stream().allMatch(SendProbe::isDone));
    assertThat(losses).isEmpty();
    List<ServiceBusReceivedMessage> arrived = take("orders", 6);
    assertThat(bodies(arrived)).containsAll(Envelopes.range(0, 5)).contains("x");
    assertThat(arrived)
        .as("an id decides the partition")
        .allMatch(one -> one.getMessageId() != null);

    int refused = emulator.refusals("orders");
    deliver(numbered("orders", 5, 50).toArray(SendProbe[]::new));
    assertThat(emulator.refusals("orders")).as("it is remembered").isEqualTo(refused);
  }

  /** Without the permission to receive, no probe tells. */
  @Test
  void aQueueWithSessionsIsRecognizedByASenderThatMayOnlySend() throws Exception {
    open(
        sessionQueue("orders"),
        "message.format",
        "babelqueue",
        "servicebus.connection.string",
        ServiceBusServer.connectionString(
            broker.address(), ServiceBusEmulator.KEY_NAME + "-Send", "any"));

    send(numbered("orders", 0, 3));

    BrokerException failure = loss();
    assertThat(failure.setting()).isEqualTo(ServiceBusSinkConfig.SESSION_ID.key());
    assertThat(failure).hasMessageContaining("servicebus.session.id=${key}");
  }

  @Test
  void aQueueWithSessionsIsRecognizedWhateverTheWording() throws Exception {
    open(sessionQueue("orders"), "message.format", "babelqueue");
    emulator.refuseSends("orders", SendRefusal.ofAll("amqp:not-allowed"));

    send(numbered("orders", 0, 3));

    BrokerException failure = loss();
    assertThat(failure.setting()).isEqualTo(ServiceBusSinkConfig.SESSION_ID.key());
    assertThat(failure).hasMessageContaining("servicebus.session.id=${key}");
  }

  /** The first batch still waits for its link when the pause comes. */
  @Test
  void aPauseReturnsWhatWaitsAndItFollowsInOrder() throws Exception {
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", emulator.address().getPort())) {
      broker.createQueue("orders");
      open(
          "${topic}",
          "servicebus.connection.string",
          emulator.connectionString(new InetSocketAddress("localhost", proxy.port())));
      proxy.stall();
      List<SendProbe> probes = numbered("orders", 0, 5);
      send(probes);

      sender.returnUnsent();
      proxy.unstall();

      assertThat(kinds(probes)).containsOnly(Kind.RETRY);
      deliver(probes.stream().map(old -> SendProbe.of(old.message())).toArray(SendProbe[]::new));
      assertThat(bodies(take("orders", 5))).isEqualTo(Envelopes.range(0, 5));
      assertThat(emulator.depth("orders")).isZero();
    }
  }

  /** A partitioned entity needs more than 15 s to move a message to another partition. */
  @Test
  void aSendMayTakeLongerThanOtherOperations() throws Exception {
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", emulator.address().getPort())) {
      broker.createQueue("orders");
      open(
          "${topic}",
          "servicebus.connection.string",
          emulator.connectionString(new InetSocketAddress("localhost", proxy.port())),
          "servicebus.operation.timeout.ms",
          "1000");
      deliver(probe("orders", 0));
      proxy.delayAnswers(Duration.ofMillis(1_500));

      deliver(probe("orders", 1));

      assertThat(emulator.depth("orders")).isEqualTo(2);
    }
  }

  @Test
  void aSenderGoesOnAfterItsIdleLinkWasDetached() throws Exception {
    open(queue("orders"));
    deliver(probe("orders", 0));
    clock.advance(Duration.ofMinutes(11));
    Await.until("the link is detached", LIMIT, () -> emulator.detached() > 0);

    deliver(probe("orders", 1));

    assertThat(emulator.depth("orders")).isEqualTo(2);
    assertThat(emulator.connectionsOpened()).isEqualTo(1);
  }

  /** The SDK's own estimate of their size is too low for its buffer. */
  @Test
  void longFieldsAndChineseHeadersArrive() throws Exception {
    open(queue("orders"), "servicebus.to", "t".repeat(2_000));
    String text = "订".repeat(2_000);

    deliver(probe("orders", 0, new NativeHeader("h", text)), probe("orders", 1));

    assertThat(take("orders", 2).getFirst().getApplicationProperties()).containsEntry("h", text);
  }

  @Test
  void aRawBodyKeepsItsContentTypeAndEncoding() throws Exception {
    open(queue("orders"));
    Map<String, String> headers =
        Map.of(
            "header.servicebus.content.type",
            "text/xml",
            "header.servicebus.content.encoding",
            "gzip");

    deliver(
        SendProbe.of(
            OutboundMessage.to("orders", new byte[] {'x'}, "here")
                .variables(headers::get)
                .build()));

    ServiceBusReceivedMessage message = takeOne("orders");
    assertThat(message.getContentType()).isEqualTo("text/xml");
    assertThat(message.getRawAmqpMessage().getProperties().getContentEncoding()).isEqualTo("gzip");
  }
}
