package com.babelqueue.connect.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Chooses between the short and the full form of a contract that is a {@link Variant}. */
final class Variants {
  private Variants() {}

  /** Skips the test where the contract is a {@link Variant} in its short form. */
  static void assumeFullForm(Class<?> contract) {
    Variant variant = contract.getAnnotation(Variant.class);
    assumeTrue(
        variant == null || variant.inFull() || Boolean.getBoolean("variants.all"),
        "the broker's usual queue stands for this one; needs -Dvariants.all");
  }
}
