package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/**
 * Encodes text so that different texts never give the same bytes. {@link String#getBytes} does not
 * guarantee that: it writes a question mark for an unpaired surrogate, which a JSON escape can
 * produce. Stateless.
 */
public final class ExactText {
  private ExactText() {}

  /** Whether the text has no unpaired surrogate, so that UTF-8 can encode it. */
  public static boolean isWellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return text.codePoints().noneMatch(ExactText::isUnpaired);
      }
    }
    return true;
  }

  public static boolean isUnpaired(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }

  /** Encodes text as UTF-8, with three bytes for an unpaired surrogate (WTF-8). */
  public static byte[] bytes(String text) {
    if (isWellFormed(text)) {
      return text.getBytes(UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int point : text.codePoints().toArray()) {
      if (isUnpaired(point)) {
        bytes.write(0xE0 | (point >> 12));
        bytes.write(0x80 | ((point >> 6) & 0x3F));
        bytes.write(0x80 | (point & 0x3F));
      } else {
        bytes.writeBytes(Character.toString(point).getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }
}
