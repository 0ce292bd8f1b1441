package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.artemis.ArtemisProperties;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.sink.OutboundMessage;
import jakarta.jms.BytesMessage;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.qpid.proton.amqp.Decimal64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/** Ordinary messages as JMS and Core consumers see them. */
@SystemTest
class OrdinarySendTest extends SenderFixture {
  private static final Map<String, String> RAW = Map.of("message.format", "raw");

  static SendProbe raw(
      String queue, byte[] body, MessageProperties.Builder properties, NativeHeader... headers) {
    MessageHead head =
        ArtemisProperties.FIELDS.write(new MessageHead(properties.build(), List.of(headers)));
    return SendProbe.of(
        OutboundMessage.to(queue, body, "orders-0@0")
            .raw(null)
            .variables(variable ->
                variable.equals("header.mq_body_kind")
                    ? head.properties().text(MessageProperty.BODY_KIND)
                    : null)
            .properties(head.properties())
            .headers(head.headers())
            .build());
  }

  private static MessageProperties.Builder with(MessageProperty property, Object value) {
    return MessageProperties.builder().set(property, value);
  }

  private SendProbe value(BodyKind kind, Object value) {
    return raw(
        queue,
        NativeText.of(value).getBytes(UTF_8),
        MessageProperties.builder().bodyValue(kind, value));
  }

  private SendProbe ofKind(BodyKind kind, String hex) {
    return raw(queue, HexFormat.of().parseHex(hex), with(MessageProperty.BODY_KIND, kind));
  }

  private List<Message> received(int count) throws Exception {
    return broker.takeMessages(queue, count, LIMIT);
  }

  @Test
  void eachKindOfBodyIsItsJmsMessage() throws Exception {
    open(Map.of("message.format", "raw", "message.body.kind", "${header.mq_body_kind}"));
    deliver(
        value(BodyKind.MAP, Map.of("count", (short) 7)),
        value(BodyKind.SEQUENCE, List.of(5L)),
        ofKind(BodyKind.BYTES, "61"),
        ofKind(BodyKind.NULL, ""),
        raw(
            queue,
            HexFormat.of().parseHex("aced000574000161"),
            with(MessageProperty.BODY_KIND, BodyKind.OBJECT)
                .set(MessageProperty.CONTENT_TYPE, "application/x-java-serialized-object")),
        ofKind(BodyKind.AMQP, "005377c10502a1016141"));

    List<Message> received = received(6);
    assertThat(((MapMessage) received.get(0)).getObject("count")).isEqualTo((short) 7);
    assertThat(((StreamMessage) received.get(1)).readObject()).isEqualTo(5L);
    assertThat(received.get(2).getBody(byte[].class)).containsExactly('a');
    assertThat(received.get(3)).isNotInstanceOfAny(TextMessage.class, BytesMessage.class);
    assertThat(((ObjectMessage) received.get(4)).getObject()).isEqualTo("a");
    assertThat(((MapMessage) received.get(5)).getObject("a")).isEqualTo(true);
  }

  /** Application properties, a truncated value, and nothing. */
  @ParameterizedTest
  @CsvSource({"005377a10161005374c10502a1016141", "005377a10561", "00"})
  void bytesThatOnlyClaimToBeSectionsStayBytes(String hex) throws Exception {
    open(RAW);
    deliver(ofKind(BodyKind.AMQP, hex));

    assertThat(received(1).getFirst().getBody(byte[].class))
        .isEqualTo(HexFormat.of().parseHex(hex));
  }

  @ParameterizedTest
  @CsvSource({
    ",,true",
    "application/json,UTF-8,true",
    "application/atom+xml; charset=utf-8,,true",
    "application/x-protobuf,,false",
    "text/plain; charset=iso-8859-1,,false",
    "text/plain,gzip,false"
  })
  void aBodyOfNoKindIsTextUnlessItsPropertiesSayOtherwise(
      String type, String encoding, boolean text) throws Exception {
    open(RAW);
    deliver(
        raw(
            queue,
            new byte[] {'a'},
            with(MessageProperty.CONTENT_TYPE, type)
                .set(MessageProperty.CONTENT_ENCODING, encoding)));

    assertThat(received(1).getFirst()).isInstanceOf(text ? TextMessage.class : BytesMessage.class);
  }

  @ParameterizedTest
  @CsvSource({
    "application/xml,,application/xml",
    "application/xml,application/json,application/json",
    "image/png,application/octet-stream,image/png",
    ",application/json,"
  })
  void theContentTypeOfAStompProducerFollowsANewOne(String ofProducer, String type, String sent)
      throws Exception {
    open(RAW);
    NativeHeader[] headers =
        Stream.ofNullable(ofProducer)
            .map(value -> new NativeHeader("_AMQ_CONTENT_TYPE", value))
            .toArray(NativeHeader[]::new);
    deliver(raw(queue, new byte[] {'a'}, with(MessageProperty.CONTENT_TYPE, type), headers));

    assertThat(received(1).getFirst().getStringProperty("_AMQ_CONTENT_TYPE")).isEqualTo(sent);
  }

  @Test
  void messagesWithTheSameIdOrNoneAreEachConfirmed() throws Exception {
    open(RAW);
    deliver(
        Stream.of("ID:7", "ID:7", null, null)
            .map(id -> raw(queue, new byte[0], with(MessageProperty.ID, id)))
            .toArray(SendProbe[]::new));

    assertThat(received(4))
        .map(Message::getJMSMessageID)
        .containsExactly("ID:7", "ID:7", null, null);
  }

