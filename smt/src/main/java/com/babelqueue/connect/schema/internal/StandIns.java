package com.babelqueue.connect.schema.internal;

import java.util.regex.Pattern;

/**
 * The characters that the fast form of one pattern reads in place of those beyond ASCII. Java's
 * {@code .}, {@code \s} and {@code \b} differ from ECMA-262's for some of those, and an exact
 * translation is several times slower. But a pattern that names only printable ASCII cannot tell
 * one space from another, or a letter beyond ASCII from a symbol. Immutable.
 */
final class StandIns {
  /** The result for a character that only the general form reads correctly. */
  static final int NONE = -1;

  private static final Pattern ANY_CHARACTER = Pattern.compile("(?<!\\\\)\\[\\\\s\\\\S]");

  /**
   * Finds what could tell a character from its stand-in: any but the plainest escapes, and a range
   * that starts with a control character.
   */
  private static final Pattern TELLS_APART =
      Pattern.compile("[^ -~]|\\\\[^dDwWsSbAznrt\\p{Punct}]|\\\\[bnt]-");

  private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[ms]*i");

  private final boolean hasBoundary;
  private final boolean hasSpace;
  private final boolean tellsApart;
  private final boolean ignoresCase;

  StandIns(String regex) {
    String rest = ANY_CHARACTER.matcher(regex).replaceAll("");
    hasBoundary = rest.contains("\\b") || rest.contains("\\B");
    hasSpace = rest.contains("\\s") || rest.contains("\\S");
    tellsApart = TELLS_APART.matcher(regex).find();
    ignoresCase = IGNORES_CASE.matcher(regex).find();
  }

  /** Returns the stand-in for a character beyond ASCII, which may be that character itself. */
  int of(char c) {
    boolean space = hasSpace && (c == 0xFEFF || Character.isSpaceChar(c));
    if (!space && !hasBoundary && c != 0x85) {
      return c;
    }
    if (tellsApart) {
      return NONE;
    }
    return switch (c) {
      // These end a line.
      case 0x2028, 0x2029 -> NONE;
      // These equal an ASCII letter if case is ignored.
      case 0x130, 0x131, 0x17F, 0x212A -> ignoresCase ? NONE : symbol(c);
      default -> space ? 0x0B : symbol(c);
    };
  }

  /** Returns a symbol, or the same half of an emoji for half of a surrogate pair. */
  private static int symbol(char c) {
    if (Character.isSurrogate(c)) {
      return Character.isHighSurrogate(c) ? 0xD83D : 0xDE00;
    }
    return 0xFFFD;
  }
}
