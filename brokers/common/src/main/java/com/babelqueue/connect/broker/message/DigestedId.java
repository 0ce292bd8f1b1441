package com.babelqueue.connect.broker.message;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Computes a digest to send instead of an id that is too long for a broker or has illegal
 * characters. Equal ids give equal digests, so ordering and deduplication work as with the id
 * itself. Stateless.
 */
public final class DigestedId {
  private DigestedId() {}

  /** The SHA-256 digest of a text: 64 lower-case hexadecimal digits. */
  public static String of(String id) {
    return of(ExactText.bytes(id));
  }

  static String of(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("internal error: this JVM has no SHA-256", e);
    }
  }
}
