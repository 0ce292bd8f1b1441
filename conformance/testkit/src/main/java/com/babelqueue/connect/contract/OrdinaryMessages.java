package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.OrdinaryMessage.Labeled;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Makes up messages with all properties and header types, the same for the same seed. One thread.
 */
public final class OrdinaryMessages {

  private static final List<String> TEXTS =
      List.of(
          "007",
          "1.0",
          "true",
          "null",
          "[1]",
          "{\"a\":1}",
          "a b",
          "ğ€\uD83D\uDE00",
          "\"q\"\\",
          "a\nb",
          " x ",
          "2026-01-01T00:00:00Z");

  /** The last ones are names that the bridge uses itself. */
  private static final List<String> NAMES =
      List.of(
          "tenant",
          "x-retries",
          "a.b",
          "Mixed_Case",
          "lang",
          "task",
          "eta",
          "n1",
          "n2",
          "n3",
          "timelimit",
          "traceparent",
          "mq_type",
          "mq_types",
          "mq_header_mq_id",
          "bq-delay");

  private static final int OWN_NAMES = 4;
  private static final long HOUR_MS = 3_600_000;

  private final Random random;

  public OrdinaryMessages(long seed) {
    this.random = new Random(seed);
  }

  /**
   * Messages with different bodies. The first has none, the second an empty one, and the third no
   * properties and no headers.
   */
  public List<OrdinaryMessage> next(int count) {
    List<OrdinaryMessage> messages = new ArrayList<>();
    messages.add(new OrdinaryMessage(null, properties(), headers()));
    messages.add(new OrdinaryMessage(new byte[0], properties(), headers()));
    messages.add(new OrdinaryMessage("{\"orderId\":1}".getBytes(UTF_8), Map.of(), Map.of()));
    while (messages.size() < count) {
      messages.add(message(messages.size()));
    }
    return messages;
  }

  private OrdinaryMessage message(int number) {
    String kind = null;
    Object body = (number + " " + pick(TEXTS)).getBytes(UTF_8);
    switch (random.nextInt(8)) {
      case 0 -> kind = "text";
      case 1 -> kind = "bytes";
      case 2 -> {
        kind = "map";
        body =
            new TreeMap<>(
                Map.of(
                    "n",
                    number,
                    "text",
                    pick(TEXTS),
                    "long",
                    random.nextLong(),
                    "bytes",
                    bytes(),
                    "flag",
                    true));
      }
      case 3, 4 ->
          body = ByteBuffer.allocate(48).putInt(number).put((byte) 0xff).put(bytes()).array();
      case 5 -> body = Envelopes.range(number, number + 1).getFirst().getBytes(UTF_8);
      default -> {}
    }
    return new OrdinaryMessage(body, properties(), headers()).with("body.kind", kind);
  }

  private Map<String, Object> properties() {
    Map<String, Object> all = new TreeMap<>();
    all.put(
        "content.type",
        pick(
            List.of(
                "application/json", "application/x-protobuf", "text/plain; charset=iso-8859-1")));
    all.put("content.encoding", pick(List.of("utf-8", "gzip", "binary")));
    all.put("id", uuid().toString());
    all.put("correlation.id", pick(List.of(uuid().toString(), "007", "ID:request-1")));
    all.put("reply.to", "replies." + random.nextInt(10));
    all.put("type", pick(List.of("order.created", "ğ€ 1")));
    all.put("timestamp", instant());
    all.put("priority", random.nextInt(10));
    all.put("ttl.ms", HOUR_MS + random.nextLong(HOUR_MS));
    all.put("app.id", "shop");
    all.put("persistent", random.nextBoolean());
    all.put("group", "customer-" + random.nextInt(3));
    all.put("reply.to.group", "session-" + random.nextInt(3));
    all.put("to", "billing");
    all.put("partition.key", "p" + random.nextInt(3));
    int kept = random.nextInt(5);
    all.values().removeIf(value -> random.nextInt(4) >= kept);
    return all;
  }

  private Map<String, Object> headers() {
    Map<String, Object> headers = new TreeMap<>();
    int kept = random.nextInt(5);
    for (int i = 0; i < NAMES.size(); i++) {
      if (random.nextInt(i < NAMES.size() - OWN_NAMES ? 4 : 16) < kept) {
        headers.put(NAMES.get(i), value(0));
      }
    }
    return headers;
  }

  private Object value(int depth) {
    return switch (random.nextInt(depth == 0 ? 20 : depth < 3 ? 17 : 15)) {
      case 0 -> null;
      case 1 -> random.nextBoolean();
      case 2 -> (byte) random.nextInt();
      case 3 -> (short) random.nextInt();
      case 4 -> random.nextInt();
      case 5 -> random.nextLong() >> random.nextInt(64);
      case 6 -> random.nextFloat();
      case 7 -> random.nextDouble() * Math.pow(10, random.nextInt(40) - 20);
      case 8 -> BigDecimal.valueOf(random.nextInt(1_000_000) * 10L, random.nextInt(4));
      case 9 -> random.nextBoolean() ? instant() : instant().truncatedTo(ChronoUnit.SECONDS);
      case 10 -> random.nextBoolean() ? bytes() : pick(TEXTS).getBytes(UTF_8);
      case 11 -> uuid();
      case 12 -> "";
      case 15 -> Stream.generate(() -> value(depth + 1)).limit(random.nextInt(4)).toList();
      case 16 -> table(depth);
      case 17 ->
          pick(
              List.of(
                  new Labeled("Number", "42"),
                  new Labeled("Number", "1.5"),
                  new Labeled("Number.int", "7"),
                  new Labeled("String.json", "{}"),
                  new Labeled("Binary.png", bytes())));
      case 18 ->
          pick(
              List.of(
                  new Labeled("ubyte", 200),
                  new Labeled("ushort", 60_000),
                  new Labeled("uint", 4_000_000_000L),
                  new Labeled("ulong", new BigInteger("18446744073709551615")),
                  new Labeled("symbol", "s"),
                  new Labeled("char", "c")));
      default -> pick(TEXTS);
    };
  }

  private Map<String, Object> table(int depth) {
    Map<String, Object> table = new TreeMap<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      table.put(pick(TEXTS), value(depth + 1));
    }
    return table;
  }

  private Instant instant() {
    return Instant.ofEpochMilli(1_700_000_000_000L + random.nextInt(Integer.MAX_VALUE));
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private byte[] bytes() {
    byte[] bytes = new byte[1 + random.nextInt(40)];
    random.nextBytes(bytes);
    return bytes;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
