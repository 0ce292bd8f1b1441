package com.babelqueue.connect.source.mapping;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.HoistField;
import org.apache.kafka.connect.transforms.InsertField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a delivery becomes: GATE-1, CON-4, POI-2, SOURCE-7. */
class RecordMapperTest {
  private static final long NOW = TestEnvelopes.CREATED_AT + 60_000;

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void aTextThatWasCutWithinAnEmojiIsDelivered(String lenient) {
    byte[] body = TestEnvelopes.with("{\"a\":\"\\ud83d\"}", 1).getBytes(StandardCharsets.UTF_8);

    SourceRecord record =
        produced(map(delivery(body).build(), "envelope.accept.nonconforming", lenient));

    assertThat(record.topic()).isEqualTo("orders");
  }

  @ParameterizedTest
  @CsvSource({
    "false, auto, headers.include, tenant, true",
    "false, auto, headers.exclude, mq_*, false",
    "true, auto, headers.include, *, false",
    "false, babelqueue, headers.exclude, *, true"
  })
  void aRawTimestampIsFilteredLikeAProperty(
      boolean envelope, String format, String filter, String names, boolean kept) {
    Delivery delivery =
        delivery(envelope ? TestEnvelopes.numbered(1) : "plain")
            .headers(List.of(new NativeHeader("mq_raw_timestamp", 1_799_569_467_661L)))
            .build();

    SourceRecord record = produced(map(delivery, "message.format", format, filter, names));

    assertThat(record.headers().lastWithName("mq_raw_timestamp") != null).isEqualTo(kept);
  }

  @Test
  void theBodyIsTheValueByteForByte() {
    byte[] body =
        TestEnvelopes.with("{\"price\": 99.90, \"big\": 12345678901234567890}", 1)
            .getBytes(StandardCharsets.UTF_8);
    SourceRecord record = produced(map(delivery(body).build()));

    assertThat(record.value()).isSameAs(body);
    assertThat(record.topic()).isEqualTo("orders");
    assertThat(record.key()).isNull();
    assertThat(record.kafkaPartition()).isNull();
  }

  @Test
  void theSixHeadersComeFirstThenTheNativeOnesSortedAndWithoutContractNames() {
    Delivery delivery =
        delivery(TestEnvelopes.numbered(1))
            .headers(
                List.of(
                    new NativeHeader("zeta", "z"),
                    new NativeHeader("x-attempts", 9),
                    new NativeHeader("bq-attempts", "9"),
                    new NativeHeader("bq-delay", "5000"),
                    new NativeHeader("bq-original-topic", "other"),
                    new NativeHeader("blank", " \t"),
                    new NativeHeader("null", null),
                    new NativeHeader("alpha", new BigDecimal("1E+3"))))
            .attemptsField("3")
            .build();

    assertThat(headers(produced(map(delivery))))
        .containsExactly(
            "bq-job=urn:babel:orders:created",
            "bq-trace-id=7b3f9c2a-e41d-4f88-9b2a-1c0d5e6f7a8b",
            "bq-message-id=f1e2d3c4-b5a6-4789-90ab-cdef01234567",
            "bq-schema-version=1",
            "bq-source-lang=php",
            "bq-attempts=2",
            "alpha=1000",
            "zeta=z");
  }

  @Test
  void reconciledAttemptsCanGoIntoTheBodyToo() {
    Delivery delivery = delivery(TestEnvelopes.numbered(1)).attemptsField("3").build();

    byte[] value =
        (byte[]) produced(map(delivery, SourceConfig.ATTEMPTS_WRITE.key(), "both")).value();

    assertThat(new String(value, StandardCharsets.UTF_8))
        .isEqualTo(TestEnvelopes.numbered(1).replace("\"attempts\":0", "\"attempts\":2"));
  }

