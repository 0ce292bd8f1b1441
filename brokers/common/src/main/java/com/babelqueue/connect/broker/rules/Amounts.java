package com.babelqueue.connect.broker.rules;

import java.math.BigDecimal;

/** Formats sizes and counts for findings. Stateless. */
final class Amounts {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  private Amounts() {}

  /**
   * Formats a size, rounded down to a tenth of the unit, as in {@code 1 MiB} or {@code 195.3 KiB}.
   */
  static String bytes(long bytes) {
    long tenths = bytes * 10 / (bytes < MIB ? KIB : MIB);
    return BigDecimal.valueOf(tenths, 1).stripTrailingZeros().toPlainString()
        + (bytes < MIB ? " KiB" : " MiB");
  }

  static String partitions(long count) {
    return count + (count == 1 ? " partition" : " partitions");
  }
}
