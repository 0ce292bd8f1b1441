package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The {@code mq_} headers and typed headers of the records that the second 1.0.0 wrote. */
class KafkaHeadersGoldenTest {
  private static final Instant TIME = Instant.parse("2026-03-01T09:30:00.123Z");
  private static final String BETWEEN = " | ";

  private static final MessageProperties PROPERTIES =
      MessageProperties.builder()
          .set(MessageProperty.CONTENT_TYPE, "application/json")
          .set(MessageProperty.CONTENT_ENCODING, "gzip")
          .set(MessageProperty.ID, new UUID(1, 2))
          .set(MessageProperty.CORRELATION_ID, new LabeledValue("ulong", BigInteger.TEN))
          .set(MessageProperty.REPLY_TO, "replies")
          .set(MessageProperty.TYPE, "créé")
          .set(MessageProperty.TIMESTAMP, TIME)
          .set(MessageProperty.PRIORITY, 5)
          .set(MessageProperty.TTL_MS, 60_000L)
          .set(MessageProperty.APP_ID, "shop")
          .set(MessageProperty.PERSISTENT, true)
          .set(MessageProperty.GROUP, "customer-7")
          .set(MessageProperty.REPLY_TO_GROUP, "session-1")
          .set(MessageProperty.TO, "orders")
          .set(MessageProperty.PARTITION_KEY, "eu")
          .bodyValue(BodyKind.MAP, Map.of("n", 1L))
          .build();

  private static final List<NativeHeader> HEADERS =
      List.of(
          new NativeHeader("text", "é 7"),
          new NativeHeader("flag", true),
          new NativeHeader("byte", (byte) -1),
          new NativeHeader("short", (short) 2),
          new NativeHeader("int", 3),
          new NativeHeader("long", Long.MIN_VALUE),
          new NativeHeader("integer", BigInteger.TWO.pow(64)),
          new NativeHeader("float", 0.1f),
          new NativeHeader("double", 1e-9),
          new NativeHeader("decimal", new BigDecimal("99.90")),
          new NativeHeader("time", TIME),
          new NativeHeader("uuid", new UUID(3, 4)),
          new NativeHeader("bytes", "abc".getBytes(UTF_8)),
          new NativeHeader("labeled", new LabeledValue("symbol", "s")),
          new NativeHeader("list", Arrays.asList(1, "1", null, new byte[] {0, -1})),
          new NativeHeader(
              "table", new LinkedHashMap<>(new TreeMap<>(Map.of("a", List.of(2L), "b", 0.5)))),
          new NativeHeader("mq_priority", "the sender's own"),
          new NativeHeader("bq-delay", "5000"));

  private final GoldenFile golden = GoldenFile.of("kafka-headers");

  /** With {@link KafkaHeaders.Bytes#BASE64} the type says that the caller encodes the bytes. */
  @ParameterizedTest
  @EnumSource(names = {"UNCHANGED", "BASE64"})
  void areUnchangedAndGiveTheMessageBack(KafkaHeaders.Bytes bytes) {
    List<String> written = new ArrayList<>();
    for (NativeHeader header :
        KafkaHeaders.write(new MessageHead(PROPERTIES, HEADERS), bytes, true)) {
      Object value = header.value();
      if (bytes == KafkaHeaders.Bytes.BASE64 && value instanceof byte[] raw) {
        value = Base64.getEncoder().encodeToString(raw);
      }
      written.add(header.name() + "=" + NativeText.of(value));
    }
    golden.assertUnchanged("bytes " + bytes, String.join(BETWEEN, written));

    MessageHead read =
        KafkaHeaders.read(
            Stream.of(golden.get("bytes " + bytes).split(" \\| ", -1))
                .map(header -> header.split("=", 2))
                .map(header -> new NativeHeader(header[0], header[1]))
                .toList());

    assertThat(read.properties()).isEqualTo(PROPERTIES);
    assertThat(read.headers()).usingRecursiveComparison().isEqualTo(HEADERS);
  }

  @Test
  void everyKindOfBodyKeepsItsName() {
    golden.assertStillHas("body kinds", Stream.of(BodyKind.values()).map(this::written).toList());
  }

  private String written(BodyKind kind) {
    MessageProperties properties =
        MessageProperties.builder().set(MessageProperty.BODY_KIND, kind).build();
    List<NativeHeader> headers =
        KafkaHeaders.write(
            new MessageHead(properties, List.of()), KafkaHeaders.Bytes.UNCHANGED, true);
    assertThat(KafkaHeaders.read(headers).properties()).isEqualTo(properties);
    return kind.name() + "=" + headers.getFirst().value();
  }
}
