package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.envelope.HeaderText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A message through any chain of brokers that hold different things, with Kafka between them. */
class NativeFieldsTest {

  private static final NativeFields TEXT_ONLY = NativeFields.builder().build();

  private static final NativeFields COARSE =
      NativeFields.builder()
          .fields(
              time -> ((Instant) time).truncatedTo(ChronoUnit.SECONDS), MessageProperty.TIMESTAMP)
          .fields(priority -> Math.min(9, (Integer) priority), MessageProperty.PRIORITY)
          .fields(NativeText::of, MessageProperty.ID)
          .headers(
              value -> value instanceof Long || value instanceof Double || value instanceof byte[])
          .build();

  private static final NativeFields LABELED =
      NativeFields.builder()
          .fields(MessageProperty.TYPE)
          .headers(
              value -> value instanceof LabeledValue labeled && labeled.label().equals("Number"))
          .substitutes(value ->
              value instanceof Integer ? new LabeledValue("Number", value.toString()) : null)
          .build();

  private static final List<NativeFields> BROKERS = List.of(TEXT_ONLY, COARSE, LABELED);

  private static final List<String> NAMES =
      List.of(
          "a",
          "b",
          "c",
          "mq_id",
          "mq_type",
          "mq_priority",
          "mq_types",
          "mq_header_mq_id",
          "mq_header_x",
          "mq_other",
          "bq-delay");

  private static final List<Object> VALUES =
      Arrays.asList(
          null,
          "",
          "7",
          "null",
          "{}",
          "{\"a\":\"int32\"}",
          true,
          (byte) -1,
          (short) 2,
          3,
          Long.MIN_VALUE,
          -0.0f,
          Double.NaN,
          1e300,
          new BigDecimal("1.50"),
          new BigDecimal("7e2000000000"),
          BigInteger.TWO.pow(64),
          Instant.ofEpochMilli(1),
          new UUID(1, 2),
          new byte[0],
          new byte[] {'7'},
          new byte[] {(byte) 0xff},
          new LabeledValue("Number", "007"),
          new LabeledValue("Number.int", "7"),
          new LabeledValue("ubyte", 200),
          new LabeledValue("Binary.a:b", new byte[] {(byte) 0xfe}));

  @Test
  void nothingIsLostOnAnyChainOfBrokers() {
    for (int seed = 0; seed < 5_000; seed++) {
      Random random = new Random(seed);
      MessageHead original = head(random);
      MessageHead head = original;
      for (int hop = 0; hop < 3; hop++) {
        NativeFields broker = pick(random, BROKERS);
        head = broker.read(broker.write(throughKafka(head, random.nextBoolean())));
        assertThat(describe(head)).as("seed %d", seed).isEqualTo(describe(original));
        assertThat(head.properties()).as("seed %d", seed).isEqualTo(original.properties());
      }
    }
  }

  @Test
  void aNumberStaysANumberWhereTheBrokerHasOne() {
    MessageHead written =
        COARSE.write(
            new MessageHead(
                MessageProperties.NONE,
                List.of(
                    new NativeHeader("a", new LabeledValue("Number", "7")),
                    new NativeHeader("b", new BigDecimal("1.5")),
                    new NativeHeader("c", new LabeledValue("Number", "007")))));

    assertThat(written.headers()).extracting(NativeHeader::value).startsWith(7L, 1.5, "007");
  }

  @Test
  void aHeaderDoesNotOverruleAFieldThatContradictsIt() {
    MessageHead received =
        new MessageHead(
            MessageProperties.builder().set(MessageProperty.PRIORITY, 1).build(),
            List.of(new NativeHeader("mq_priority", "200")));

    assertThat(COARSE.read(received)).isEqualTo(received);
    assertThat(COARSE.write(received)).isEqualTo(received);
  }

  @Test
  void aValueThatNoLongerMatchesItsTypeStaysAsItIs() {
    MessageHead read =
        KafkaHeaders.read(
            List.of(
                new NativeHeader("a", "seven"),
                new NativeHeader("b", "[1,2]"),
                new NativeHeader("c", "1"),
                new NativeHeader("d", "9".repeat(2_000)),
                new NativeHeader(
                    "mq_types",
                    "{\"a\":\"int32\",\"b\":[\"int8\"],\"c\":\"int128\",\"d\":\"decimal\"}")));

    assertThat(read.headers())
        .extracting(NativeHeader::value)
        .containsExactly("seven", "[1,2]", "1", "9".repeat(2_000));
  }

  @Test
  void aStructuredBodyIsRestoredWithItsTypes() {
    Map<String, Object> body = Map.of("n", (short) 1, "list", List.of(2L, "3"));

    MessageProperties properties =
        MessageProperties.builder().bodyValue(BodyKind.MAP, body).build();

    assertThat(properties.bodyValue(NativeText.of(body).getBytes(UTF_8))).isEqualTo(body);
    assertThat(properties.bodyValue("{\"other\":1}".getBytes(UTF_8))).isNull();
  }

  /** As the converters hand headers to a sink. */
  private static MessageHead throughKafka(MessageHead head, boolean asText) {
    List<NativeHeader> read = new ArrayList<>();
    for (NativeHeader header :
        KafkaHeaders.write(
            head, asText ? KafkaHeaders.Bytes.TEXT : KafkaHeaders.Bytes.UNCHANGED, true)) {
      Object value =
          header.value() instanceof LabeledValue labeled ? labeled.value() : header.value();
      boolean unchanged =
          value == null || (!asText && value instanceof byte[] && HeaderText.of(value) == null);
      read.add(new NativeHeader(header.name(), unchanged ? value : NativeText.of(value)));
    }
    return KafkaHeaders.read(read);
  }

  private static MessageHead head(Random random) {
    MessageProperties.Builder properties = MessageProperties.builder();
    Map.of(
            MessageProperty.ID,
            Objects.requireNonNullElse(pick(random, VALUES), "id"),
            MessageProperty.TYPE,
            "7",
            MessageProperty.PRIORITY,
            random.nextInt(20),
            MessageProperty.TIMESTAMP,
            Instant.ofEpochMilli(random.nextInt(3) * 500L))
        .forEach(properties::set);
    int absent = random.nextInt();
    return new MessageHead(
        properties
            .build()
            .without(property -> (absent >> MessageProperty.ALL.indexOf(property) & 1) == 0),
        NAMES.stream()
            .filter(name -> random.nextInt(3) == 0)
            .map(name -> new NativeHeader(name, value(random, 0)))
            .toList());
  }

  private static Object value(Random random, int depth) {
    int form = depth > 2 ? 0 : random.nextInt(8);
    if (form == 6) {
      return Arrays.asList(value(random, depth + 1), value(random, depth + 1));
    }
    return form == 7
        ? Collections.singletonMap("k\"", value(random, depth + 1))
        : pick(random, VALUES);
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<String> describe(MessageHead head) {
    return head.headers().stream()
        .map(header ->
            header.name()
                + " "
                + NativeText.json(Arrays.asList(header.value(), ValueTypes.of(header.value()))))
        .sorted()
        .toList();
  }
}
