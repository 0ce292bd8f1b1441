package com.babelqueue.connect.benchmark.bridge;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.UUID;

/** The envelope that is moved: 330 bytes, as an SDK would send it. Stateless. */
final class Envelopes {
  /** The first eight digits of the message's id. */
  private static final String ID_START = "f1e2d3c4";

  static final byte[] SMALL =
      ("{\"job\":\"urn:babel:orders:created\",\"trace_id\":\"7b3f9c2e-1a4d-4e8b-9f6a-2c5d8e7f0a1b\","
              + "\"data\":{\"order_id\":1042,\"customer\":\"ACME\",\"total_cents\":1299,\"gift\":false,\"note\":\"please ring twice!!\"},"
              + "\"meta\":{\"id\":\""
              + ID_START
              + "-b5a6-4789-90ab-cdef01234567\",\"queue\":\"orders\","
              + "\"lang\":\"php\",\"schema_version\":1,\"created_at\":1717430400000},\"attempts\":0}")
          .getBytes(StandardCharsets.UTF_8);

  private static final String TEXT = new String(SMALL, StandardCharsets.UTF_8);
  private static final int TRACE_AT = TEXT.indexOf("7b3f9c2e");
  private static final int ID_AT = TEXT.indexOf(ID_START);

  private Envelopes() {}

  /**
   * The same with a number in its id. The rest of both ids is random, so it compresses as real ones
   * do.
   */
  static String numbered(int number) {
    SplittableRandom random = new SplittableRandom(number);
    String trace = new UUID(random.nextLong(), random.nextLong()).toString();
    String id =
        new UUID(
                (long) number << Integer.SIZE | Integer.toUnsignedLong(random.nextInt()),
                random.nextLong())
            .toString();
    return new StringBuilder(TEXT)
        .replace(TRACE_AT, TRACE_AT + trace.length(), trace)
        .replace(ID_AT, ID_AT + id.length(), id)
        .toString();
  }

  /** A {@link #numbered} one with another {@code data.order_id}. */
  static String ofOrder(int number, int order) {
    return numbered(number).replace("\"order_id\":1042", "\"order_id\":" + order);
  }

  /** The number of a {@link #numbered} one. */
  static int numberOf(byte[] body) {
    return Integer.parseInt(new String(body, ID_AT, ID_START.length(), StandardCharsets.UTF_8), 16);
  }

  /** The same of about so many KiB. */
  static byte[] large(int kib) {
    return new String(SMALL, StandardCharsets.UTF_8)
        .replace("ACME", "x".repeat(kib * 1024))
        .getBytes(StandardCharsets.UTF_8);
  }
}
