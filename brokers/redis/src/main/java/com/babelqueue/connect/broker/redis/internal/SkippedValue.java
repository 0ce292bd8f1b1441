package com.babelqueue.connect.broker.redis.internal;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * The placeholder for a value too large to read: a random prefix, then the value's size. The prefix
 * never leaves this process, so no real value can match it. Placeholders of one size are equal.
 * Stateless.
 */
public final class SkippedValue {
  private static final byte[] PREFIX = new byte[16];

  static {
    new SecureRandom().nextBytes(PREFIX);
  }

  private SkippedValue() {}

  /** Returns the placeholder for a value of this many bytes. */
  public static byte[] of(long size) {
    return ByteBuffer.allocate(PREFIX.length + Long.BYTES).put(PREFIX).putLong(size).array();
  }

  public static boolean is(byte[] value) {
    return value.length == PREFIX.length + Long.BYTES
        && Arrays.equals(value, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** Returns a value's size on the server, whether it is a placeholder or not. */
  public static long size(byte[] value) {
    return is(value) ? ByteBuffer.wrap(value).getLong(PREFIX.length) : value.length;
  }
}
