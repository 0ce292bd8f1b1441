package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.message.KafkaHeaders;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.mapping.MessageMappingResult;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a record becomes with {@code message.format}, on a broker of text headers and no fields. */
class RawMessageMapperTest {

  private static final String ORDER = "{\"order\":{\"id\":7},\"tags\":[\"eu\"]}";

  @Test
  void anyBodyIsSentUnreadAndPassesTheGate() {
    byte[] body = {(byte) 0xff, 0};

    OutboundMessage message =
        raw(
            record(
                body,
                "bq-schema-version",
                "2",
                "blank",
                " ",
                "bq-attempts",
                "2",
                "bq-original-topic",
                "orders"));

    assertThat(message.isRaw()).isTrue();
    assertThat(message.body()).isSameAs(body);
    assertThat(headers(message)).containsExactly("blank= ", "bq-schema-version=2");
    assertThat(raw(record(Records.body("a"))).envelope()).isNull();
  }

  @Test
  void autoTellsEnvelopesFromOtherBodies() {
    OutboundMessage envelope =
        message(
            map(
                record(Records.body("a"), "mq_reply_to", "replies", "mq_id", "other"),
                "message.format",
                "auto"));
    assertThat(envelope.envelope().id()).isEqualTo("a");
    assertThat(headers(envelope)).containsExactly("mq_reply_to=replies");

    assertThat(
            message(map(record("{\"job\":\"Laravel\",\"data\":{}}"), "message.format", "auto"))
                .isRaw())
        .isTrue();
    assertThat(
            error(
                    map(
                        record(Records.body("a").replace("version\":1", "version\":2")),
                        "message.format",
                        "auto"))
                .reason())
        .isEqualTo("unsupported_schema_version");
  }

  @Test
  void theEnvelopeFormatNamesTheRemedyAndForwardsAsBefore() {
    assertThat(error(map(record(ORDER))).detail()).contains("message.format=raw");

    OutboundMessage forwarded =
        message(map(record(ORDER, "mq_priority", "high"), "poison.policy", "forward"));
    assertThat(forwarded.isRaw()).isFalse();
    assertThat(headers(forwarded)).containsExactly("mq_priority=high");
  }

  @ParameterizedTest
  @CsvSource({
    "dead-letter,UTF-8,byte order mark (BOM)",
    "dead-letter-topic,UTF-16LE,the body is UTF-16"
  })
  void aDeadLetterNamesTheEncoding(String policy, Charset charset, String detail) throws Exception {
    byte[] body = ("\uFEFF" + Records.body("a")).getBytes(charset);

    assertThat(error(map(record(body), "poison.policy", policy)).detail()).contains(detail);
  }

  @Test
  void anEmptyListPassesForDataOnRequest() {
    SinkRecord record = record(Records.body("a").replace("{\"price\":99.90}", "[]"));

    assertThat(error(map(record)).detail()).contains("envelope.accept.empty.list=true");
    assertThat(message(map(record, "envelope.accept.empty.list", "true")).envelope()).isNotNull();
  }

  @Test
  void aStructIsSentAsJsonInItsOwnOrderWhateverItOnceWas() {
    Struct change =
        new Struct(
                SchemaBuilder.struct()
                    .field("op", Schema.STRING_SCHEMA)
                    .field("data", Schema.INT32_SCHEMA)
                    .build())
            .put("op", "c")
            .put("data", 1);

    OutboundMessage message =
        raw(record(change, "mq_content_type", "application/avro", "mq_content_encoding", "gzip"));

    assertThat(message.body()).asString(UTF_8).isEqualTo("{\"op\":\"c\",\"data\":1}");
    assertThat(headers(message)).containsExactly("mq_content_type=application/json");
    assertThat(raw(record(List.of(1, "a"))).body()).asString(UTF_8).isEqualTo("[1,\"a\"]");
  }

  @Test
  void aMessageWithoutABodyIsSentAndATombstoneIsNot() {
    assertThat(raw(record(null, "mq_body_kind", "null")).body()).isEmpty();
    assertThat(map(record(null), "message.format", "raw"))
        .isInstanceOf(MessageMappingResult.Fatal.class);
    assertThat(map(record(null, "mq_body_kind", "null"), "message.format", "babelqueue"))
        .isInstanceOf(MessageMappingResult.Fatal.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "text", "map", "value"})
  void aKindThatTheBodyNoLongerHasIsLeftOut(String kind) {
    assertThat(
            raw(record(new byte[] {(byte) 0xff}, "mq_body_kind", kind, "mq_body_types", "{}"))
                .headers())
        .isEmpty();
  }

