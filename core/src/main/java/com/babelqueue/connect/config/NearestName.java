package com.babelqueue.connect.config;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the known name that is closest in spelling to a mistyped one. Stateless. */
public final class NearestName {
  private static final int LONG_NAME = 9;

  private NearestName() {}

  /**
   * Returns the known name with the smallest edit distance.
   *
   * @return null if {@code known} is empty
   */
  public static @Nullable String of(String name, Set<String> known) {
    String best = null;
    int bestDistance = Integer.MAX_VALUE;
    for (String candidate : new TreeSet<>(known)) {
      int distance = distance(name, candidate);
      if (distance < bestDistance) {
        bestDistance = distance;
        best = candidate;
      }
    }
    return best;
  }

  /** Whether {@code name} is close enough to {@code known} to count as a typo. */
  public static boolean isTypoOf(String name, String known) {
    // Two edits can turn a short name into another word, so they count as a typo only if the name
    // is long or letters were swapped.
    int distance = distance(name, known);
    return distance <= 1
        || (distance == 2 && (known.length() >= LONG_NAME || letters(name).equals(letters(known))));
  }

  private static List<Integer> letters(String name) {
    return name.chars().sorted().boxed().toList();
  }

  /** The number of single-character edits between two names (Levenshtein). */
  private static int distance(String a, String b) {
    int[] previous = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] current = new int[b.length() + 1];
      current[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substituted = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(substituted, Math.min(previous[j], current[j - 1]) + 1);
      }
      previous = current;
    }
    return previous[b.length()];
  }
}
