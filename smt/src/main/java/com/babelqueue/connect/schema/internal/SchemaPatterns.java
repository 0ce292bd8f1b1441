package com.babelqueue.connect.schema.internal;

import com.networknt.schema.regex.RegularExpression;
import java.util.HashSet;
import java.util.Set;

/** Compiles the patterns of one transform's schemas, and limits their memory. Not thread-safe. */
public final class SchemaPatterns {
  /** An instruction takes about 40 bytes. */
  private static final long MAX_INSTRUCTIONS = 2_000_000;

  private final Set<CompiledPattern> distinct = new HashSet<>();
  private long instructions;

  /**
   * Returns a pattern that counts its work towards the budget.
   *
   * @throws IllegalArgumentException if the pattern is invalid, or exceeds the limit
   */
  public RegularExpression compile(String regex, ValidationBudget budget) {
    CompiledPattern forms = CompiledPattern.of(regex);
    if (distinct.add(forms)) {
      instructions += forms.linearSize();
    }
    if (instructions > MAX_INSTRUCTIONS) {
      throw new IllegalArgumentException(
          "the counts in the schemas' patterns add up to over a million, which takes too much"
              + " memory; replace a count such as {1,1000} with + and maxLength");
    }
    return new BoundedPattern(forms, budget);
  }
}
