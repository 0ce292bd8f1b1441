package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/** Checks that a backlog still has each of its messages once, and unchanged. One thread. */
@NullMarked
final class Census {
  /** The known cause of duplicates alone (SINK-5). A cold emulator of SQS is that slow. */
  private static final String SLOW_STOP =
      ". A stopping sink does not commit what its broker takes over 3 s to confirm, so those"
          + " messages count twice. If the rate was still rising, raise steady=";

  private final Load load;
  private final int backlog;
  private final BitSet seen = new BitSet();
  private int duplicated;
  private int changed;

  Census(Load load, int backlog) {
    this.load = load;
    this.backlog = backlog;
  }

  void add(byte[] body) {
    int number = load.number().applyAsInt(body);
    if (seen.get(number)) {
      duplicated++;
    }
    seen.set(number);
    if (!Arrays.equals(body, load.body().apply(number).getBytes(UTF_8))) {
      changed++;
    }
  }

  /** Throws unless exactly the backlog was added. */
  void check() {
    int missing = backlog - seen.get(0, backlog).cardinality();
    if (missing + duplicated + changed > 0) {
      throw new IllegalStateException(
          "Of %d circling messages, %d are missing, %d duplicated and %d changed%s"
              .formatted(
                  backlog, missing, duplicated, changed, missing + changed == 0 ? SLOW_STOP : ""));
    }
  }
}
