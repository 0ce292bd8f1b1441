package com.babelqueue.connect.sink.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.message.DigestedId;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.sink.OutboundMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a sender makes of messages, as a plain receiver sees it. */
@SystemTest
class ServiceBusSenderTest extends SenderFixture {
  @Test
  void everyFieldOfTheBindingArrivesInItsType() throws Exception {
    open(queue("orders"));

    deliver(probe("orders", 7));

    ServiceBusReceivedMessage message = takeOne("orders");
    assertThat(message.getBody().toString()).isEqualTo(Envelopes.of(7));
    assertThat(message.getSubject()).isEqualTo("urn:babel:orders:created");
    assertThat(message.getCorrelationId()).isEqualTo("6f1c2a52-9f0e-4d27-8a51-000000000007");
    assertThat(message.getMessageId()).isEqualTo(Envelopes.id(7));
    assertThat(message.getContentType()).isEqualTo("application/json");
    assertThat(message.getSessionId()).isNull();
    assertThat(message.getPartitionKey()).isNull();
    assertThat(message.getTimeToLive()).isEqualTo(Duration.ZERO);
    assertThat(message.getApplicationProperties())
        .isEqualTo(
            Map.<String, Object>of(
                "bq-schema-version",
                1,
                "bq-source-lang",
                "php",
                "bq-created-at",
                Envelopes.createdAt()));
  }

  @Test
  void headersTravelAsTextOrBase64AndTheContractWins() throws Exception {
    open(queue("orders"));
    byte[] bytes = {(byte) 0xff, 0, 1};

    deliver(
        probe(
            "orders",
            1,
            new NativeHeader("bq-created-at", "7"),
            new NativeHeader("bq-delay", "7"),
            new NativeHeader("bytes", bytes),
            new NativeHeader("note", "ğ ☕ 1"),
            new NativeHeader("traceparent", "00-1-2-01")));

    Map<String, Object> properties = takeOne("orders").getApplicationProperties();
    assertThat(properties)
        .containsEntry("bytes", "/wAB")
        .containsEntry("mq_types", "{\"bytes\":\"base64\"}")
        .containsEntry("note", "ğ ☕ 1")
        .containsEntry("traceparent", "00-1-2-01")
        .containsEntry("bq-created-at", Envelopes.createdAt())
        .doesNotContainKeys("bq-delay", "bq-attempts")
        .hasSize(7);
  }

  @Test
  void whatIsBlankIsLeftOut() throws Exception {
    open(queue("orders"));
    String body =
        "{\"job\":\"urn:x\",\"trace_id\":\" \",\"data\":{},\"meta\":{\"id\":\"\","
            + "\"lang\":\" \",\"schema_version\":1}}";

    deliver(SendProbe.of("orders", body.getBytes(UTF_8), List.of()));

    ServiceBusReceivedMessage message = takeOne("orders");
    assertThat(message.getCorrelationId()).isNull();
    assertThat(message.getMessageId()).isNull();
    assertThat(message.getApplicationProperties()).isEqualTo(Map.of("bq-schema-version", 1));
  }

  @Test
  void aRawBodyHasItsContentTypeOnly() throws Exception {
    open(queue("orders"));

    deliver(SendProbe.of(OutboundMessage.to("orders", new byte[] {1, 2}, "t-0@0").build()));

    ServiceBusReceivedMessage message = takeOne("orders");
    assertThat(message.getBody().toBytes()).containsExactly(1, 2);
    assertThat(message.getContentType()).isEqualTo("application/json");
    assertThat(message.getSubject()).isNull();
    assertThat(message.getApplicationProperties()).isEmpty();
  }

  @Test
  void batchesAreAsLargeAsTheQueueTakesAndKeepTheOrder() throws Exception {
    broker.createQueue("orders", EntityOptions.standard().withMaxMessageBytes(64 * 1024));
    open("orders");
    List<SendProbe> probes = numbered("orders", 0, 1_000);

    send(probes);

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    assertThat(emulator.transfers("orders")).isBetween(7, 50);
    assertThat(bodies(take("orders", 1_000))).isEqualTo(Envelopes.range(0, 1_000));
  }

