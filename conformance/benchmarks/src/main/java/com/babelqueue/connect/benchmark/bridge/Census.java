package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/** Checks that a backlog still has each of its messages once, and unchanged. One thread. */
@NullMarked
final class Census {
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
          "Of %d circling messages, %d are missing, %d duplicated and %d changed"
              .formatted(backlog, missing, duplicated, changed));
    }
  }
}