  @Test
  void theTimestampIsTheProductionTime() {
    Delivery delivery = delivery(TestEnvelopes.numbered(1)).build();

    assertThat(produced(map(delivery)).timestamp()).isEqualTo(TestEnvelopes.CREATED_AT);
    assertThat(produced(map(delivery, SourceConfig.TIMESTAMP.key(), "received")).timestamp())
        .isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "none,",
    "id,f1e2d3c4-b5a6-4789-90ab-cdef01234567",
    "trace_id,7b3f9c2a-e41d-4f88-9b2a-1c0d5e6f7a8b",
    "group,g1",
    "header:tenant,acme",
    "header:absent,",
    "data.n,1",
    "data.n.deeper,"
  })
  void theKeyIsWhatTheSettingSays(String setting, String key) {
    Delivery delivery =
        delivery(TestEnvelopes.numbered(1))
            .group("g1")
            .headers(List.of(new NativeHeader("tenant", "acme")))
            .build();

    assertThat(produced(map(delivery, SourceConfig.KEY.key(), setting)).key()).isEqualTo(key);
  }

  @Test
  void keysAndHeadersAreBytesWhereTheConverterTakesBytes() {
    Delivery delivery =
        delivery(TestEnvelopes.numbered(1))
            .group("g1")
            .headers(List.of(new NativeHeader("raw", new byte[] {(byte) 0xff, 1})))
            .build();
    String converter = "org.apache.kafka.connect.converters.ByteArrayConverter";

    SourceRecord record =
        produced(
            map(
                delivery,
                SourceConfig.KEY.key(),
                "group",
                "key.converter",
                converter,
                "header.converter",
                "ByteArray"));

    assertThat((byte[]) record.key()).asString(StandardCharsets.UTF_8).isEqualTo("g1");
    assertThat(record.headers().lastWithName("raw").value()).isEqualTo(new byte[] {(byte) 0xff, 1});
    assertThat(record.headers().lastWithName("bq-attempts").value()).isEqualTo(new byte[] {'0'});
  }

  @Test
  void headersAreChosenByPattern() {
    Delivery delivery =
        delivery(TestEnvelopes.numbered(1))
            .headers(
                List.of(
                    new NativeHeader("x-a", "1"),
                    new NativeHeader("x-secret", "2"),
                    new NativeHeader("other", "3")))
            .build();

    SourceRecord record =
        produced(
            map(
                delivery,
                SourceConfig.HEADERS_INCLUDE.key(),
                "x-*",
                SourceConfig.HEADERS_EXCLUDE.key(),
                "*secret"));

    assertThat(headers(record))
        .filteredOn(header -> !header.startsWith("bq-"))
        .containsExactly("x-a=1");
  }

  @Test
  void metadataTravelsWhenAskedFor() {
    Delivery delivery =
        delivery(TestEnvelopes.numbered(1))
            .metadata(List.of(new NativeHeader("scripted.message.id", "m1")))
            .build();

    assertThat(headers(produced(map(delivery)))).doesNotContain("scripted.message.id=m1");
    assertThat(headers(produced(map(delivery, SourceConfig.HEADERS_METADATA.key(), "true"))))
        .contains("scripted.message.id=m1");
  }

  @Test
  void poisonGoesToTheDeadLetterTopicByteForByteWithTheReasonInHeaders() {
    byte[] body = {(byte) 0xff, 0, '{'};
    Delivery delivery =
        delivery(body)
            .headers(List.of(new NativeHeader("x-attempts", "1"), new NativeHeader("h", "v")))
            .metadata(List.of(new NativeHeader("scripted.content.encoding", "gzip")))
            .build();

    SourceRecord record = produced(map(delivery));

    assertThat(record.topic()).isEqualTo("orders.dlq");
    assertThat(record.value()).isSameAs(body);
    assertThat(record.timestamp()).isNull();
    assertThat(PutAsideHeaders.areOf(record)).as("transforms leave it alone").isTrue();
    assertThat(headers(record))
        .startsWith("x-attempts=1", "h=v")
        .contains("bq-error-origin=scripted:q", "bq-error-message-id=id-1")
        .contains("scripted.content.encoding=gzip")
        .anyMatch(header -> header.startsWith("bq-error-reason="));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[]", "{\"job\":\"urn:x\"}", "plain"})
  void whatIsNoEnvelopeIsPoison(String body) {
    assertThat(produced(map(delivery(body).build())).topic()).isEqualTo("orders.dlq");
  }

  @Test
  void theGateComesBeforeDecoding() {
    Delivery delivery = delivery("not even json").versionField("2").build();

    assertThat(headers(produced(map(delivery)))).contains("bq-error-reason=schema_version_gate");
  }

  @Test
  void aMessageThatCirclesIsPoisonWhenALimitIsSet() {
    Delivery delivery = delivery(TestEnvelopes.numbered(1)).deliveryCount(6).build();

    assertThat(produced(map(delivery)).topic()).isEqualTo("orders");
    assertThat(headers(produced(map(delivery, SourceConfig.MAX_DELIVERIES.key(), "5"))))
        .contains("bq-error-reason=max_deliveries");
  }

  @Test
  void poisonPoliciesAreObeyed() {
    Delivery delivery = delivery("nope").headers(List.of(new NativeHeader("h", "v"))).build();

    assertThat(map(delivery, SourceConfig.POISON_POLICY.key(), "reject"))
        .isEqualTo(new RecordMappingResult.Reject(new Poison("malformed_json", detail(delivery))));
    assertThat(map(delivery, SourceConfig.POISON_POLICY.key(), "fail"))
        .isInstanceOf(RecordMappingResult.Fail.class);
    SourceRecord raw = produced(map(delivery, SourceConfig.POISON_POLICY.key(), "forward"));
    assertThat(raw.topic()).isEqualTo("orders");
    assertThat(headers(raw)).containsExactly("h=v");
  }

  private static String detail(Delivery delivery) {
    return ((RecordMappingResult.Reject) map(delivery, SourceConfig.POISON_POLICY.key(), "reject"))
        .poison()
        .detail();
  }

  @Test
  void whatNoTopicCouldTakeIsHeldUnlessTheSettingSaysOtherwise() {
    Delivery delivery =
        delivery(TestEnvelopes.with("{\"s\":\"" + "x".repeat(2000) + "\"}", 1)).build();
    String[] small = {SourceConfig.MAX_RECORD_BYTES.key(), "2048"};

    assertThat(map(delivery, small)).isInstanceOf(RecordMappingResult.Hold.class);
    assertThat(map(delivery, small[0], small[1], SourceConfig.OVERSIZE_POLICY.key(), "reject"))
        .isInstanceOf(RecordMappingResult.Reject.class);
    assertThat(map(delivery, small[0], small[1], SourceConfig.OVERSIZE_POLICY.key(), "fail"))
        .isInstanceOf(RecordMappingResult.Fail.class);
  }

  @Test
  void anOrdinaryMessageHasTheTimeAndAgeThatItsBrokerGives() {
    long sent = NOW - 1_500;
    Instant instant = Instant.ofEpochMilli(sent);
    for (NativeHeader time :
        List.of(
            new NativeHeader("sqs.sent.timestamp", sent),
            new NativeHeader("servicebus.enqueued.time", instant.atOffset(ZoneOffset.UTC)),
            new NativeHeader("pulsar.publish.time", sent),
            new NativeHeader("redis.stream.id", sent + "-3"),
            new NativeHeader("artemis.timestamp", instant),
            new NativeHeader("rabbitmq.timestamp", instant))) {
      Delivery delivery = delivery("plain").metadata(List.of(time)).build();

      assertThat(ownTime(delivery)).as(time.name()).isEqualTo(sent);
      assertThat(mapper().ageOf(delivery)).as(time.name()).isEqualTo(1.5);
      assertThat(produced(map(delivery, "message.format", "raw")).timestamp()).isNull();
    }
    assertThat(mapper().ageOf(delivery("plain").build())).isEqualTo(-1);
  }

  @Test
  void theProducersTimeComesFirstUnlessKafkaWouldRefuseIt() {
    assertThat(ownTime(stampedAt(NOW - 9_000))).isEqualTo(NOW - 9_000);
    assertThat(ownTime(stampedAt(NOW + 3_540_001))).isNull();
    assertThat(ownTime(stampedAt(-1))).isEqualTo(NOW);
  }

  @Test
  void insertFieldGetsTheRecordsTime() {
    for (String source : List.of("auto", "created_at", "received", "message")) {
      assertThat(insertedTime("plain", source)).isEqualTo(Instant.ofEpochMilli(NOW));
    }
    assertThat(insertedTime(TestEnvelopes.createdAt(NOW - 9_000), "received"))
        .isEqualTo(Instant.ofEpochMilli(NOW));
  }

  private static Instant insertedTime(String body, String source) {
    SourceRecord record =
        produced(
            map(
                delivery(body).build(),
                "message.format",
                "auto",
                "kafka.timestamp",
                source,
                "transforms",
                "hoist,time",
                "transforms.hoist.type",
                HoistField.Value.class.getName(),
                "transforms.time.type",
                InsertField.Value.class.getName()));
    try (HoistField<SourceRecord> hoist = new HoistField.Value<>();
        InsertField<SourceRecord> insert = new InsertField.Value<>()) {
      hoist.configure(Map.of("field", "body"));
      insert.configure(Map.of("timestamp.field", "time"));
      Date time = (Date) ((Struct) insert.apply(hoist.apply(record)).value()).get("time");
      return time == null ? null : time.toInstant();
    }
  }

  private static Delivery stampedAt(long millis) {
    return delivery("plain")
        .metadata(List.of(new NativeHeader("pulsar.publish.time", NOW)))
        .properties(
            MessageProperties.builder()
                .set(MessageProperty.TIMESTAMP, Instant.ofEpochMilli(millis))
                .build())
        .build();
  }

  private static Long ownTime(Delivery delivery) {
    return produced(map(delivery, "message.format", "raw", "kafka.timestamp", "message"))
        .timestamp();
  }

  @Test
  void aTimestampTheTopicWouldRefuseIsPoison() {
    long late = NOW + 3_540_001;

    assertThat(
            headers(
                produced(
                    map(
                        delivery(TestEnvelopes.createdAt(late)).build(),
                        "kafka.timestamp",
                        "created_at"))))
        .contains("bq-error-reason=timestamp_out_of_range");
    assertThat(produced(map(delivery(TestEnvelopes.createdAt(late - 1)).build())).topic())
        .isEqualTo("orders");
    assertThat(
            produced(
                    map(
                        delivery(TestEnvelopes.createdAt(late)).build(),
                        SourceConfig.TIMESTAMP.key(),
                        "received"))
                .topic())
        .isEqualTo("orders");
  }

  @Test
  void aTopicKafkaWouldRefuseIsPoison() {
    Delivery delivery = delivery(TestEnvelopes.numbered(1)).build();

    SourceRecord record = produced(map(delivery, SourceConfig.TOPIC.key(), "t.${urn}"));

    assertThat(record.topic()).as("the URN has colons").isEqualTo("q.dlq");
    assertThat(headers(record)).contains("bq-error-reason=illegal_topic");
  }

  static DeliveryBuilder delivery(String body) {
    return delivery(body.getBytes(StandardCharsets.UTF_8));
  }

  private static DeliveryBuilder delivery(byte[] body) {
    return Deliveries.of("q", body, "handle", 1).messageId("id-1");
  }

  static RecordMapper mapper(String... settings) {
    return new RecordMapper(
        new TestSourceConfig(TestSourceConfig.settings(envelopesOnly(settings))),
        EngineWalk.BINDING,
        null,
        Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC));
  }

  static RecordMappingResult map(Delivery delivery, String... settings) {
    return mapper(settings).map(delivery);
  }

  static SourceRecord produced(RecordMappingResult result) {
    assertThat(result).isInstanceOf(RecordMappingResult.Produce.class);
    return ((RecordMappingResult.Produce) result).record();
  }

  static List<String> headers(SourceRecord record) {
    List<String> all = new ArrayList<>();
    for (Header header : record.headers()) {
      all.add(header.key() + "=" + header.value());
    }
    return all;
  }
}