  @Test
  void aBatchIsNoLargerThanTheSettingAllows() throws Exception {
    open(queue("orders"), "servicebus.batch.bytes", "4096");
    List<SendProbe> probes = numbered("orders", 0, 100);

    send(probes);

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    assertThat(emulator.transfers("orders")).isGreaterThan(15);
    assertThat(bodies(take("orders", 100))).isEqualTo(Envelopes.range(0, 100));
  }

  @Test
  void whatIsTooLargeHoldsUpNothing() throws Exception {
    broker.createQueue("orders", EntityOptions.standard().withMaxMessageBytes(64 * 1024));
    open("orders");
    byte[] fits = Envelopes.of(8).replace("ğ ☕", "x".repeat(60 * 1024)).getBytes(UTF_8);
    byte[] large = Envelopes.of(9).replace("ğ ☕", "x".repeat(64 * 1024)).getBytes(UTF_8);
    List<SendProbe> probes = new ArrayList<>(numbered("orders", 0, 2));
    probes.add(SendProbe.of("orders", large, List.of()));
    probes.add(SendProbe.of("orders", fits, List.of()));
    probes.addAll(numbered("orders", 2, 4));

    send(probes);

    assertThat(kinds(probes))
        .containsExactly(Kind.SENT, Kind.SENT, Kind.REJECTED, Kind.SENT, Kind.SENT, Kind.SENT);
    assertThat(probes.get(2).outcome(LIMIT).reason()).isEqualTo("too_large");
    assertThat(bodies(take("orders", 5)))
        .containsExactly(
            Envelopes.of(0),
            Envelopes.of(1),
            new String(fits, UTF_8),
            Envelopes.of(2),
            Envelopes.of(3));
  }

  @Test
  void aDelayIsASchedule() throws Exception {
    open(queue("orders"));
    SendProbe delayed = SendProbe.of(message("orders", 1).delay(Duration.ofMinutes(10)).build());
    SendProbe plain = SendProbe.of(message("orders", 2).delay(Duration.ZERO).build());

    deliver(delayed, plain);

    ServiceBusReceivedMessage first = takeOne("orders");
    assertThat(first.getBody().toString()).isEqualTo(Envelopes.of(2));
    assertThat(first.getScheduledEnqueueTime()).isNull();
    assertThat(first.getApplicationProperties()).doesNotContainKey("bq-delay");
    clock.advance(Duration.ofMinutes(10).minusMillis(1));
    assertThat(emulator.setAside("orders")).isEqualTo(1);
    clock.advance(Duration.ofMillis(2));
    ServiceBusReceivedMessage second = takeOne("orders");
    assertThat(second.getBody().toString()).isEqualTo(Envelopes.of(1));
    assertThat(second.getScheduledEnqueueTime().toInstant())
        .isEqualTo(clock.instant().minusMillis(1));
    assertThat(second.getApplicationProperties()).containsEntry("bq-delay", 600_000L);
  }

  @Test
  void aDelayBeyondAllTimesIsRejected() throws Exception {
    open(queue("orders"));

    assertThat(
            outcome(
                SendProbe.of(
                    message("orders", 1)
                        .delay(Duration.ofMillis(999_999_999_999_999_999L))
                        .build())))
        .extracting(Outcome::kind, Outcome::reason)
        .containsExactly(Kind.REJECTED, "delay");
  }

  @Test
  void everySessionKeepsItsOrder() throws Exception {
    open(
        sessionQueue("orders"),
        "servicebus.session.id",
        "${key}",
        "servicebus.partition.key",
        "${key}");
    List<SendProbe> probes = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      probes.add(keyed("orders", "s" + i % 3, i));
    }

