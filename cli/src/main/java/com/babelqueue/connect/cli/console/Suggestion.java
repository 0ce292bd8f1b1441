package com.babelqueue.connect.cli.console;

import com.babelqueue.connect.config.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Suggests a known name for a mistyped one, if any is similar. Stateless. */
public final class Suggestion {
  /** The shortest word that is corrected; shorter ones resemble too many others. */
  private static final int MIN_TYPO_LENGTH = 3;

  private static final int MIN_PREFIX_LENGTH = 4;

  private Suggestion() {}

  /** Returns the known name of which the word is a typo or a unique prefix, or null. */
  public static @Nullable String of(String word, Set<String> known) {
    Map<String, String> byPlain = new TreeMap<>();
    known.forEach(name -> byPlain.put(plain(name), name));
    String plain = plain(word);
    String nearest = NearestName.of(plain, byPlain.keySet());
    if (nearest != null
        && plain.length() >= MIN_TYPO_LENGTH
        && NearestName.isTypoOf(plain, nearest)) {
      return byPlain.get(nearest);
    }
    List<String> longer = byPlain.keySet().stream().filter(name -> name.startsWith(plain)).toList();
    return plain.length() >= MIN_PREFIX_LENGTH && longer.size() == 1
        ? byPlain.get(longer.get(0))
        : null;
  }

  /** Returns "Did you mean ...?" if a name is similar, and {@code otherwise} if none is. */
  public static String question(String word, Set<String> known, String otherwise) {
    String nearest = of(word, known);
    return nearest == null ? otherwise : "Did you mean " + nearest + "?";
  }

  /** Lower-cases a name and strips leading dashes, which would make all options look alike. */
  private static String plain(String name) {
    return name.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
  }
}