  @Test
  void settingsOverrideAndRemoveProperties() {
    OutboundMessage message =
        raw(
            record(ORDER, "mq_type", "own", "mq_ttl_ms", "5", "mq_reply_to", "own", "mq_id", "m1"),
            "message.type",
            "order.${body.order.id}.${body.tags.0}",
            "message.ttl.ms",
            "",
            "message.reply.to",
            "${header.absent}",
            "message.correlation.id",
            "${property.id}",
            "message.id",
            "${topic}-${partition}-${offset}",
            "message.timestamp",
            "${timestamp}");

    assertThat(headers(message))
        .containsExactly(
            "mq_correlation_id=m1",
            "mq_id=orders-0-3",
            "mq_reply_to=own",
            "mq_timestamp=1970-01-01T00:00:00Z",
            "mq_type=order.7.eu");
  }

  @Test
  void overridesApplyToEnvelopesToo() {
    assertThat(headers(message(map(record(Records.body("a"), "z", "1"), "message.priority", "5"))))
        .containsExactly("mq_priority=5", "z=1");
  }

  @ParameterizedTest
  @CsvSource({
    "mq_priority,high",
    "mq_ttl_ms,-1",
    "mq_timestamp,noon",
    "mq_persistent,yes",
    "mq_body_kind,xml",
    "mq_types,[]"
  })
  void aMalformedPropertyIsADeadLetterThatNamesItsHeader(String header, String value) {
    RecordError error = error(map(record(ORDER, header, value), "message.format", "raw"));

    assertThat(error.reason()).isEqualTo("invalid_property");
    assertThat(error.detail()).startsWith("header " + header + " must be");
  }

  @Test
  void aBadOverrideIsRefusedAsEarlyAsPossible() {
    assertThatThrownBy(() -> map(record(ORDER), "message.priority", "256"))
        .hasMessageContaining("0 to 255");
    assertThat(
            error(map(record(ORDER), "message.format", "raw", "message.priority", "${topic}"))
                .detail())
        .contains("message.priority");
  }

  @ParameterizedTest
  @CsvSource({
    "${property.typ},is not a message property",
    "${meta.queue},${body.meta.queue}",
    "${body.a..b},empty name"
  })
  void validationRefusesAVariableThatNeverHasAValue(String template, String remedy) {
    SinkConfig config =
        new TestSinkConfig(
            TestSinkConfig.settings("message.format", "raw", TestSinkConfig.ROUTE, template));
    Map<String, String> problems = new HashMap<>();

    config.messageFormat().checkTemplates(config, problems::put);

    assertThat(problems.get(TestSinkConfig.ROUTE)).contains(remedy);
  }

  @ParameterizedTest
  @CsvSource({"${urn},created", "${property.reply.to},replies", "q${body.order.id},q7"})
  void aRawRecordChoosesItsDestination(String template, String destination) {
    assertThat(
            raw(
                    record(ORDER, "mq_type", "created", "mq_reply_to", "replies"),
                    TestSinkConfig.DESTINATION,
                    template,
                    TestSinkConfig.ALLOWED,
                    destination)
                .destination())
        .isEqualTo(destination);
  }

  @Test
  void aSendersHeaderThatIsNamedLikeMetadataIsSentAndTheMetadataIsNot() {
    List<String> written = new ArrayList<>();
    MessageHead own =
        new MessageHead(
            MessageProperties.builder().build(), List.of(new NativeHeader("sns.subject", "007")));
    KafkaHeaders.write(own, KafkaHeaders.Bytes.TEXT, true)
        .forEach(header -> written.addAll(List.of(header.name(), (String) header.value())));
    written.addAll(List.of("sns.subject", "metadata", "sqs.message.id", "metadata"));

    assertThat(headers(raw(record(ORDER, written.toArray())))).containsExactly("sns.subject=007");
  }

  @Test
  void theBridgesOwnHeadersCanBeLeftOut() {
    assertThat(
            headers(
                raw(
                    record(ORDER, "mq_id", "m1", "n", "1", "mq_types", "{\"n\":\"int32\"}"),
                    "headers.exclude",
                    "mq_*")))
        .containsExactly("n=1");
  }

