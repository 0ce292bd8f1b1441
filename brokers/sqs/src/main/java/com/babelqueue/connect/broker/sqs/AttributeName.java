package com.babelqueue.connect.broker.sqs;

import java.util.Locale;

/** SQS's rules for the names of message attributes (HDR-11). Stateless. */
final class AttributeName {
  private static final int MAX_LENGTH = 256;

  private AttributeName() {}

  /**
   * Whether SQS accepts a name: up to 256 letters, digits, underscores, hyphens and dots, with no
   * leading, trailing or double dot, and without AWS's reserved prefixes in any letter case.
   */
  static boolean isLegal(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return !name.isEmpty()
        && name.length() <= MAX_LENGTH
        && name.chars().allMatch(AttributeName::isLegal)
        && !name.startsWith(".")
        && !name.endsWith(".")
        && !name.contains("..")
        && !lower.startsWith("aws.")
        && !lower.startsWith("amazon.");
  }

  private static boolean isLegal(int c) {
    return (c < 0x80 && Character.isLetterOrDigit(c)) || "_-.".indexOf(c) >= 0;
  }
}
