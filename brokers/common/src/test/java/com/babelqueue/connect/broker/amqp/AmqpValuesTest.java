package com.babelqueue.connect.broker.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.KafkaHeaders;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.envelope.VersionGate;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnknownDescribedType;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.UnsignedShort;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class AmqpValuesTest {
  private static final Instant TIME = Instant.parse("2026-11-30T10:00:00.123Z");

  static Stream<Arguments> plainValues() {
    UUID id = UUID.randomUUID();
    return Stream.of(
        Arguments.of(null, null),
        Arguments.of("text", "text"),
        Arguments.of(true, true),
        Arguments.of((byte) -1, (byte) -1),
        Arguments.of(7L, 7L),
        Arguments.of(0.5f, 0.5f),
        Arguments.of(id, id),
        Arguments.of(UnsignedByte.valueOf((byte) -1), 255),
        Arguments.of(UnsignedShort.valueOf((short) -1), 65_535),
        Arguments.of(UnsignedInteger.valueOf(-1), 4_294_967_295L),
        Arguments.of(UnsignedLong.valueOf(7), 7L),
        Arguments.of(UnsignedLong.valueOf(-1L), new BigInteger("18446744073709551615")),
        Arguments.of(Date.from(TIME), TIME),
        Arguments.of(TIME.atOffset(ZoneOffset.ofHours(3)), TIME),
        Arguments.of(described("com.microsoft:timespan", 900_000_000L), "PT1M30S"),
        Arguments.of(described("com.microsoft:uri", "urn:x"), "urn:x"),
        Arguments.of(
            described("com.microsoft:datetime-offset", 621_355_968_000_000_001L),
            Instant.ofEpochSecond(0, 100)),
        Arguments.of(described("of:nobody", UnsignedInteger.ONE), 1L),
        Arguments.of(new AmqpValue(true), HexFormat.of().parseHex("00537741")),
        Arguments.of(
            Map.of(Date.from(TIME), 1, new Binary(new byte[] {-1}), 2),
            Map.of("2026-11-30T10:00:00.123Z", 1, "/w==", 2)),
        Arguments.of(Map.of(List.of(1), 2), List.of(List.of(List.of(1), 2))),
        Arguments.of(Symbol.valueOf("sym"), "sym"),
        Arguments.of('c', "c"),
        Arguments.of(List.of(UnsignedByte.valueOf((byte) 1)), List.of(1)),
        Arguments.of(new Object[] {1, Symbol.valueOf("s")}, List.of(1, "s")),
        Arguments.of(Map.of(Symbol.valueOf("k"), UnsignedLong.ZERO), Map.of("k", 0L)));
  }

  @ParameterizedTest
  @MethodSource("plainValues")
  void valuesKeepTheirMeaningInPlainTypes(Object amqp, Object plain) {
    assertThat(AmqpValues.plain(amqp)).isEqualTo(plain);
  }

  @Test
  void binariesAreCutFromTheirArray() {
    assertThat((byte[]) AmqpValues.plain(new Binary(new byte[] {1, 2, 3, 4}, 1, 2)))
        .containsExactly(2, 3);
  }

  static Stream<Arguments> decimals() {
    return Stream.of(
        // Coefficient 12345, exponent -2 of bias 101.
        Arguments.of(new Decimal32((99 << 23) | 12_345), new BigDecimal("123.45")),
        Arguments.of(new Decimal32((1 << 31) | (101 << 23) | 1), new BigDecimal("-1")),
        // The long form: the coefficient has an implied leading 100.
        Arguments.of(
            new Decimal32((0b11 << 29) | (101 << 21) | 1_611_391), new BigDecimal("9999999")),
        Arguments.of(new Decimal64((398L << 53) | 1), BigDecimal.ONE),
        Arguments.of(new Decimal128(6_176L << 49, 42), new BigDecimal("42")),
        // Eight digits, which IEEE 754 reads as zero.
        Arguments.of(new Decimal32((0b11 << 29) | (101 << 21) | 1_611_392), BigDecimal.ZERO),
        Arguments.of(new Decimal32(0b11110 << 26), "Infinity"),
        Arguments.of(new Decimal32(0b11111 << 26), "NaN"));
  }

  @ParameterizedTest
  @MethodSource("decimals")
  void decimalsAreReadFromTheirBits(Object amqp, Object plain) {
    assertThat(AmqpValues.plain(amqp)).isEqualTo(plain);
  }

  static Stream<Object> passing() {
    return Stream.of(
        (byte) 1,
        (short) 1,
        1,
        1L,
        UnsignedByte.valueOf((byte) 1),
        UnsignedShort.valueOf((short) 1),
        UnsignedInteger.ONE,
        UnsignedLong.valueOf(1),
        "1",
        " ");
  }

  @ParameterizedTest
  @MethodSource("passing")
  void anyIntegralOnePassesTheGate(Object version) {
    assertThat(VersionGate.passes(AmqpValues.plain(version))).isTrue();
  }

  static Stream<Object> refused() {
    return Stream.of(
        0,
        2L,
        1.0f,
        1.0,
        1.5,
        new Decimal64((398L << 53) | 1),
        true,
        UnsignedLong.valueOf(-1L),
        // Truncated to 32 bits it would be 1.
        UnsignedLong.valueOf(4_294_967_297L),
        UnsignedInteger.valueOf(-1),
        new Binary(new byte[] {1}),
        List.of(1),
        "01",
        " 1");
  }

  @ParameterizedTest
  @MethodSource("refused")
  void everythingElseIsRefused(Object version) {
    assertThat(VersionGate.passes(AmqpValues.plain(version))).isFalse();
  }

  @Test
  void aNullVersionIsAbsent() {
    assertThat(VersionGate.passes(AmqpValues.plain(null))).isTrue();
  }

  @ParameterizedTest
  @MethodSource("exact")
  void theseTypesAreApplicationProperties(Object value) {
    assertThat(AmqpValues.DOT_NET.amqp(value)).isNotInstanceOf(String.class);
    assertThat(AmqpValues.DOT_NET.isProperty(value)).isTrue();
  }

  static Stream<Object> exact() {
    return Stream.of(
        new BigDecimal("-79228162514264337593543950.335"),
        new BigDecimal("0.00"),
        Instant.parse("0001-01-01T00:00:00Z"),
        new LabeledValue("ulong", 7L),
        new LabeledValue("timespan", "PT256204778H48M5.4775807S"),
        new LabeledValue("timespan", Duration.ofMillis(-500).toString()),
        new LabeledValue("datetime-offset", Instant.parse("1969-01-01T00:00:00.0000001Z")),
        new LabeledValue("uri", "https://example.com/a"));
  }

  /** A record may claim any label for any value. */
  @ParameterizedTest
  @MethodSource("inexact")
  void theseTravelAsTextWithTheirTypeNoted(Object value) {
    assertThat(AmqpValues.DOT_NET.isProperty(value)).isFalse();
  }

  static Stream<Object> inexact() {
    return Stream.of(
        List.of(1),
        Map.of(),
        new BigDecimal("1".repeat(35)),
        new BigDecimal("1e-7000"),
        Instant.MAX,
        Instant.parse("2026-01-01T00:00:00.000001Z"),
        new LabeledValue("ubyte", 256),
        new LabeledValue("ulong", -1L),
        new LabeledValue("symbol", "ğ"),
        new LabeledValue("char", ""),
        new LabeledValue("timespan", "PT999999999999H"),
        new LabeledValue("uri", "a b"),
        new LabeledValue("Number", "1"));
  }

  private static Object described(String type, Object value) {
    return new UnknownDescribedType(Symbol.valueOf(type), value);
  }

  @Test
  void keysWithTheSameTextLoseNoEntry() {
    Map<Object, Object> map = new LinkedHashMap<>();
    map.put(1, "number");
    map.put("1", "text");

    assertThat(NativeText.of(AmqpValues.plain(map))).isEqualTo("[[1,\"number\"],[\"1\",\"text\"]]");
    assertThat(AmqpValues.STANDARD.keepsShape(List.of(map))).isFalse();
  }

  @ParameterizedTest
  @EnumSource(AmqpValues.class)
  void everyDecimalComesBackFromKafkaWithItsWidthAndValue(AmqpValues values) {
    Random random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      Object sent =
          switch (i % 3) {
            case 0 -> new Decimal32(random.nextInt());
            case 1 -> new Decimal64(random.nextLong());
            default -> new Decimal128(random.nextLong(), random.nextLong());
          };

      Object restored = throughKafka(values.typed(sent));

      assertThat(values.amqp(restored)).hasSameClassAs(sent);
      assertThat(values.isProperty(restored)).isTrue();
      assertThat(NativeText.of(AmqpValues.plain(values.amqp(restored))))
          .isEqualTo(NativeText.of(AmqpValues.plain(sent)));
    }
  }

  private static Object throughKafka(Object value) {
    MessageHead head =
        new MessageHead(MessageProperties.NONE, List.of(new NativeHeader("h", value)));
    List<NativeHeader> written =
        KafkaHeaders.write(head, KafkaHeaders.Bytes.TEXT, true).stream()
            .map(header -> new NativeHeader(header.name(), NativeText.of(header.value())))
            .toList();
    return KafkaHeaders.read(written).headers().getFirst().value();
  }

  @ParameterizedTest
  @EnumSource(AmqpValues.class)
  void aDecimalThatAnEarlierReleaseWroteAsItsBitsIsStillADecimal(AmqpValues values) {
    List<NativeHeader> record =
        List.of(
            new NativeHeader("price", HexFormat.of().parseHex("31803039")),
            new NativeHeader("mq_types", "{\"price\":\"bytes:decimal32\"}"));

    Object price = KafkaHeaders.read(record).headers().getFirst().value();

    assertThat(values.isProperty(price)).isTrue();
    assertThat(values.amqp(price)).isEqualTo(new Decimal32((99 << 23) | 12_345));
  }

  /** As in a body, where no check for exact properties comes first. */
  @Test
  void whatATypeCannotHoldBecomesItsTextAndNoOtherValue() {
    List<Object> values =
        List.of(
            new LabeledValue("decimal32", new BigDecimal("1.2345678")),
            new LabeledValue("decimal32", new BigDecimal("1e200")),
            new LabeledValue("timespan", "PT999999999999H"),
            new LabeledValue("datetime-offset", Instant.MAX),
            Instant.parse("2026-01-01T00:00:00.000001Z"));

    assertThat(AmqpValues.STANDARD.amqp(values))
        .isEqualTo(values.stream().map(NativeText::of).toList());
    assertThat(NativeText.of(AmqpValues.plain(AmqpValues.DOT_NET.amqp(values))))
        .isEqualTo(
            "[1.2345678,1E+200,\"PT999999999999H\",\"+1000000000-12-31T23:59:59.999999999Z\","
                + "\"2026-01-01T00:00:00.000001Z\"]");
  }
}
