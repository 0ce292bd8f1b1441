package com.babelqueue.connect.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A list of names and {@link WildcardPattern}s. Names are looked up, so only the patterns add to
 * the cost of a match. Immutable.
 */
public final class WildcardList {
  private final Set<String> names = new HashSet<>();
  private final List<WildcardPattern> patterns = new ArrayList<>();

  public WildcardList(List<String> entries) {
    for (String entry : entries) {
      if (entry.contains("*")) {
        patterns.add(new WildcardPattern(entry));
      } else {
        names.add(entry);
      }
    }
  }

  /** Whether any entry matches the whole name. */
  public boolean matches(String name) {
    return anyCandidate(name, entry -> entry.matches(name));
  }

  /** Tests the entries that can match the name: the name itself, and the patterns. */
  boolean anyCandidate(String name, Predicate<WildcardPattern> test) {
    return (names.contains(name) && test.test(new WildcardPattern(name)))
        || patterns.stream().anyMatch(test);
  }

  /** Tests all entries. */
  boolean anyEntry(Predicate<WildcardPattern> test) {
    return names.stream().map(WildcardPattern::new).anyMatch(test)
        || patterns.stream().anyMatch(test);
  }
}
