package com.babelqueue.connect.broker.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Looks for the name {@code schema_version} in JSON without parsing it. The search covers an
 * ordinary message's whole body, so it reads eight bytes at a time. Stateless.
 */
final class VersionSearch {
  private static final byte[] NAME_END = "_version".getBytes(StandardCharsets.US_ASCII);

  /**
   * The start of a JSON escape for an ASCII character. The name may be spelled with such escapes.
   */
  private static final byte[] ASCII_ESCAPE = {'\\', 'u', '0', '0'};

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final long EACH_BYTE = 0x0101010101010101L;

  private VersionSearch() {}

  /** Whether {@code schema_version} may occur in the JSON; false only if it is certainly absent. */
  static boolean mayOccurIn(byte[] json) {
    int at = 0;
    for (; at <= json.length - Long.BYTES - ASCII_ESCAPE.length; at += Long.BYTES) {
      // Searches for byte pairs, since single underscores, backslashes and other escapes are
      // common.
      boolean escape = hasPair(json, at, '\\', 'u') && hasPair(json, at + 2, '0', '0');
      if ((escape || hasPair(json, at, '_', 'v')) && startsBetween(json, at, at + Long.BYTES)) {
        return true;
      }
    }
    return startsBetween(json, at, json.length);
  }

  /** Whether the pair starts at one of the eight positions from {@code at}. */
  private static boolean hasPair(byte[] json, int at, char first, char second) {
    long bytes = (long) LONGS.get(json, at);
    long following = (long) LONGS.get(json, at + 1);
    long difference = (bytes ^ (EACH_BYTE * first)) | (following ^ (EACH_BYTE * second));
    // A zero byte in difference is a match. Subtracting 1 from each byte sets a clear high bit only
    // if some byte was zero.
    return ((difference - EACH_BYTE) & ~difference & (EACH_BYTE << 7)) != 0;
  }

  private static boolean startsBetween(byte[] json, int from, int to) {
    for (int at = from; at < to; at++) {
      if ((json[at] == '_' && hasAt(json, at, NAME_END))
          || (json[at] == '\\' && hasAt(json, at, ASCII_ESCAPE))) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasAt(byte[] json, int at, byte[] part) {
    return Arrays.equals(json, at, Math.min(at + part.length, json.length), part, 0, part.length);
  }
}
