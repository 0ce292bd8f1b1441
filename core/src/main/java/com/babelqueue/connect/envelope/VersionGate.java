package com.babelqueue.connect.envelope;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rule that refuses messages with a schema version other than 1 before their body is decoded
 * (GATE-1 to GATE-6, GATE-11, GATE-12).
 *
 * <p>It checks only the version in the message's header or broker property, never the body
 * (GATE-6). Stateless.
 */
public final class VersionGate {
  private static final String SUPPORTED = "1";

  private VersionGate() {}

  /**
   * Whether a message with this version may be decoded.
   *
   * @param value the version. Null passes (GATE-2). Text, as String or UTF-8 bytes, passes if blank
   *     (GATE-3) or exactly {@code 1}, without trimming or parsing (GATE-4). Otherwise only Java
   *     integers equal to 1 pass (GATE-5), so convert a client's unsigned types first.
   */
  public static boolean passes(@Nullable Object value) {
    if (value == null) {
      return true;
    }
    if (value instanceof CharSequence || value instanceof byte[] || value instanceof ByteBuffer) {
      String text = HeaderText.of(value);
      return text != null && (AsciiWhitespace.isBlank(text) || text.equals(SUPPORTED));
    }
    return isIntegralOne(value);
  }

  /** Whether all values of a repeated version header pass. An empty list passes (GATE-11). */
  public static boolean passesAll(Iterable<?> values) {
    for (Object value : values) {
      if (!passes(value)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isIntegralOne(Object value) {
    if (value instanceof BigInteger integer) {
      return integer.equals(BigInteger.ONE);
    }
    return Integers.isIntegral(value) && ((Number) value).longValue() == 1;
  }
}
