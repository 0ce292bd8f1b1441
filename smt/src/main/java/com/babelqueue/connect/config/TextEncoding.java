package com.babelqueue.connect.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Detects and decodes text in UTF-8, UTF-16 or UTF-32, with or without a byte order mark.
 * Stateless.
 */
public final class TextEncoding {

  private static final String MARK = "\uFEFF";

  /**
   * The encodings to detect. UTF-32LE comes first, since its byte order mark begins with that of
   * UTF-16LE.
   */
  private static final List<Charset> WIDE =
      List.of(Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE);

  private TextEncoding() {}

  /**
   * Decodes the bytes, and removes any byte order mark.
   *
   * @throws IllegalArgumentException if the bytes are invalid in the detected encoding (by default
   *     UTF-8); the message needs a prefix such as "The file"
   */
  public static String decode(byte[] bytes) {
    Charset charset = of(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean failed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
    String decoded = text.flip().toString();
    if (failed) {
      long line = decoded.chars().filter(c -> c == '\n').count() + 1;
      throw new IllegalArgumentException(
          "is not valid " + charset + " in line " + line + "; encode it as UTF-8");
    }
    return decoded.startsWith(MARK) ? decoded.substring(1) : decoded;
  }

  /** Decodes ASCII content such as PEM, without failing on other characters. */
  public static String decodeAscii(byte[] bytes) {
    return new String(bytes, of(bytes)).replace(MARK, "");
  }

  /** Explains why a body is not an envelope, if its encoding is the cause. */
  public static Optional<String> explain(byte[] body) {
    Charset charset = of(body);
    if (charset.equals(UTF_8) && !hasMark(body, UTF_8)) {
      return Optional.empty();
    }
    return Optional.of(
        (charset.equals(UTF_8)
                ? "the body starts with a byte order mark (BOM)"
                : "the body is " + charset)
            + "; an envelope must be UTF-8 without a byte order mark");
  }

  private static Charset of(byte[] bytes) {
    for (Charset charset : WIDE) {
      if (hasMark(bytes, charset) || startsWithAscii(bytes, charset)) {
        return charset;
      }
    }
    return UTF_8;
  }

  private static boolean hasMark(byte[] bytes, Charset charset) {
    byte[] mark = MARK.getBytes(charset);
    return bytes.length >= mark.length
        && Arrays.equals(bytes, 0, mark.length, mark, 0, mark.length);
  }

  /**
   * Whether the bytes begin with two ASCII characters in this charset. JSON, PEM and tokens begin
   * with ASCII, whose zero bytes reveal UTF-16 or UTF-32.
   */
  private static boolean startsWithAscii(byte[] bytes, Charset charset) {
    int length = "{}".getBytes(charset).length;
    return bytes.length >= length
        && (bytes[0] == 0 || bytes[1] == 0)
        && new String(bytes, 0, length, charset)
            .chars()
            .allMatch(c -> c < 0x7F && (c >= ' ' || Character.isWhitespace(c)));
  }
}
