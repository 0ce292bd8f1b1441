package com.babelqueue.connect.config;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads ASCII content, such as PEM or a token, without knowing its encoding. Stateless. */
public final class AsciiText {
  private AsciiText() {}

  /** Returns the text without a byte order mark, and without the zero bytes of UTF-16. */
  public static String of(byte[] bytes) {
    return new String(bytes, UTF_8).replaceAll("[\\x00\\uFEFF\\uFFFD]", "");
  }
}
