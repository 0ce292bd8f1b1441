package com.babelqueue.connect.source.mapping;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.headers;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.produced;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a message without an envelope becomes. */
class RawRecordMapperTest {

  private static final String ORDER = "{\"order_id\":7,\"lines\":[{\"sku\":\"a\"}]}";
  private static final String STRINGS = "org.apache.kafka.connect.storage.StringConverter";

  private static final BrokerBinding BINDING =
      new BrokerBinding(
          "scripted",
          Set.of("x-attempts"),
          AttemptsRule.NONE,
          true,
          NativeFields.builder()
              .fields(MessageProperty.ID, MessageProperty.TYPE)
              .headers(value -> true)
              .build());

  private static final MessageProperties PROPERTIES =
      MessageProperties.builder()
          .set(MessageProperty.ID, "m1")
          .set(MessageProperty.CORRELATION_ID, "c1")
          .set(MessageProperty.REPLY_TO, "replies")
          .set(MessageProperty.TYPE, "created")
          .build();

  private static final List<String> CARRIED =
      List.of(
          "mq_id=m1",
          "mq_correlation_id=c1",
          "mq_reply_to=replies",
          "mq_type=created",
          "x-attempts=2",
          "mq_types={\"x-attempts\":\"int32\"}");

  @Test
  void rawReadsNothingAndCarriesEverything() {
    Delivery delivery = delivery(TestEnvelopes.numbered(1)).versionField("2").build();

    SourceRecord record = produced(mapper("message.format", "raw").map(delivery));

    assertThat(record.topic()).isEqualTo("orders");
    assertThat(record.value()).isSameAs(delivery.body());
    assertThat(record.timestamp()).isNull();
    assertThat(headers(record)).isEqualTo(CARRIED);
  }

  @Test
  void autoTellsEnvelopesFromOtherBodies() {
    RecordMapper mapper = mapper("message.format", "auto");

    assertThat(headers(produced(mapper.map(delivery(ORDER).build())))).isEqualTo(CARRIED);
    assertThat(headers(produced(mapper.map(delivery(TestEnvelopes.numbered(1)).build()))))
        .filteredOn(header -> !header.startsWith("bq-"))
        .containsExactly("mq_reply_to=replies");
    assertThat(
            produced(
                    mapper.map(
                        delivery(TestEnvelopes.numbered(1).replace("version\":1", "version\":2"))
                            .build()))
                .topic())
        .isEqualTo("orders.dlq");
  }

  @Test
  void aDeadLetterKeepsAllPropertiesAndNamesTheRemedy() {
    SourceRecord letter =
        produced(mapper("poison.policy", "dead-letter").map(delivery(ORDER).build()));

    assertThat(letter.topic()).isEqualTo("orders.dlq");
    assertThat(headers(letter))
        .containsAll(CARRIED)
        .anyMatch(header -> header.matches("bq-error-detail=.*set message.format=raw"));
  }

  @Test
  void aDeadLetterKeepsTheOlderHeaderForTheKindOfItsBody() {
    Delivery delivery =
        delivery(ORDER)
            .headers(List.of(new NativeHeader("scripted.body.type", "map")))
            .typedHeaders(List.of())
            .build();

    assertThat(headers(produced(mapper().map(delivery))))
        .containsOnlyOnce("scripted.body.type=map");
  }

