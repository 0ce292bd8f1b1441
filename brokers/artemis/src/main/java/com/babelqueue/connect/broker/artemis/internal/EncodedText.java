package com.babelqueue.connect.broker.artemis.internal;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Tells which bytes the client takes for a string, without making that string. Stateless. */
public final class EncodedText {
  private static final int CHARS_AT_ONCE = 512;

  private EncodedText() {}

  /** Whether the remaining bytes are strict UTF-8. Moves the buffer's position. */
  public static boolean isValid(ByteBuffer bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    CharBuffer discarded = CharBuffer.allocate(Math.min(CHARS_AT_ONCE, bytes.remaining()));
    CoderResult result;
    do {
      result = decoder.decode(bytes, discarded.clear(), true);
    } while (result.isOverflow());
    return result.isUnderflow();
  }
}
