package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What arrives at a real broker, beyond the projection that the conformance suite looks at. */
@SystemTest
class ArtemisSenderTest extends SenderFixture {
  private static final String TRACE = "6f1c2a52-9f0e-4d27-8a51-000000000007";

  @Test
  void anEnvelopeIsPersistentTextAndOtherBytesAreBytesWithoutProjection() throws Exception {
    open(Map.of("message.format", "babelqueue"));
    byte[] bytes = {(byte) 0xC3, 0x28};

    deliver(
        probe(Envelopes.of(7)),
        SendProbe.of(OutboundMessage.to(queue, "hello ☕".getBytes(UTF_8), "t-0@1").build()),
        SendProbe.of(OutboundMessage.to(queue, bytes, "t-0@2").build()));

    List<Message> messages = broker.takeMessages(queue, 3, LIMIT);
    assertThat(messages.get(0).getJMSDeliveryMode()).isEqualTo(DeliveryMode.PERSISTENT);
    assertThat(messages.get(0).getJMSMessageID()).isNotBlank();
    assertThat(((TextMessage) messages.get(0)).getText()).isEqualTo(Envelopes.of(7));
    assertThat(((TextMessage) messages.get(1)).getText()).isEqualTo("hello ☕");
    assertThat(((BytesMessage) messages.get(2)).getBody(byte[].class)).isEqualTo(bytes);
    for (Message raw : messages.subList(1, 3)) {
      NativeMessage message = ArtemisTestBroker.message(raw);
      // As with any plain message the time of the send.
      assertThat(message.projection())
          .containsKey("creation_time")
          .doesNotContainKeys("jms_type", "subject", "correlation_id", "properties");
      assertThat(message.headers()).isEmpty();
    }
  }

