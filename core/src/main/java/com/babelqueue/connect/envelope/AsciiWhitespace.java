package com.babelqueue.connect.envelope;

import org.jspecify.annotations.Nullable;

/**
 * The contract's definition of white space: only space, TAB, LF, VT, FF and CR (GATE-3).
 *
 * <p>Unicode's definition is deliberately not used: U+00A0, U+0085, U+3000, U+FEFF and U+001C to
 * U+001F are not white space. Stateless.
 */
public final class AsciiWhitespace {
  private AsciiWhitespace() {}

  /** Whether {@code text} is null, empty or only ASCII white space. */
  public static boolean isBlank(@Nullable CharSequence text) {
    return text == null || firstContent(text) == text.length();
  }

  /** Removes ASCII white space from both ends of {@code text}. */
  public static String trim(String text) {
    int start = firstContent(text);
    int end = text.length();
    while (end > start && is(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static int firstContent(CharSequence text) {
    int i = 0;
    int length = text.length();
    while (i < length && is(text.charAt(i))) {
      i++;
    }
    return i;
  }

  private static boolean is(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }
}
