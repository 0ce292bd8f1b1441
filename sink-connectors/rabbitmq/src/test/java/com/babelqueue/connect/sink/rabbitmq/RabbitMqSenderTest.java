package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.sink.OutboundMessage;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.impl.LongStringHelper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of every message, and what it looks like at the broker. */
class RabbitMqSenderTest extends SenderFixture {
  @Test
  void messagesArriveInOrderAndAreConfirmed() throws Exception {
    broker.createQueue(queue);
    open(Map.of());
    List<SendProbe> probes = probes(queue, 0, 1_000);

    sender.send(new ArrayList<>(probes.subList(0, 400)));
    sender.send(new ArrayList<>(probes.subList(400, 1_000)));

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    assertThat(bodies(queue, 1_000)).isEqualTo(Envelopes.range(0, 1_000));
    assertThat(broker.ready(queue)).isZero();
  }

  @Test
  void settingsGiveAMessageFurtherProperties() throws Exception {
    broker.createQueue(queue, Map.of("x-max-priority", 9));
    open(
        Map.of(
            "rabbitmq.property.expiration", "600000",
            "rabbitmq.property.reply.to", "answers",
            "rabbitmq.property.priority", "${header.urgency}"));
    List<SendProbe> probes = new ArrayList<>();
    for (String urgency : new String[] {"7", "300", "high", null}) {
      probes.add(
          SendProbe.of(
              SendProbe.envelope(queue, Envelopes.of(probes.size()).getBytes(UTF_8))
                  .variables(variable -> variable.equals("header.urgency") ? urgency : null)
                  .build()));
    }

    sender.send(new ArrayList<>(probes));

    assertThat(kinds(probes)).containsExactly(Kind.SENT, Kind.REJECTED, Kind.REJECTED, Kind.SENT);
    List<GetResponse> received = broker.receive(queue, 2, LIMIT);
    assertThat(received).extracting(one -> one.getProps().getPriority()).containsExactly(7, null);
    assertThat(received).extracting(one -> one.getProps().getExpiration()).containsOnly("600000");
    assertThat(received).extracting(one -> one.getProps().getReplyTo()).containsOnly("answers");
  }

  @Test
  void theNativeMessageIsExactlyTheContracts() throws Exception {
    broker.createQueue(queue);
    open(Map.of());
    byte[] bytes = {(byte) 0xC3, 0x28};
    byte[] body = Envelopes.of(7).replace("\"attempts\":0", "\"attempts\":2").getBytes(UTF_8);
    SendProbe probe =
        SendProbe.of(
            SendProbe.envelope(queue, body)
                .headers(
                    List.of(
                        new NativeHeader("CC", "elsewhere"),
                        new NativeHeader("binary", bytes),
                        new NativeHeader("traceparent", "00-1")))
                .build());

    send(probe);

    assertThat(outcome(probe).kind()).isEqualTo(Kind.SENT);
    GetResponse message = broker.receive(queue, 1, LIMIT).getFirst();
    assertThat(message.getBody()).isEqualTo(body);
    AMQP.BasicProperties properties = message.getProps();
    assertThat(properties.builder().headers(null).build())
        .isEqualTo(
            new AMQP.BasicProperties.Builder()
                .type("urn:babel:orders:created")
                .correlationId("6f1c2a52-9f0e-4d27-8a51-000000000007")
                .messageId(Envelopes.id(7))
                .appId("babelqueue")
                .contentType("application/json")
                .contentEncoding("utf-8")
                .deliveryMode(2)
                .build());
    Map<String, Object> headers = new HashMap<>(properties.getHeaders());
    assertThat((byte[]) headers.remove("binary")).isEqualTo(bytes);
    assertThat(headers)
        .isEqualTo(
            Map.of(
                "traceparent",
                LongStringHelper.asLongString("00-1"),
                "x-schema-version",
                1,
                "x-source-lang",
                LongStringHelper.asLongString("php"),
                "x-attempts",
                2));
    assertThat(message.getEnvelope().getExchange()).isEmpty();
    assertThat(message.getEnvelope().getRoutingKey()).isEqualTo(queue);
  }

