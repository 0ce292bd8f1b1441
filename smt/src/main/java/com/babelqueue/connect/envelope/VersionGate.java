package com.babelqueue.connect.envelope;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rule that refuses messages of another schema version before their body is decoded (GATE-1 to
 * GATE-6, GATE-11, GATE-12).
 *
 * <p>It checks only the native version field; a pass says nothing about the body (GATE-6).
 * Stateless.
 */
public final class VersionGate {
  private static final String SUPPORTED = "1";

  private VersionGate() {}

  /**
   * Whether a message with this version may be decoded.
   *
   * @param value null passes as absent (GATE-2); text, as String or UTF-8 bytes, passes when blank
   *     (GATE-3) or exactly {@code 1}, neither trimmed nor parsed (GATE-4); of other types only the
   *     integral Java numbers equal to 1 pass (GATE-5), so a client's own unsigned types must be
   *     converted before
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

  /**
   * Whether all values of a repeated field pass. No values count as absent, which passes (GATE-11).
   */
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
