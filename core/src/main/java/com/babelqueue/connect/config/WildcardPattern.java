package com.babelqueue.connect.config;

import java.util.Objects;

/**
 * A case-sensitive pattern in which {@code *} matches any text, including none, and all else is
 * literal. Immutable.
 */
public final class WildcardPattern {
  private final String pattern;

  public WildcardPattern(String pattern) {
    this.pattern = Objects.requireNonNull(pattern, "pattern");
  }

  /**
   * Whether the whole name matches.
   *
   * <p>Matching backtracks to the last star only, so it is linear in practice.
   */
  public boolean matches(String name) {
    int p = 0;
    int n = 0;
    int star = -1;
    int resume = 0;
    while (n < name.length()) {
      if (p < pattern.length() && pattern.charAt(p) == '*') {
        star = p++;
        resume = n;
      } else if (p < pattern.length() && pattern.charAt(p) == name.charAt(n)) {
        p++;
        n++;
      } else if (star >= 0) {
        p = star + 1;
        n = ++resume;
      } else {
        return false;
      }
    }
    while (p < pattern.length() && pattern.charAt(p) == '*') {
      p++;
    }
    return p == pattern.length();
  }

  @Override
  public String toString() {
    return pattern;
  }
}
