package com.babelqueue.connect.source.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.Fingerprint;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.TestEnvelopes;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which messages a source takes for echoes, and how it marks the records of the others. */
class SourceMarksTest {
  private static final byte[] BODY = "job".getBytes(UTF_8);

  @ParameterizedTest
  @CsvSource({
    "Sqs, jobs, jobs, true",
    "Sqs, jobs, jobs-later, false",
    "ServiceBus, jobs, Jobs/Subscriptions/kafka, true",
    "ServiceBus, jobs, jobs/subscriptions/kafka/$DeadLetterQueue, false",
    "Artemis, jobs, jobs::kafka, true",
    "Artemis, kafka, jobs::kafka, true",
    "Artemis, workers, jobs::kafka, false",
    "Redis, a:jobs, b:jobs, false"
  })
  void aForwardedMessageIsNoEcho(String broker, String sentTo, String queue, boolean echo) {
    Delivery delivery = delivery(queue, BODY, mark("move", sentTo)).build();

    assertThat(marks("connector.class", broker + "Source").isEcho(delivery)).isEqualTo(echo);
  }

  @ParameterizedTest
  @CsvSource({
    "events paid, events, paid, true",
    "events paid, events, shipped, false",
    "events paid, retries, paid, false",
    "q, '', q, true",
    "q, q, '', false"
  })
  void anExchangeAndItsKeyAreTheDestination(
      String sentTo, String exchange, String key, boolean echo) {
    Delivery delivery =
        delivery("q", BODY, mark("move", sentTo.split(" ", -1)))
            .metadata(
                List.of(
                    new NativeHeader("rabbitmq.exchange", exchange),
                    new NativeHeader("rabbitmq.routing.key", key)))
            .build();

    assertThat(marks("connector.class", "RabbitMqSource").isEcho(delivery)).isEqualTo(echo);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | kafka.topic=billing
          false | kafka.topic=shipping
          false | kafka.topic=${queue}
          true  | kafka.topic=${header.team} kafka.topic.allowed=billing
          false | kafka.topic=to-${header.team} kafka.topic.allowed=to-*
          true  | kafka.topic=${header.absent} kafka.topic.allowed=billing
          true  | kafka.topic=raw transforms=r transforms.r.type=RegexRouter transforms.r.regex=raw transforms.r.replacement=billing
          false | kafka.topic=billing transforms=r transforms.r.type=RegexRouter transforms.r.regex=.* transforms.r.replacement=shipping
          true  | kafka.topic=raw transforms=r transforms.r.type=RegexRouter transforms.r.regex=raw transforms.r.replacement=x transforms.r.predicate=p
          true  | kafka.topic=raw transforms=r transforms.r.type=TimestampRouter
          true  | kafka.topic=raw transforms=r transforms.r.type=com.example.Anything
          false | kafka.topic=shipping transforms=f transforms.f.type=Filter
          """)
  void anEchoWouldReturnToItsTopicOrToAnUnknownOne(boolean echo, String settings) {
    BridgeMark sent = BridgeMark.parse(mark("move", "q").value()).leaving("billing");
    NativeHeader team = new NativeHeader("team", "billing");
    RecordMapper source = marks(settings.split("[ =]", -1));

    assertThat(
            source.isEcho(
                delivery("q", BODY, new NativeHeader(BridgeMark.HEADER, sent.text()), team)
                    .build()))
        .isEqualTo(echo);
    assertThat(source.isEcho(delivery("q", BODY, mark("move", "q"), team).build()))
        .as("with a mark of version 1")
        .isTrue();
  }

  @Test
  void aNewMessageWithCopiedHeadersIsNoEcho() {
    NativeHeader mark = mark("move", "q");

    assertThat(
            Stream.of(
                delivery("q", "next job".getBytes(UTF_8), mark),
                delivery("q", BODY, mark).properties(MessageProperties.NONE),
                delivery("q", BODY, mark).properties(properties("2", null)),
                delivery("q", BODY, mark).properties(properties("1", "shipped")),
                delivery("q", BODY, mark, new NativeHeader("bq-replay-bypass", "1"))))
        .noneMatch(delivery -> marks().isEcho(delivery.build()));
    assertThat(marks().isEcho(delivery("q", BODY, mark).build())).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"q, 'other,move'", "elsewhere, move"})
  void keepsAnotherBridgesNameOnlyOnItsOwnMessage(String sentTo, String bridges) {
    Delivery delivery = delivery("q", BODY, mark("other", sentTo)).build();

    SourceRecord record = record(delivery);

    assertThat(marks().isEcho(delivery)).isFalse();
    assertThat(record.headers().allWithName(BridgeMark.HEADER)).toIterable().hasSize(1);
    assertThat(crossedBy(record, "orders", BODY)).containsExactly(bridges.split(",", -1));
  }

  @ParameterizedTest
  @CsvSource({"headers.include, tenant", "headers.exclude, mq_*", "headers.rename, mq_*=x_*"})
  void noHeaderSettingRemovesTheMark(String key, String value) {
    SourceRecord record = record(delivery("q", BODY).build(), key, value);

    assertThat(crossedBy(record, "orders", BODY)).containsExactly("move");
  }

  @Test
  void marksWhatTheTransformsLeave() {
    SourceRecord record = record(delivery("q", BODY, mark("other", "q")).build());
    byte[] masked = "***".getBytes(UTF_8);

    SourceRecord copy =
        record.newRecord("routed", null, null, null, null, masked, 7L, new ConnectHeaders());

    assertThat(crossedBy(copy, "routed", masked)).containsExactly("other", "move");
    assertThat(crossedBy(copy, "routed", BODY)).isEmpty();
  }

  @Test
  void behindAnotherConverterTheTimestampIdentifiesTheRecord() {
    SourceRecord record = record(delivery("q", BODY).build(), "value.converter", "AvroConverter");
    byte[] avro = {0, 1};

    assertThat(crossedBy(record, "orders", avro)).containsExactly("move");
    assertThat(markOf(record).crossedBy(Fingerprint.ofRecord("orders", false, avro, 7L))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "move"})
  void anEnvelopeGetsOnlyTheMarkAndOnlyWithTheSetting(String bridge) {
    byte[] envelope = TestEnvelopes.numbered(1).getBytes(UTF_8);

    SourceRecord record = record(delivery("q", envelope).build(), "bridge.name", bridge);

    assertThat(record.value()).isSameAs(envelope);
    assertThat(markOf(record) == null).isEqualTo(bridge.isEmpty());
  }

  @Test
  void aDeadLetterIsNotMarked() {
    SourceRecord letter = record(delivery("q", BODY).build(), "message.format", "babelqueue");

    assertThat(letter.topic()).isEqualTo("orders.dlq");
    assertThat(markOf(letter)).isNull();
  }

  private static NativeHeader mark(String bridge, String... destination) {
    Fingerprint sent = Fingerprint.ofMessage(List.of(destination), false, BODY, "1", "");
    return new NativeHeader(BridgeMark.HEADER, BridgeMark.after(List.of(), bridge, sent).text());
  }

  private static MessageProperties properties(String id, String type) {
    return MessageProperties.builder()
        .set(MessageProperty.ID, id)
        .set(MessageProperty.TYPE, type)
        .build();
  }

  private static DeliveryBuilder delivery(String queue, byte[] body, NativeHeader... headers) {
    return Deliveries.of(queue, body, "handle", 1)
        .headers(List.of(headers))
        .properties(properties("1", null));
  }

  private static String[] named(String... settings) {
    return Stream.concat(
            Stream.of("bridge.name", "move", "message.format", "auto"), Stream.of(settings))
        .toArray(String[]::new);
  }

  private static RecordMapper marks(String... settings) {
    return RecordMapperTest.mapper(named(settings));
  }

  private static SourceRecord record(Delivery delivery, String... settings) {
    return RecordMapperTest.produced(RecordMapperTest.map(delivery, named(settings)));
  }

  private static BridgeMark markOf(SourceRecord record) {
    var header = record.headers().lastWithName(BridgeMark.HEADER);
    return header == null ? null : BridgeMark.parse(header.value());
  }

  private static List<String> crossedBy(SourceRecord record, String topic, byte[] value) {
    return markOf(record).crossedBy(Fingerprint.ofRecord(topic, false, value, record.timestamp()));
  }
}
