package com.babelqueue.connect.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.envelope.HeaderText;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a binary name or property of a broker as text for Kafka. Bytes that are not UTF-8 become
 * {@code mq_hex_} and their hexadecimal digits, which every broker accepts in a name. Text that
 * already looks like this encoding is encoded too. Stateless.
 */
public final class HexText {
  public static final String PREFIX = MessageProperty.HEADER_PREFIX + "hex_";

  private static final Pattern DIGITS = Pattern.compile("[0-9a-f]+");

  private HexText() {}

  /** Encodes bytes as text. Different bytes always give different texts. */
  public static String of(byte[] bytes) {
    String text = HeaderText.of(bytes);
    return text == null || isEncoded(text) ? PREFIX + HexFormat.of().formatHex(bytes) : text;
  }

  /** Decodes a text that {@link #of} returned. */
  public static byte[] bytes(String text) {
    byte[] decoded = decoded(text);
    return decoded == null ? text.getBytes(UTF_8) : decoded;
  }

  /** Whether a text is in the hexadecimal encoding; false for null. */
  public static boolean isEncoded(@Nullable String text) {
    return text != null && decoded(text) != null;
  }

  private static byte @Nullable [] decoded(String text) {
    if (!text.startsWith(PREFIX)) {
      return null;
    }
    String digits = text.substring(PREFIX.length());
    if (digits.length() % 2 != 0 || !DIGITS.matcher(digits).matches()) {
      return null;
    }
    byte[] bytes = HexFormat.of().parseHex(digits);
    String inner = HeaderText.of(bytes);
    return inner == null || isEncoded(inner) ? bytes : null;
  }
}
