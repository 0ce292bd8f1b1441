package com.babelqueue.connect.logging;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Escapes and truncates untrusted text, so that names, ids and errors from messages, records,
 * brokers and clients cannot forge a log line, control a terminal, or flood a log or terminal.
 * Stateless.
 */
public final class PrintableText {
  /** The default length limit, in characters. */
  static final int LONGEST = 2_000;

  /** The characters reserved for the note that says how much was cut. */
  private static final int TRUNCATION_NOTE_LENGTH = 40;

  private static final HexFormat HEX = HexFormat.of();

  private PrintableText() {}

  /**
   * Returns the printable text of a value. Invisible characters (controls, line and paragraph
   * separators, direction marks, unpaired surrogates) are escaped as in Java, with a backslash, u
   * and four hex digits. Text longer than 2,000 characters is cut, with a note of how much. Other
   * text is returned unchanged, so a second call changes nothing.
   *
   * @param value null becomes the text "null"
   */
  public static String of(@Nullable Object value) {
    return of(value, LONGEST);
  }

  /** Returns the printable text of a value with another length limit, in characters. */
  static String of(@Nullable Object value, int longest) {
    String text = String.valueOf(value);
    return text.length() <= longest && isPrintable(text) ? text : escape(text, longest);
  }

  private static boolean isPrintable(String text) {
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      if (!isPrintable(character)) {
        return false;
      }
      at += Character.charCount(character);
    }
    return true;
  }

  private static boolean isPrintable(int character) {
    if (character >= ' ' && character <= '~') {
      return true;
    }
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          false;
      default -> true;
    };
  }

  private static String escape(String text, int longest) {
    StringBuilder printable = new StringBuilder();
    int kept = 0;
    int read = 0;
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      append(printable, character);
      at += Character.charCount(character);
      if (printable.length() <= longest - TRUNCATION_NOTE_LENGTH) {
        kept = printable.length();
        read = at;
      } else if (printable.length() > longest) {
        printable.setLength(kept);
        return printable + "... (" + (text.length() - read) + " more characters)";
      }
    }
    return printable.toString();
  }

  private static void append(StringBuilder printable, int character) {
    if (isPrintable(character)) {
      printable.appendCodePoint(character);
      return;
    }
    for (char unit : Character.toChars(character)) {
      printable.append("\\u").append(HEX.toHexDigits(unit));
    }
  }
}