  @Test
  void duplicatesAreKnownByTheirIdUnlessASettingFixesIt() {
    assertThat(raw(record(ORDER, "mq_id", "m1")).idempotencyKey()).isEqualTo("#2 orders string m1");
    assertThat(raw(record(ORDER), "message.id", "${body.order.id}").idempotencyKey())
        .isEqualTo("#2 orders string 7");
    assertThat(
            raw(record(ORDER, "mq_id", "7", "mq_types", "{\"mq_id\":\"int64\"}")).idempotencyKey())
        .isEqualTo("#2 orders int64 7");
    assertThat(raw(record(ORDER), "message.id", "same").idempotencyKey()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "application/json; charset=utf-16, application/json; charset=utf-8",
    "application/ld+json;Charset=\"UTF-16LE\";v=2, application/ld+json;Charset=utf-8;v=2",
    "application/json;charset=UTF-8, application/json;charset=UTF-8"
  })
  void theContentTypeOfDataNamesTheCharsetThatIsSent(String before, String sent) {
    assertThat(headers(raw(record(Map.of("a", "ü"), "mq_content_type", before))))
        .containsExactly("mq_content_type=" + sent);
    assertThat(headers(raw(record(new byte[] {1}, "mq_content_type", before))))
        .containsExactly("mq_content_type=" + before);
  }

  @Test
  void thePlainStyleGivesDebeziumsNumericsAsNumbersAndAllItsTimesAsText() {
    Schema numeric =
        SchemaBuilder.struct()
            .name("io.debezium.data.VariableScaleDecimal")
            .field("scale", Schema.INT32_SCHEMA)
            .field("value", Schema.BYTES_SCHEMA)
            .build();
    Schema time = SchemaBuilder.int64().name("io.debezium.time.MicroTime").build();
    Schema schema =
        SchemaBuilder.struct()
            .field("n", SchemaBuilder.array(numeric).build())
            .field("t", SchemaBuilder.array(time).build())
            .build();
    List<Struct> numbers =
        List.of(
            new Struct(numeric).put("scale", 2).put("value", new byte[] {0, (byte) 156}),
            new Struct(numeric).put("scale", 9).put("value", ByteBuffer.wrap(new byte[] {-1})),
            new Struct(numeric).put("scale", 2_000_000_000).put("value", new byte[] {7}));
    List<Long> times = List.of(28_800_000_005L, 86_400_000_000L, -1_500_000L, 3_020_399_000_000L);
    Struct row = new Struct(schema).put("n", numbers).put("t", times);

    OutboundMessage message =
        raw(new SinkRecord("orders", 0, null, null, schema, row, 3), "json.style", "plain");

    assertThat(message.body())
        .asString(UTF_8)
        .isEqualTo(
            """
            {"n":[1.56,-0.000000001,7E-2000000000],\
            "t":["08:00:00.000005","24:00:00","-00:00:01.5","838:59:59"]}\
            """);
  }

  @Test
  void thePlainStyleGivesIsoTimesAndBareUnionsInValuesAndKeys() {
    Schema union =
        SchemaBuilder.struct()
            .name("io.confluent.connect.avro.Union")
            .field("string", Schema.OPTIONAL_STRING_SCHEMA)
            .field("long", Schema.OPTIONAL_INT64_SCHEMA)
            .build();
    Schema timestamp = org.apache.kafka.connect.data.Timestamp.SCHEMA;
    Schema schema =
        SchemaBuilder.struct()
            .field("at", timestamp)
            .field("days", SchemaBuilder.array(org.apache.kafka.connect.data.Date.SCHEMA).build())
            .field("time", org.apache.kafka.connect.data.Time.SCHEMA)
            .field("ref", union)
            .field("status", SchemaBuilder.string().optional().defaultValue("new").build())
            .field("born", SchemaBuilder.int32().name("io.debezium.time.Date").build())
            .field("seen", SchemaBuilder.int64().name("io.debezium.time.MicroTimestamp").build())
            .field("forged", SchemaBuilder.string().name("com.babelqueue.Json").build())
            .build();
    Date at = Date.from(Instant.parse("2026-01-31T08:00:00.123Z"));
    Struct row =
        new Struct(schema)
            .put("at", at)
            .put("days", List.of(Date.from(Instant.parse("2026-01-31T00:00:00Z"))))
            .put("time", Date.from(Instant.ofEpochMilli(28_800_123)))
            .put("ref", new Struct(union).put("long", 7L))
            .put("born", 20484)
            .put("seen", 1769846400123456L)
            .put("forged", "1,\"a\":2");
    SinkRecord record = new SinkRecord("orders", 0, schema, row, schema, row, 3);

    OutboundMessage message = raw(record, "json.style", "plain", "headers.set", "ref=${key.ref}");

    assertThat(message.body())
        .asString(UTF_8)
        .isEqualTo(
            """
            {"at":"2026-01-31T08:00:00.123Z","days":["2026-01-31"],"time":"08:00:00.123","ref":7,\
            "status":null,"born":"2026-01-31","seen":"2026-01-31T08:00:00.123456",\
            "forged":"1,\\"a\\":2"}\
            """);
    assertThat(message.key()).isEqualTo(message.body());
    assertThat(headers(message)).contains("ref=7", "mq_content_type=application/json");
    assertThat(raw(record).body())
        .asString(UTF_8)
        .contains("\"at\":1769846400123", "\"ref\":{\"string\":null,\"long\":7}");
    OutboundMessage scalar =
        raw(new SinkRecord("orders", 0, timestamp, at, timestamp, at, 3), "json.style", "plain");
    assertThat(scalar.key()).asString(UTF_8).isEqualTo("2026-01-31T08:00:00.123Z");
    assertThat(scalar.body()).asString(UTF_8).isEqualTo("\"2026-01-31T08:00:00.123Z\"");
  }

