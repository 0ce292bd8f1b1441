package com.babelqueue.connect.source.mapping;

import static com.babelqueue.connect.source.mapping.RecordMapperTest.delivery;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.headers;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.map;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.produced;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.time.Clock;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dead letters obey the header filters, and keep what their readers and a redrive need. */
class DeadLetterFilterTest {

  private static final String INVALID =
      TestEnvelopes.numbered(1).replace("\"schema_version\":1", "\"schema_version\":2");

  /** Bytes, so that the header of types would name it too. */
  private static final NativeHeader TOKEN =
      new NativeHeader("Authorization", "Bearer secret".getBytes(UTF_8));

  private static final NativeHeader TENANT = new NativeHeader("tenant", "acme");

  @ParameterizedTest
  @CsvSource({
    "headers.exclude, Authorization, auto,       false",
    "headers.include, tenant,        auto,       false",
    "headers.exclude, Auth*,         babelqueue, false",
    "headers.include, tenant,        babelqueue, true"
  })
  void aWholeDeadLetterHasNoFilteredHeader(String key, String value, String format, String sdk) {
    SourceRecord letter =
        letter(
            delivery(INVALID).headers(List.of(TOKEN, TENANT)),
            key,
            value,
            "message.format",
            format,
            "poison.sdk.format",
            sdk);

    assertThat(headers(letter))
        .contains("tenant=acme")
        .noneMatch(header -> header.contains("Authorization"));
  }

  /** Headers that are too large for a part are written once, before the body. */
  @ParameterizedTest
  @CsvSource({"20000, 1", "1, 20000"})
  void thePartsOfASplitDeadLetterHaveNoFilteredHeader(int bodyBytes, int headerBytes) {
    RecordMapper mapper =
        new RecordMapper(
            new TestSourceConfig(
                TestSourceConfig.settings(
                    "max.record.bytes", "8192", "headers.exclude", "Authorization")),
            EngineWalk.BINDING,
            null,
            Clock.systemUTC());
    NativeHeader note = new NativeHeader("note", "n".repeat(headerBytes));

    List<SourceRecord> parts =
        mapper.letterOfRefused(
            delivery("x".repeat(bodyBytes)).headers(List.of(TOKEN, TENANT, note)).build());

    assertThat(parts).hasSizeGreaterThan(1);
    assertThat(
            parts.stream()
                .map(part -> headers(part) + EngineWalk.bodies(List.of(part)).getFirst())
                .collect(Collectors.joining()))
        .contains("acme")
        .doesNotContain("Authorization");
  }

  @ParameterizedTest
  @CsvSource({"headers.exclude, *", "headers.include, other"})
  void aDeadLetterKeepsWhatReadersAndARedriveNeed(String key, String value) {
    DeliveryBuilder message =
        delivery(INVALID)
            .properties(
                MessageProperties.builder().set(MessageProperty.CONTENT_ENCODING, "gzip").build())
            .headers(
                List.of(
                    TOKEN,
                    TENANT,
                    new NativeHeader("x-attempts", 2),
                    new NativeHeader("scripted.schema", "avro"),
                    new NativeHeader("scripted.layout", "fields")))
            .metadata(List.of(new NativeHeader("scripted.user.id", "alice")));

    SourceRecord letter =
        letter(
            message,
            key,
            value,
            "message.format",
            "auto",
            "kafka.topic",
            "shop.${queue}.${header.tenant}",
            "kafka.topic.allowed",
            "shop.*");

    assertThat(headers(letter))
        .filteredOn(header -> !header.startsWith("bq-error-"))
        .containsExactlyInAnyOrder(
            "mq_content_encoding=gzip",
            "tenant=acme",
            "x-attempts=2",
            "scripted.schema=avro",
            "scripted.layout=fields",
            "mq_types={\"x-attempts\":\"int32\"}");
  }

  @ParameterizedTest
  @CsvSource({"traceparent, Auth*", "*, '*,Authorization'"})
  void aDeadLetterKeepsAPayloadThatIsInItsHeaders(String include, String exclude) {
    DeliveryBuilder message =
        delivery("").headers(List.of(TOKEN, new NativeHeader("payload", "7")));
    String[] settings = {
      "message.format", "babelqueue", "headers.include", include, "headers.exclude", exclude
    };

    assertThat(headers(letter(message, settings))).doesNotContain("payload=7");
    assertThat(headers(letter(message.payloadInHeaders(), settings)))
        .contains("payload=7")
        .noneMatch(header -> header.contains("Authorization"));
  }

  @Test
  void theFilterSeesAHeadersOldName() {
    SourceRecord letter =
        letter(
            delivery(INVALID).headers(List.of(TOKEN, TENANT)),
            "headers.include",
            "tenant",
            "headers.rename",
            "tenant=x-tenant,Authorization=tenant");

    assertThat(headers(letter))
        .filteredOn(header -> header.contains("tenant"))
        .containsExactly("x-tenant=acme");
  }

  private static SourceRecord letter(DeliveryBuilder message, String... settings) {
    SourceRecord letter = produced(map(message.build(), settings));
    assertThat(letter.headers().lastWithName("bq-error-reason")).isNotNull();
    return letter;
  }
}
