package com.babelqueue.connect.benchmark.bridge;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The messages that a run moves. Immutable.
 *
 * @param body the body of each number
 * @param number the number of each body
 * @param bytes the size of every body
 * @param partitions how many the topic has
 * @param settings what a connector needs for these messages
 */
@NullMarked
record Load(
    IntFunction<String> body,
    ToIntFunction<byte[]> number,
    int bytes,
    int partitions,
    Map<String, String> settings) {

  static final Load ENVELOPES =
      new Load(Envelopes::numbered, Envelopes::numberOf, Envelopes.SMALL.length, 1, Map.of());

  /** The JSON Schema of {@link #orders}. */
  static final String ORDER_SCHEMA =
      """
      {"title": "com.example.Order", "type": "object", "required": ["id", "customer", "total", "placed", "items"],
       "properties": {
         "id": {"type": "integer"}, "customer": {"type": "string"}, "total": {"type": "number", "multipleOf": 0.01},
         "placed": {"type": "string", "format": "date-time"}, "note": {"type": "string"},
         "items": {"type": "array", "items": {"type": "object", "required": ["sku", "quantity"],
           "properties": {"sku": {"type": "string"}, "quantity": {"type": "integer"}, "gift": {"type": "boolean"}}}}}}
      """;

  private static final String START = "{\"id\":";

  /** Gives every id ten digits. */
  private static final int FIRST_ID = 1_000_000_000;

  private static final String ITEM = "{\"sku\":\"sku-%06d\",\"quantity\":%d,\"gift\":false}";

  static final Load ORDERS = orders(ENVELOPES.bytes());

  /** Ordinary JSON of exactly this size: an order with as many items as fit. */
  static Load orders(int bytes) {
    int room = bytes - head(0).length();
    String end = "],\"note\":\"%s\"}";
    StringBuilder items = new StringBuilder(item(0));
    for (int i = 1; items.length() + item(i).length() + end.length() < room; i++) {
      items.append(',').append(item(i));
    }
    String tail = items + end.formatted("x".repeat(room - items.length() - end.length() + 2));
    return new Load(
        number -> head(number) + withOwnItems(tail, number),
        body ->
            Integer.parseInt(new String(body, START.length(), 10, StandardCharsets.UTF_8))
                - FIRST_ID,
        bytes,
        1,
        Map.of("message.format", "auto"));
  }

  private static String head(int number) {
    SplittableRandom random = new SplittableRandom(number);
    return START
        + (FIRST_ID + number)
        + ",\"customer\":\""
        + new UUID(random.nextLong(), random.nextLong())
        + "\",\"total\":"
        + random.nextInt(100, 1_000)
        + "."
        + random.nextInt(10, 100)
        + ",\"placed\":\"2026-01-31T08:00:00."
        + random.nextInt(100, 1_000)
        + "Z\",\"items\":[";
  }

  /** Equal items in every order would compress better than real orders do. */
  private static String withOwnItems(String items, int number) {
    SplittableRandom random = new SplittableRandom(~number);
    StringBuilder own = new StringBuilder(items);
    for (int at = items.indexOf('-'); at >= 0; at = items.indexOf('-', at + 1)) {
      for (int digit = 1; digit <= 6; digit++) {
        own.setCharAt(at + digit, Character.forDigit(random.nextInt(10), 10));
      }
    }
    return own.toString();
  }

  private static String item(int index) {
    return ITEM.formatted(index * 7_919 % 1_000_000, index % 9 + 1);
  }

  /** As a table shows it. */
  String size() {
    return bytes < 1_000 ? bytes + " bytes" : bytes / 1_000 + " KB";
  }

  /** The setting with which a source spreads {@link #orders} over several partitions. */
  Map<String, String> spreadingKey(String direction) {
    return direction.equals("source") && partitions > 1
        ? Map.of("kafka.key", "body.customer")
        : Map.of();
  }

  Load onPartitions(int count) {
    return new Load(body, number, bytes, count, settings);
  }
}