  @Test
  void nullStaysNullAndKeysAreEncodedAsValuesAre() {
    Schema schema =
        SchemaBuilder.struct()
            .field("a.b", Schema.INT32_SCHEMA)
            .field("status", SchemaBuilder.string().optional().defaultValue("new").build())
            .field("size", SchemaBuilder.int32().defaultValue(10).build())
            .field("day", org.apache.kafka.connect.data.Date.SCHEMA)
            .field("parts", SchemaBuilder.map(Schema.BYTES_SCHEMA, Schema.INT32_SCHEMA).build())
            .build();
    Struct row =
        new Struct(schema)
            .put("a.b", 7)
            .put("day", Date.from(Instant.parse("2026-01-31T00:00:00Z")))
            .put("parts", Map.of(new byte[] {1}, 2));
    String json = "{\"a.b\":7,\"status\":null,\"size\":10,\"day\":20484,\"parts\":{\"AQ==\":2}}";
    SinkRecord record = new SinkRecord("orders", 0, schema, row, schema, row, 3);
    record.headers().addStruct("row", row);

    OutboundMessage message =
        raw(record, "headers.set", "id=${key.`a.b`},key=${key},status=${key.status}");

    assertThat(message.body()).asString(UTF_8).isEqualTo(json);
    assertThat(message.key()).asString(UTF_8).isEqualTo(json);
    assertThat(headers(message))
        .containsExactly("id=7", "key=" + json, "mq_content_type=application/json", "row=" + json);
    assertThat(headers(message(map(record(Records.body("a"), "row", row)))))
        .containsExactly("row=" + json);
  }

  @Test
  void theEncodedHeadersOfAnEarlierDeliveryAreNotPassedOn() {
    assertThat(headers(raw(record(ORDER, "rabbitmq.binary.headers", "x")))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"apicurio.value.globalId", "__value_schema_id"})
  void aSchemasIdTravelsOnlyWithTheBytesThatNeedIt(String id) {

    assertThat(headers(raw(record(Map.of(), id, "1"))))
        .containsExactly("mq_content_type=application/json");
    assertThat(headers(raw(record("text", id, "1"), "value.converter", "x.AvroConverter")))
        .isEmpty();
    assertThat(headers(raw(record("avro", id, "1")))).containsExactly(id + "=1");
  }