  /** PRJ-2: never an empty string, and never the time of the send for the time of creation. */
  @Test
  void whatTheEnvelopeLacksIsLeftOut() throws Exception {
    open(Map.of());

    deliver(
        probe(
            "{\"job\":\"urn:x\",\"trace_id\":\"t\",\"data\":{},\"meta\":{\"lang\":\" \","
                + "\"schema_version\":1}}"));

    assertThat(take().projection())
        .doesNotContainKey("creation_time")
        .containsEntry(
            "properties",
            Map.of("bq_schema_version", "1", "bq_attempts", "0", "bq_app_id", "babelqueue"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ID:plain",
        "ID:AMQP_UUID:0b54b1f2-0000-4000-8000-000000000001",
        "ID:AMQP_ULONG:5",
        "ID:AMQP_BINARY:0A",
        "ID:AMQP_STRING:text",
        "ID:AMQP_NO_PREFIX:text",
        "ID:AMQP_UUID:none",
        "0b54b1f2-0000-4000-8000-000000000001"
      })
  void aTraceIdStaysTheTextThatItIs(String traceId) throws Exception {
    open(Map.of());

    deliver(probe(Envelopes.of(7).replace(TRACE, traceId)));

    assertThat(take().projection()).containsEntry("correlation_id", traceId);
  }

  /** JSON can name half of a character, and the broker ends the connection over one. */
  @Test
  void halfACharacterEndsNoConnection() throws Exception {
    open(Map.of());
    String odd = Envelopes.of(7).replace(TRACE, "\\ud8001111");

    deliver(probe(odd, new NativeHeader("odd", "a\ud800b")), probe(Envelopes.of(8)));

    NativeMessage message = take();
    assertThat(message.text()).isEqualTo(odd);
    assertThat(message.projection()).containsEntry("correlation_id", "?1111");
    assertThat(message.headers()).containsEntry("odd", "a?b");
    assertThat(takeBodies(1)).containsExactly(Envelopes.of(8));
  }

  @Test
  void headersGetLegalNamesAndWhatHasNoneIsLeftBehindAndCounted() throws Exception {
    open(Map.of("message.format", "babelqueue"));

    deliver(
        probe(
            Envelopes.of(7),
            new NativeHeader("_AMQ_DUPL_ID", "1"),
            new NativeHeader("1st", "1"),
            new NativeHeader("JMSReplyTo", "elsewhere"),
            new NativeHeader("a-b", "loses to a_b"),
            new NativeHeader("a_b", "own name"),
            new NativeHeader("between", "a word of selectors"),
            new NativeHeader("bq-replay-bypass", "1"),
            new NativeHeader("bq_attempts", "loses to the contract"),
            new NativeHeader("bytes", new byte[] {1}),
            new NativeHeader("naïve-ğ", "☕"),
            new NativeHeader("tenant.id", "no dots")));

    NativeMessage message = take();
    assertThat(message.headers())
        .isEqualTo(Map.of("a_b", "own name", "bq_replay_bypass", "1", "naïve_ğ", "☕"));
    assertThat((Map<?, ?>) message.projection().get("properties"))
        .extracting("bq_attempts")
        .isEqualTo("0");
    assertThat(sender.headers.getDropped()).isEqualTo(8);
  }

  /** A duplicate id in a header would make the broker confirm the message and drop it. */
  @Test
  void noHeaderMakesTheBrokerTakeAMessageForADuplicate() throws Exception {
    open(Map.of());
    NativeHeader id = new NativeHeader("_AMQ_DUPL_ID", "same");

    deliver(probe(Envelopes.of(1), id), probe(Envelopes.of(2), id));

    assertThat(takeBodies(2)).isEqualTo(Envelopes.range(1, 3));
  }

  @Test
  void manySendsArePipelinedInOrder() throws Exception {
    open(Map.of());
    List<SendProbe> probes = numbered(0, 3_000);

    deliver(probes.toArray(SendProbe[]::new));

    assertThat(takeBodies(3_000)).isEqualTo(Envelopes.range(0, 3_000));
  }

  /** The end of a batch must not wait for the next heartbeat, which comes after 30 seconds. */
  @Test
  void aBatchOfAnySizeIsWrittenToItsEnd() throws Exception {
    open(Map.of());
    for (int count = 1; count <= 40; count++) {
      List<SendProbe> probes =
          IntStream.range(0, count).mapToObj(n -> probe("x".repeat(10_000))).toList();

      sender.send(sends(probes));

      assertThat(probes.get(count - 1).outcome(Duration.ofSeconds(20)).kind())
          .as("the last of %d", count)
          .isEqualTo(Kind.SENT);
    }
  }

  /** A large message takes several frames, and none behind it may pass in between. */
  @Test
  void smallAndLargeMessagesOfOneBatchKeepTheirOrder() throws Exception {
    open(Map.of());
    List<String> bodies =
        IntStream.range(0, 150).mapToObj(n -> n + "x".repeat(n % 7 < 2 ? 300_000 : n)).toList();

    deliver(bodies.stream().map(this::probe).toArray(SendProbe[]::new));

    assertThat(takeBodies(bodies.size())).isEqualTo(bodies);
  }

  @Test
  void aDelayIsKeptByTheBrokerAndMirrored() throws Exception {
    open(Map.of());
    long before = System.currentTimeMillis();

    deliver(
        delayed(Duration.ofMinutes(10)), delayed(Duration.ofMillis(1_500)), probe(Envelopes.of(3)));

    List<NativeMessage> messages = broker.take(queue, 2, LIMIT);
    assertThat(messages.get(0).text()).isEqualTo(Envelopes.of(3));
    assertThat(messages.get(0).headers()).isEmpty();
    assertThat((Map<?, ?>) messages.get(1).projection().get("properties"))
        .extracting("bq_delay")
        .isEqualTo("1500");
    assertThat((Long) messages.get(1).headers().get("x-opt-delivery-time"))
        .isBetween(before + 1_500, System.currentTimeMillis());
    Await.until("only the one of ten minutes is left", LIMIT, () -> broker.unsettled(queue) == 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theTimeToLiveBeginsWhenTheDelayIsOver(boolean ofSink) throws Exception {
    open(ofSink ? Map.of("artemis.time.to.live.ms", "600000") : Map.of());
    MessageProperties own =
        MessageProperties.builder().set(MessageProperty.TTL_MS, ofSink ? 1L : 600_000L).build();

    deliver(
        SendProbe.of(
            SendProbe.envelope(queue, Envelopes.of(1).getBytes(UTF_8))
                .properties(own)
                .delay(Duration.ofMillis(50))
                .build()));

    Message due = broker.takeMessages(queue, 1, LIMIT).getFirst();
    assertThat(due.getJMSExpiration() - due.getJMSDeliveryTime()).isEqualTo(600_000);
  }

  @Test
  void aDelayThatAmqpCannotTellIsRejected() throws Exception {
    open(Map.of());
    SendProbe tooLong = delayed(Duration.ofSeconds(Long.MAX_VALUE));

    sender.send(List.of(tooLong, probe(Envelopes.of(1))));

    assertThat(tooLong.outcome(LIMIT))
        .extracting(Outcome::kind, Outcome::reason)
        .containsExactly(Kind.REJECTED, "delay");
    assertThat(takeBodies(1)).isEqualTo(Envelopes.range(1, 2));
  }

  @Test
  void theGroupComesFromATemplate() throws Exception {
    open(Map.of("artemis.group.id", "customer-${header.customer}"));

    deliver(
        SendProbe.of(
            SendProbe.envelope(queue, Envelopes.of(1).getBytes(UTF_8))
                .variables(Map.of("header.customer", "42")::get)
                .build()),
        probe(Envelopes.of(2)));

    assertThat(take().projection()).containsEntry("group_id", "customer-42");
    assertThat(take().projection()).doesNotContainKey("group_id");
  }

  private SendProbe delayed(Duration delay) {
    return SendProbe.of(
        SendProbe.envelope(queue, Envelopes.of(9).getBytes(UTF_8)).delay(delay).build());
  }
}
