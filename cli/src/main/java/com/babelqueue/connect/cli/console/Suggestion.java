package com.babelqueue.connect.cli.console;

import com.babelqueue.connect.config.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the name that someone meant, and none where no name is really similar. Stateless. */
public final class Suggestion {
  /** A shorter word is one typing mistake away from too many others. */
  private static final int SHORTEST = 3;

  private static final int SHORTEST_ABBREVIATION = 4;

  private Suggestion() {}

  /** Null unless the word is a known name with a typing mistake, or the beginning of only one. */
  public static @Nullable String of(String word, Set<String> known) {
    Map<String, String> byPlain = new TreeMap<>();
    known.forEach(name -> byPlain.put(plain(name), name));
    String plain = plain(word);
    String nearest = NearestName.of(plain, byPlain.keySet());
    if (nearest != null && plain.length() >= SHORTEST && NearestName.isTypoOf(plain, nearest)) {
      return byPlain.get(nearest);
    }
    List<String> longer = byPlain.keySet().stream().filter(name -> name.startsWith(plain)).toList();
    return plain.length() >= SHORTEST_ABBREVIATION && longer.size() == 1
        ? byPlain.get(longer.get(0))
        : null;
  }

  /** The question whether a similar name was meant, or else other advice. */
  public static String question(String word, Set<String> known, String otherwise) {
    String nearest = of(word, known);
    return nearest == null ? otherwise : "Did you mean " + nearest + "?";
  }

  /** The dashes of options would make any two of them look alike. */
  private static String plain(String name) {
    return name.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
  }
}