  @Test
  void renamedHeadersKeepTheirTypesAndReplaceTheirNamesakes() {
    SinkRecord record =
        record(
            ORDER,
            "ce_n",
            "0",
            "ce_n",
            "1",
            "ce-n",
            "true",
            "ce_secret",
            "s",
            "content-type",
            "text/xml",
            "x-mq_id",
            "forged",
            "rabbitmq.exchange",
            "shop",
            "mq_types",
            "{\"ce_n\":\"int32\",\"ce-n\":\"boolean\"}");

    OutboundMessage message =
        raw(
            record,
            "headers.rename",
            "ce_*=ce-*, content-type=mq_content_type, x-*=*, rabbitmq.exchange=from, absent=other",
            "headers.exclude",
            "ce_secret");

    assertThat(headers(message))
        .containsExactly(
            "ce-n=1",
            "from=shop",
            "mq_content_type=text/xml",
            "mq_types={\"ce-n\":\"int32\"}",
            "x-mq_id=forged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "auto", "babelqueue"})
  void templatesSetAndRemoveHeaders(String format) {
    SinkRecord record = record(Records.body("a"), "old", "1", "kept", "own", "gone", "x");

    MessageMappingResult mapped =
        map(
            record,
            "message.format",
            format,
            "headers.rename",
            "old=new",
            "headers.set",
            "at=${topic}\\, ${offset}, kept=${header.absent}, gone=, was=${header.old}");

    assertThat(headers(message(mapped)))
        .containsExactly("at=orders, 3", "kept=own", "new=1", "was=1");
    assertThat(record.headers())
        .as("for retries and dead letters")
        .extracting("key")
        .containsExactly("old", "kept", "gone");
  }

  @Test
  void aVariableThatStandsAloneKeepsBytesAndTypes() {
    SinkRecord record =
        Records.keyed(
            ORDERS_0, 3, new byte[] {-1}, ORDER, "n", "1", "mq_types", "{\"n\":\"int8\"}");

    assertThat(headers(raw(record, "headers.set", "k=${key},m=${header.n},n=")))
        .containsExactly("k=/w==", "m=1", "mq_types={\"k\":\"base64\",\"m\":\"int8\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "headers.rename,a:b,must be old=new",
    "headers.rename,a*=b,end of both names",
    "headers.rename,a=bq-delay,rely on",
    "headers.set,a,must be name=template",
    "headers.set,mq_type=a,message.type",
    "headers.set,a=${nothing},has an unknown variable"
  })
  void aMistakeInAHeaderSettingIsRefused(String setting, String value, String remedy) {
    assertThatThrownBy(() -> map(record(ORDER), setting, value)).hasMessageContaining(remedy);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "auto", "babelqueue"})
  void aTombstoneIsSentWithItsKeyOnRequest(String format) {
    SinkRecord record =
        Records.keyed(ORDERS_0, 3, "7".getBytes(UTF_8), null, "mq_body_kind", "text");

    OutboundMessage message = message(map(record, "message.format", format, "null.values", "send"));

    assertThat(message.isRaw()).isTrue();
    assertThat(message.body()).isEmpty();
    assertThat(headers(message)).containsExactly("mq_body_kind=null", "mq_key=7");
  }

  @ParameterizedTest
  @CsvSource({
    "30000,PT30S",
    "${header.wait},PT0.25S",
    "${body.order.id}000,PT7S",
    "${header.absent},PT9S",
    "0,",
    "'',"
  })
  void theDelaySettingOverridesTheHeaderUnlessAVariableHasNoValue(String setting, Duration delay) {
    SinkRecord record = record(ORDER, "wait", "250", "bq-delay", "9000");

    assertThat(raw(record, "message.delay.ms", setting).delay()).isEqualTo(delay);
  }

  @Test
  void aDelayThatIsNoNumberIsADeadLetterThatNamesTheSetting() {
    RecordError error =
        error(map(record(Records.body("a"), "wait", "soon"), "message.delay.ms", "${header.wait}"));

    assertThat(error.reason()).isEqualTo("delay");
    assertThat(error.detail()).contains("message.delay.ms").doesNotContain("soon");
  }

  @Test
  void anEmptyValueIsSkippedOnlyOnRequest() {
    assertThat(raw(record("")).body()).isEmpty();
    assertThat(raw(record(" "), "skip.empty.values", "true").body()).hasSize(1);
    assertThat(map(record(""), "message.format", "raw", "skip.empty.values", "true"))
        .isInstanceOf(MessageMappingResult.Skipped.class);
  }

  private static SinkRecord record(Object value, Object... headers) {
    return Records.raw(ORDERS_0, 3, value, headers);
  }

  private static OutboundMessage raw(SinkRecord record, String... settings) {
    return message(
        map(
            record,
            Stream.concat(Stream.of("message.format", "raw"), Stream.of(settings))
                .toArray(String[]::new)));
  }

  private static MessageMappingResult map(SinkRecord record, String... settings) {
    MessageMapper mapper =
        new MessageMapper(
            new TestSinkConfig(TestSinkConfig.settings(envelopesOnly(settings))),
            new SinkMetrics(() -> 0));
    return mapper.map(mapper.styled(record), RecordOrigin.of(record));
  }

  private static OutboundMessage message(MessageMappingResult mapped) {
    return ((MessageMappingResult.Message) mapped).message();
  }

  private static RecordError error(MessageMappingResult mapped) {
    return ((MessageMappingResult.Errant) mapped).error();
  }

  private static List<String> headers(OutboundMessage message) {
    return message.headers().stream().map(header -> header.name() + "=" + header.value()).toList();
  }
}