  @Test
  void aReturnIsToldFromAMessageWithTheSameBodyByItsHeaders() throws Exception {
    broker.createQueue(queue);
    String exchange = queue + "-by-headers";
    channel.exchangeDeclare(exchange, "headers");
    channel.queueBind(queue, exchange, "", Map.of("routed", true));
    open(Map.of("rabbitmq.exchange", exchange));
    List<SendProbe> probes = new ArrayList<>();
    List<Kind> expected = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      boolean routed = i % 2 == 0;
      probes.add(
          SendProbe.of(
              OutboundMessage.to(exchange, new byte[0], i)
                  .raw(null)
                  .headers(List.of(new NativeHeader("routed", routed)))
                  .build()));
      expected.add(routed ? Kind.SENT : Kind.UNROUTABLE);
    }

    sender.send(new ArrayList<>(probes));

    assertThat(kinds(probes)).isEqualTo(expected);
  }

  @Test
  void aBinaryIdIsPublishedAsTheMessageId() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.queue", queue));
    MessageProperties id =
        MessageProperties.builder().set(MessageProperty.ID, new byte[] {'a', (byte) 200}).build();
    SendProbe probe =
        SendProbe.of(OutboundMessage.to(queue, new byte[0], 0).raw(null).properties(id).build());

    sender.send(List.of(probe));

    var received = broker.receive(queue, 1, Duration.ofSeconds(30)).getFirst().getProps();
    // Java's client decodes with replacement.
    assertThat(received.getMessageId()).isEqualTo("a\ufffd");
    assertThat(received.getHeaders()).isNull();
  }

  @Test
  void whatHasNoRouteIsRefusedAndItsNeighboursAreNot() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.queue", "${topic}"));
    // The same bodies go both ways, in any order: only what is returned tells them apart.
    Random random = new Random(20_261_130);
    List<SendProbe> routed = new ArrayList<>();
    List<SendProbe> lost = new ArrayList<>();
    List<SendProbe> all = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      boolean hasRoute = random.nextBoolean();
      SendProbe probe = probe(hasRoute ? queue : "nowhere-" + i % 3, random.nextInt(20));
      (hasRoute ? routed : lost).add(probe);
      all.add(probe);
    }

    sender.send(new ArrayList<>(all));

    assertThat(kinds(routed)).containsOnly(Kind.SENT);
    assertThat(kinds(lost)).containsOnly(Kind.UNROUTABLE);
    Outcome outcome = outcome(lost.getFirst());
    assertThat(outcome.reason()).isEqualTo("no_route");
    assertThat(outcome.detail()).contains("nowhere-");
    assertThat(bodies(queue, routed.size()))
        .isEqualTo(
            routed.stream().map(probe -> new String(probe.message().body(), UTF_8)).toList());
    assertThat(isIntact()).isTrue();
  }

  @Test
  void aFullQueueRefuses() throws Exception {
    broker.createQueue(queue, Map.of("x-max-length", 3, "x-overflow", "reject-publish"));
    open(Map.of());
    List<SendProbe> probes = probes(queue, 0, 10);

    sender.send(new ArrayList<>(probes));

    List<Kind> kinds = kinds(probes);
    // The queue may take a few more than its limit when they come at once.
    int taken = Collections.frequency(kinds, Kind.SENT);
    assertThat(taken).isBetween(3, 9);
    assertThat(kinds.subList(taken, 10)).containsOnly(Kind.REFUSED);
    assertThat(outcome(probes.get(9)).reason()).isEqualTo("nacked");
    assertThat(outcome(probes.get(9)).detail()).contains(queue);
    assertThat(bodies(queue, taken)).isEqualTo(Envelopes.range(0, taken));
  }

  @Test
  void anExchangeRoutesByTheKeyOfTheRecord() throws Exception {
    channel.queueDeclare(queue, true, false, false, null);
    channel.exchangeDeclare(queue, "direct", true);
    channel.queueBind(queue, queue, "north");
    channel.queueBind(queue, queue, "");
    channel.queueBind(queue, queue, "payments");
    open(
        Map.of(
            "rabbitmq.exchange",
            queue,
            "rabbitmq.routing.key",
            "${header.region}",
            "rabbitmq.routing.key.allowed",
            "north, so*"));
    SendProbe foreign = regional("payments", 4);
    send(foreign);
    assertThat(outcome(foreign).reason()).isEqualTo("destination_not_allowed");
    SendProbe north = regional("north", 1);
    SendProbe south = regional("south", 2);
    SendProbe nowhere = regional(null, 3);

    send(north, south, nowhere);

    assertThat(kinds(List.of(north, south, nowhere)))
        .containsExactly(Kind.SENT, Kind.UNROUTABLE, Kind.SENT);
    assertThat(outcome(south).detail()).contains(queue).contains("south");
    List<GetResponse> messages = broker.receive(queue, 2, LIMIT);
    assertThat(messages)
        .extracting(message -> message.getEnvelope().getRoutingKey())
        .containsExactly("north", "");
    assertThat(messages).extracting(m -> m.getEnvelope().getExchange()).containsOnly(queue);
  }

  private SendProbe regional(String region, int number) {
    return SendProbe.of(
        SendProbe.envelope(queue, Envelopes.of(number).getBytes(UTF_8))
            .variables(variable -> variable.equals("header.region") ? region : null)
            .build());
  }

  @Test
  void anExchangeThatOnlyARecordNamesIsLookedForAgain() throws Exception {
    broker.createQueue(queue);
    channel.exchangeDeclare(queue, "fanout", true);
    channel.queueBind(queue, queue, "");
    open(Map.of("rabbitmq.exchange", "${header.exchange}"));
    SendProbe missing = probe("no-such-exchange", 1);

    send(probe(0), missing, probe("", 2), probe(3));

    assertThat(outcome(missing).kind()).isEqualTo(Kind.UNROUTABLE);
    assertThat(outcome(missing).reason()).isEqualTo("no_exchange");
    assertThat(bodies(queue, 2)).containsExactly(Envelopes.of(0), Envelopes.of(3));
    assertThat(isIntact()).isTrue();
    // Once it is there, the next record finds it.
    channel.exchangeDeclare("no-such-exchange", "fanout", false, true, null);
    channel.queueBind(queue, "no-such-exchange", "");
    SendProbe again = probe("no-such-exchange", 4);
    send(again);
    assertThat(outcome(again).kind()).isEqualTo(Kind.SENT);
  }

  @Test
  void whatCanNeverBeTakenIsRejectedAndTheRestIsConfirmed() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.queue", "${topic}", "rabbitmq.max.message.bytes", "2000"));
    String large = Envelopes.of(1).replace("ğ", "x".repeat(2_000));
    String longUrn = Envelopes.of(1).replace("orders:created", "x".repeat(300));
    List<SendProbe> bad =
        List.of(
            SendProbe.of(queue, large.getBytes(UTF_8), List.of()),
            SendProbe.of(queue, longUrn.getBytes(UTF_8), List.of()),
            headed("h", "v".repeat(200_000)),
            headed("n".repeat(300), "v"),
            probe("q".repeat(256), 1),
            probe("", 1));
    List<SendProbe> all = new ArrayList<>();
    List<SendProbe> good = probes(queue, 0, bad.size());
    for (int i = 0; i < bad.size(); i++) {
      all.add(bad.get(i));
      all.add(good.get(i));
    }

    sender.send(new ArrayList<>(all));

    assertThat(kinds(bad)).containsOnly(Kind.REJECTED);
    List<String> reasons = new ArrayList<>();
    for (SendProbe probe : bad) {
      reasons.add(outcome(probe).reason());
    }
    assertThat(reasons)
        .containsExactly("too_large", "illegal", "too_large", "illegal", "illegal", "illegal");
    assertThat(kinds(good)).containsOnly(Kind.SENT);
    assertThat(bodies(queue, good.size())).isEqualTo(Envelopes.range(0, good.size()));
    assertThat(isIntact()).isTrue();
  }

  private SendProbe headed(String name, String value) {
    return SendProbe.of(
        queue, Envelopes.of(1).getBytes(UTF_8), List.of(new NativeHeader(name, value)));
  }

  @Test
  void aRawBodyIsSentWithoutProjection() throws Exception {
    broker.createQueue(queue);
    open(Map.of());
    SendProbe raw =
        SendProbe.of(OutboundMessage.to(queue, "hello".getBytes(UTF_8), "orders-0@0").build());

    send(raw);

    assertThat(outcome(raw).kind()).isEqualTo(Kind.SENT);
    GetResponse message = broker.receive(queue, 1, LIMIT).getFirst();
    assertThat(message.getBody()).isEqualTo("hello".getBytes(UTF_8));
    assertThat(message.getProps())
        .isEqualTo(
            new AMQP.BasicProperties.Builder()
                .contentType("application/json")
                .deliveryMode(2)
                .build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"passive", "active"})
  void deliversToTheExclusiveReplyQueueOfAnotherConnection(String declare) throws Exception {
    String replies = channel.queueDeclare().getQueue();
    open(
        Map.of(
            "rabbitmq.queue", "${property.reply.to}",
            "rabbitmq.queue.allowed", "amq.gen-*",
            "rabbitmq.queue.declare", declare));
    SendProbe reply = probe(replies, 1);
    SendProbe late = probe("amq.gen-of-a-client-that-left", 2);

    send(reply, late);

    assertThat(kinds(List.of(reply, late))).containsExactly(Kind.SENT, Kind.REJECTED);
    assertThat(outcome(late).reason()).isEqualTo("no_route");
    assertThat(channel.basicGet(replies, true).getBody())
        .asString(UTF_8)
        .isEqualTo(Envelopes.of(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue", "quorum", "exchange"})
  void refusesADelayedReplyWithoutAskingTheBroker(String delay) throws Exception {
    open(
        Map.of(
            "rabbitmq.queue", "${property.reply.to}",
            "rabbitmq.queue.allowed", "amq.gen-*",
            "rabbitmq.queue.declare", "none",
            "rabbitmq.delay.exchange", "amq.direct",
            "rabbitmq.delay", delay));
    SendProbe reply =
        SendProbe.of(
            SendProbe.envelope("amq.gen-of-a-client", Envelopes.of(1).getBytes(UTF_8))
                .delay(Duration.ofSeconds(1))
                .build());

    send(reply);

    assertThat(outcome(reply).kind()).isEqualTo(Kind.REJECTED);
    assertThat(outcome(reply).reason()).isEqualTo("delay");
    assertThat(outcome(reply).detail())
        .isEqualTo("a reply to a server-named queue cannot be delayed");
  }

  /** The runtime fails the task for it, instead of dead-lettering the whole topic. */
  @Test
  void aFixedServerNamedQueueThatIsDeletedIsUnroutableLikeAnyOther() throws Exception {
    String fixed = channel.queueDeclare("", true, false, false, Map.of()).getQueue();
    open(Map.of("rabbitmq.queue", fixed));
    channel.queueDelete(fixed);
    SendProbe probe = probe(fixed, 1);

    send(probe);

    assertThat(outcome(probe).kind()).isEqualTo(Kind.UNROUTABLE);
  }

  @Test
  void queuesThatRecordsNameAreDeclaredWhenAsked() throws Exception {
    open(Map.of("rabbitmq.queue", "${topic}", "rabbitmq.queue.declare", "active"));
    SendProbe first = probe(1);
    SendProbe reserved = probe("amq.mine", 2);
    SendProbe second = probe(3);

    send(first, reserved, second);

    assertThat(kinds(List.of(first, second))).containsOnly(Kind.SENT);
    assertThat(bodies(queue, 2)).containsExactly(Envelopes.of(1), Envelopes.of(3));
    assertThat(outcome(reserved).kind()).isEqualTo(Kind.REJECTED);
    assertThat(outcome(reserved).reason()).isEqualTo("illegal");
  }
}