  @Test
  void forwardStaysWithoutProperties() {
    assertThat(headers(produced(mapper("poison.policy", "forward").map(delivery(ORDER).build()))))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"trace_id,c1", "header:absent,m1", "none,"})
  void onlyAMessageWithoutTheKeyGetsTheFallback(String setting, String key) {
    RecordMapper mapper =
        mapper("kafka.key", setting, "kafka.key.fallback", "id", "message.format", "raw");

    assertThat(produced(mapper.map(delivery(ORDER).build())).key()).isEqualTo(key);
  }

  @ParameterizedTest
  @CsvSource({
    "id,m1",
    "trace_id,c1",
    "group,g",
    "property:reply.to,replies",
    "header:x-attempts,2",
    "header: x-attempts,2",
    "property: reply.to,replies",
    "header:mq_type,created",
    "header:scripted.correlation.id,c1",
    "data.order_id,7",
    "body.order_id,7",
    "body.lines.0.sku,a",
    "body.lines,",
    "property:priority,"
  })
  void theKeyIsWhatTheSettingSays(String setting, String key) {
    Delivery delivery =
        delivery(ORDER)
            .group("g")
            .metadata(List.of(new NativeHeader("scripted.correlation.id", "c1")))
            .build();

    assertThat(produced(mapper("kafka.key", setting, "message.format", "raw").map(delivery)).key())
        .isEqualTo(key);
    assertThat(
            produced(mapper("kafka.key", setting, "poison.policy", "forward").map(delivery)).key())
        .isEqualTo(key);
  }

  @ParameterizedTest
  @CsvSource({
    "t.${urn},t.created",
    "t.${property.reply.to},t.replies",
    "t.${header.x-attempts},t.2",
    "t.${body.order_id},t.7",
    "t.${body.absent},q.dlq",
    "${property.type},q.dlq"
  })
  void aMessageChoosesAmongTheAllowedTopics(String template, String topic) {
    assertThat(
            produced(
                    mapper(
                            "message.format",
                            "raw",
                            "kafka.topic",
                            template,
                            "kafka.topic.allowed",
                            "t.*")
                        .map(delivery(ORDER).build()))
                .topic())
        .isEqualTo(topic);
  }

  @Test
  void aNullBodyIsANullValueAndAnEmptyOneIsNot() {
    RecordMapper mapper = mapper("message.format", "raw");

    SourceRecord record = produced(mapper.map(delivery("").nullBody().build()));

    assertThat(record.value()).isNull();
    assertThat(headers(record)).contains("mq_body_kind=null");
    assertThat(produced(mapper.map(delivery("").build())).value()).isEqualTo(new byte[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mq_id", "mq_types", "bq-delay", "bq-original-topic", "bq-error-part"})
  void aProducerCannotGiveInstructionsToTheBridge(String name) {
    Delivery delivery = delivery(ORDER).headers(List.of(new NativeHeader(name, "5"))).build();

    assertThat(headers(produced(mapper("message.format", "raw").map(delivery))))
        .contains("mq_header_" + name + "=5", "mq_id=m1")
        .doesNotContain(name + "=5");
  }

  @Test
  void duplicatesAreKnownByQueueAndMessageId() {
    RecordMapper mapper = mapper("message.format", "raw");

    assertThat(((RecordMappingResult.Produce) mapper.map(delivery(ORDER).build())).idempotencyKey())
        .isEqualTo("#2 q string m1");
    assertThat(
            ((RecordMappingResult.Produce)
                    mapper.map(delivery(ORDER).properties(MessageProperties.NONE).build()))
                .idempotencyKey())
        .isEmpty();
  }

  @Test
  void stringConverterGetsTextAndNoByteIsLost() {
    RecordMapper mapper = mapper("message.format", "raw", "value.converter", STRINGS);

    assertThat(produced(mapper.map(delivery("ğ").build())).value()).isEqualTo("ğ");
    SourceRecord letter = produced(mapper.map(delivery("").body(new byte[] {(byte) 0xff}).build()));
    assertThat(letter.value()).isEqualTo("/w==");
    assertThat(headers(letter))
        .contains("bq-error-reason=invalid_utf8", "bq-error-encoding=base64");
  }

  @Test
  void whatATransformRoutesGetsItsOriginAndItsBodyAsItCame() {
    SourceRecord letter = routed("value.converter", "com.example.AvroConverter");

    assertThat(letter.value()).isEqualTo("123456789".getBytes(UTF_8));
    assertThat(PutAsideHeaders.areOf(letter)).isTrue();
    assertThat(headers(letter))
        .contains(
            "bq-error-origin=scripted:q", "bq-error-topic=orders", "bq-error-body=9:e3069283");
  }

  @Test
  void whatATransformRoutesSuitsStringConverter() {
    SourceRecord letter = routed("value.converter", STRINGS, "header.converter", STRINGS);

    assertThat(letter.value()).isEqualTo("123456789");
    assertThat(letter.headers().lastWithName("bq-error-reason").value()).isEqualTo("bad");
    assertThat(letter.headers().lastWithName("bq-error-body")).isNull();
  }

  /** One transform changes the value, and the next refuses it. */
  private static SourceRecord routed(String... converters) {
    String[] settings =
        Stream.concat(Stream.of("message.format", "raw"), Stream.of(converters))
            .toArray(String[]::new);
    SourceRecord record = produced(mapper(settings).map(delivery("123456789").build()));
    SourceRecord changed = record.newRecord("orders", null, null, null, null, new byte[1], null);
    PutAsideHeaders refusal = new PutAsideHeaders(changed.headers());
    refusal.addBytes("bq-error-reason", "bad".getBytes(UTF_8));
    return changed.newRecord("errors", null, null, null, null, changed.value(), null, refusal);
  }

  @Test
  void partsStillFitWhenJsonConverterHasEncodedThem() {
    List<SourceRecord> parts =
        ((RecordMappingResult.InParts)
                mapper("max.record.bytes", "20000", "value.converter", "JsonConverter")
                    .afterHold(
                        delivery("x".repeat(50_000)).build(), new Poison(Poison.TOO_LARGE, "")))
            .records();

    assertThat(parts)
        .allSatisfy(part -> {
          byte[] value = (byte[]) part.value();
          assertThat(Base64.getEncoder().encode(value)).hasSizeLessThan(19_500);
          assertThat(headers(part))
              .contains("bq-error-body=" + DeadLetterHeaders.describe(value, 0, value.length));
        });
  }

  @Test
  void partsHoldPropertiesAndTypesEvenAsText() {
    Delivery delivery =
        delivery("ğ".repeat(3_000))
            .headers(List.of(new NativeHeader("large", "h".repeat(5_000).getBytes(UTF_8))))
            .build();

    List<SourceRecord> parts =
        ((RecordMappingResult.InParts)
                mapper("max.record.bytes", "2048", "value.converter", STRINGS)
                    .afterHold(delivery, new Poison(Poison.TOO_LARGE, "")))
            .records();

    assertThat(parts)
        .allMatch(part ->
            RecordSize.upperBound(part) <= 2048
                && headers(part).contains("bq-error-encoding=base64"));
    assertThat(
            Base64.getDecoder()
                .decode(
                    parts.stream()
                        .map(part -> (String) part.value())
                        .collect(Collectors.joining())))
        .asString(UTF_8)
        .startsWith("[[\"mq_id\",\"m1\"],")
        .endsWith("[\"mq_types\",\"{\\\"large\\\":\\\"base64\\\"}\"]]" + "ğ".repeat(3_000));
  }

  @ParameterizedTest
  @CsvSource({"body[0].id,a", "body.$[0].id,a", "body.[0].ids[1],c"})
  void keyAndTopicFindAPositionInBrackets(String path, String value) {
    RecordMapper mapper =
        mapper(
            "message.format",
            "raw",
            "kafka.key",
            path,
            "kafka.topic",
            "t.${" + path + "}",
            "kafka.topic.allowed",
            "t.*");

    SourceRecord record =
        produced(mapper.map(delivery("[{\"id\":\"a\",\"ids\":[\"b\",\"c\"]}]").build()));

    assertThat(record.key()).isEqualTo(value);
    assertThat(record.topic()).isEqualTo("t." + value);
  }

  @ParameterizedTest
  @CsvSource({
    "data.lines.0.sku,a",
    "data.`a.b`.c,1",
    "data.a.b.c,2",
    "body.data.`a.b`.c,1",
    "data.lines[0].sku,a",
    "data.$.a.b.c,2",
    "body.$.data.lines[0].sku,a"
  })
  void aPathFindsTheSameInAnEnvelopeAsInAnyBody(String path, String key) {
    String body =
        TestEnvelopes.numbered(1)
            .replace(
                "\"data\":{",
                "\"data\":{\"lines\":[{\"sku\":\"a\"}],\"a.b\":{\"c\":1},\"a\":{\"b\":{\"c\":2}},");

    for (String format : List.of("babelqueue", "raw")) {
      RecordMapper mapper = mapper("kafka.key", path, "message.format", format);
      assertThat(produced(mapper.map(delivery(body).build())).key()).as(format).isEqualTo(key);
    }
  }

  @ParameterizedTest
  @CsvSource({"raw,orders", "babelqueue,orders.dlq"})
  void recordsAndDeadLettersHaveTheRenamedHeaders(String format, String topic) {
    RecordMapper mapper =
        mapper("message.format", format, "headers.rename", "x-*=app_*,mq_type=kind");

    SourceRecord record = produced(mapper.map(delivery(ORDER).build()));

    assertThat(record.topic()).isEqualTo(topic);
    assertThat(headers(record))
        .contains("kind=created", "app_attempts=2", "mq_types={\"app_attempts\":\"int32\"}")
        .doesNotContain("mq_type=created", "x-attempts=2");
  }

  private static DeliveryBuilder delivery(String body) {
    return RecordMapperTest.delivery(body)
        .properties(PROPERTIES)
        .headers(List.of(new NativeHeader("x-attempts", 2)));
  }

  private static RecordMapper mapper(String... settings) {
    return new RecordMapper(
        new TestSourceConfig(TestSourceConfig.settings(envelopesOnly(settings))),
        BINDING,
        null,
        Clock.fixed(Instant.ofEpochMilli(TestEnvelopes.CREATED_AT), ZoneOffset.UTC));
  }
}