  @Test
  void aReplyMayGoToATopic() throws Exception {
    open(RAW);
    deliver(raw(queue, new byte[0], with(MessageProperty.REPLY_TO, "topic://replies")));

    Message received = received(1).getFirst();
    assertThat(((Topic) received.getJMSReplyTo()).getTopicName()).isEqualTo("replies");
    assertThat(
            ArtemisProperties.read(received, Clock.systemUTC())
                .build()
                .text(MessageProperty.REPLY_TO))
        .isEqualTo("topic://replies");
  }

  @Test
  void theSinksOwnSettingsWinAndTheLongestTimeToLiveIsNotOver() throws Exception {
    open(
        Map.of(
            "message.format",
            "raw",
            "artemis.priority",
            "4",
            "artemis.time.to.live.ms",
            "" + Long.MAX_VALUE));
    deliver(
        raw(queue, new byte[0], with(MessageProperty.PRIORITY, 9).set(MessageProperty.TTL_MS, 1L)));

    Message received = received(1).getFirst();
    assertThat(received.getJMSPriority()).isEqualTo(4);
    assertThat(received.getJMSExpiration()).isGreaterThan(System.currentTimeMillis());
  }

  @Test
  void namesThatTheBrokerActsOnAreCountedAndNotSent() throws Exception {
    open(RAW);
    deliver(
        raw(
            queue,
            new byte[0],
            MessageProperties.builder(),
            new NativeHeader("_AMQ_DUPL_ID", "1"),
            new NativeHeader("x-y", "1")));

    assertThat(take().headers()).containsOnlyKeys("x-y");
    assertThat(sender.headers.getDropped()).isEqualTo(1);
  }

  /**
   * Artemis converts a message for such a consumer, and does not deliver one that it cannot
   * convert.
   */
  @ParameterizedTest
  @NullSource
  @EnumSource(names = {"TEXT", "BYTES"})
  void aCoreConsumerGetsHeadersOfEveryType(BodyKind kind) throws Exception {
    open(RAW);
    deliver(raw(queue, new byte[] {'a'}, with(MessageProperty.BODY_KIND, kind), ofEveryType()));

    assertThat(broker.takeWithCore(queue, LIMIT).orElseThrow())
        .containsEntry("decimal", 0.1)
        .containsEntry("ulong", "18446744073709551615")
        .containsEntry("number", 7)
        .containsEntry("bytes", new byte[] {-1})
        .containsEntry("time", "1970-01-01T00:00:01Z")
        .containsEntry("uuid", new UUID(1, 2).toString());
  }

  @Test
  void aCoreConsumerGetsTheNumberOfADecimalThatAnEarlierReleaseWrote() throws Exception {
    open(RAW);
    LabeledValue bits = new LabeledValue("decimal32", new byte[] {0x32, 0, 0, 1});
    deliver(raw(queue, new byte[0], MessageProperties.builder(), new NativeHeader("price", bits)));

    assertThat(broker.takeWithCore(queue, LIMIT).orElseThrow()).containsEntry("price", 0.1);
  }

  @Test
  void aDecimalInABodyKeepsItsWidth() throws Exception {
    open(RAW);
    deliver(
        value(
            BodyKind.MAP, Map.of("price", new LabeledValue("decimal64", new BigDecimal("19.99")))));

    assertThat(((MapMessage) received(1).getFirst()).getObject("price"))
        .isEqualTo(new Decimal64((396L << 53) | 1_999));
  }

  @ParameterizedTest
  @CsvSource({
    "true, ID:5c1f6d8e-7a10-11f1-8f3a-0242ac110002, ID:AMQP_UUID:5c1f6d8e-7a10-11f1-8f3a-0242ac110002",
    "false, ID:5c1f6d8e-7a10-11f1-8f3a-0242ac110002, ID:5c1f6d8e-7a10-11f1-8f3a-0242ac110002",
    "true, ID:5c1f6d8e-7a10-41f1-8f3a-0242ac110002, ID:5c1f6d8e-7a10-41f1-8f3a-0242ac110002"
  })
  void onlyTheIdOfACoreClientIsSentAsAUuid(String setting, String id, String seenOverAmqp)
      throws Exception {
    open(Map.of("message.format", "raw", "artemis.core.message.ids", setting));
    deliver(raw(queue, new byte[0], with(MessageProperty.ID, id)));

    assertThat(received(1).getFirst().getJMSMessageID()).isEqualTo(seenOverAmqp);
  }

  @Test
  void halfACharacterNeverBecomesAQuestionMark() throws Exception {
    open(RAW);
    SendProbe id = raw(queue, new byte[0], with(MessageProperty.ID, "a\ud800"));
    String json = "{\"a\":\"\\ud800\"}";

    sender.send(List.of(id));
    deliver(
        raw(
            queue,
            json.getBytes(UTF_8),
            MessageProperties.builder().bodyValue(BodyKind.MAP, Map.of("a", ""))));

    assertThat(id.outcome(LIMIT).reason()).isEqualTo("invalid_message");
    assertThat(received(1).getFirst().getBody(String.class)).isEqualTo(json);
  }

  static NativeHeader[] ofEveryType() {
    return new NativeHeader[] {
      new NativeHeader("bytes", new byte[] {-1}),
      new NativeHeader("char", new LabeledValue("char", "c")),
      new NativeHeader("decimal", new LabeledValue("decimal32", new BigDecimal("0.1"))),
      new NativeHeader("none", null),
      new NativeHeader("number", 7),
      new NativeHeader("time", Instant.ofEpochSecond(1)),
      new NativeHeader("ubyte", new LabeledValue("ubyte", 200)),
      new NativeHeader("ulong", new LabeledValue("ulong", new BigInteger("18446744073709551615"))),
      new NativeHeader("uuid", new UUID(1, 2))
    };
  }
}