    for (int from = 0; from < 300; from += 20) {
      send(probes.subList(from, from + 20));
    }

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    List<ServiceBusReceivedMessage> taken = take("orders", 300);
    for (int session = 0; session < 3; session++) {
      String id = "s" + session;
      List<String> expected = new ArrayList<>();
      for (int i = session; i < 300; i += 3) {
        expected.add(Envelopes.of(i));
      }
      assertThat(bodies(taken.stream().filter(m -> id.equals(m.getSessionId())).toList()))
          .isEqualTo(expected);
    }
  }

  @Test
  void digestsAnIdThatIsTooLong() throws Exception {
    open(queue("orders"), "servicebus.session.id", "${key}");
    String longId = "i".repeat(129);
    byte[] body = Envelopes.of(1).replace(Envelopes.id(1), longId).getBytes(UTF_8);

    deliver(
        SendProbe.of(
            SendProbe.envelope("orders", body).variables(Map.of("key", longId)::get).build()));

    ServiceBusReceivedMessage taken = takeOne("orders");
    assertThat(taken.getBody().toBytes()).isEqualTo(body);
    assertThat(List.of(taken.getMessageId(), taken.getSessionId()))
        .containsOnly(DigestedId.of(longId));
  }

  /** As properties they would make a dead letter of a live message in the eyes of its reader. */
  @Test
  void whatServiceBusNotesOnDeadLettersStaysBehind() throws Exception {
    open(queue("orders"));

    deliver(
        probe(
            "orders",
            1,
            new NativeHeader("DeadLetterErrorDescription", "no"),
            new NativeHeader("DeadLetterReason", "poison"),
            new NativeHeader("tenant", "7")));

    assertThat(takeOne("orders").getApplicationProperties())
        .containsEntry("tenant", "7")
        .doesNotContainKeys("DeadLetterReason", "DeadLetterErrorDescription");
  }

  @Test
  void aPartitionKeyArrivesAndMayBeAbsent() throws Exception {
    open(queue("orders"), "servicebus.partition.key", "${key}");

    deliver(keyed("orders", "k", 1));
    deliver(keyed("orders", null, 2));

    assertThat(take("orders", 2))
        .extracting(ServiceBusReceivedMessage::getPartitionKey)
        .containsExactly("k", null);
  }

  @Test
  void aTopicIsWrittenLikeAQueue() throws Exception {
    emulator.createTopic("events");
    String path = emulator.createSubscription("events", "all", EntityOptions.standard());
    open("events");

    deliver(numbered("events", 0, 3).toArray(SendProbe[]::new));

    assertThat(bodies(take(path, 3))).isEqualTo(Envelopes.range(0, 3));
  }

  @Test
  void whatServiceBusNeverTakesNamesItsField() throws Exception {
    open(
        "${key}",
        "servicebus.session.id",
        "${header.s}",
        "servicebus.partition.key",
        "${header.s}");
    broker.createQueue("orders");
    SendProbe header = probe("orders", 1, new NativeHeader("h", "x".repeat(33 * 1024)));
    SendProbe headers =
        probe(
            "orders",
            1,
            new NativeHeader("h1", "x".repeat(30 * 1024)),
            new NativeHeader("h2", "x".repeat(30 * 1024)),
            new NativeHeader("h3", "x".repeat(5 * 1024)));
    SendProbe name = probe("/orders/", 1);

    assertThat(outcome(header).reason()).isEqualTo("headers_too_large");
    assertThat(outcome(header).detail()).contains("property h ");
    assertThat(outcome(headers).reason()).isEqualTo("headers_too_large");
    assertThat(outcome(name).reason()).isEqualTo("destination");
    deliver(
        probe(
            "orders",
            1,
            new NativeHeader("h1", "x".repeat(31 * 1024)),
            new NativeHeader("h2", "x".repeat(31 * 1024))));
  }

  @Test
  void aRecordSaysHowLongItsMessageLives() throws Exception {
    open(queue("mortal"), "servicebus.time.to.live.ms", "${key}");

    assertThat(outcome(keyed("mortal", "-1", 1)).reason()).isEqualTo("time_to_live");
    deliver(keyed("mortal", "5000", 2), keyed("mortal", "4294967295", 3));

    assertThat(take("mortal", 2))
        .extracting(message -> message.getTimeToLive().toMillis())
        .containsExactly(5_000L, 4_294_967_295L);
  }
}
