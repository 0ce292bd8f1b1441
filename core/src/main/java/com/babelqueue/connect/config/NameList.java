package com.babelqueue.connect.config;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.jspecify.annotations.Nullable;

/**
 * The syntax of a list setting: commas separate the entries, and {@code \,} is a comma within an
 * entry. Every other backslash is literal. Stateless.
 */
public final class NameList {
  /** The regular expression that matches a comma between two entries. */
  public static final String SEPARATOR = "(?<!\\\\),";

  private NameList() {}

  /** Returns the entries, including empty ones, without surrounding spaces. */
  public static List<String> split(String list) {
    return Stream.of(list.split(SEPARATOR, -1)).map(String::strip).map(NameList::unescape).toList();
  }

  /** Returns a setting's value. A space keeps a name's final backslash from the next comma. */
  public static String join(Collection<String> names) {
    return names.stream()
        .map(name -> escape(name) + (name.endsWith("\\") ? " " : ""))
        .collect(Collectors.joining(","));
  }

  public static String escape(String name) {
    return name.replace(",", "\\,");
  }

  public static String unescape(String entry) {
    return entry.replace("\\,", ",");
  }

  /**
   * Returns the entries of the value that a validator gets; none for null. They lack any spaces
   * after an escaped comma, since Connect has already split and trimmed the value there.
   */
  public static List<String> ofParsed(@Nullable Object value) {
    return value instanceof List<?> pieces && !pieces.isEmpty()
        ? split(pieces.stream().map(String::valueOf).collect(Collectors.joining(",")))
        : List.of();
  }

  /** Reads a list setting, from its original text if Connect has split it at an escaped comma. */
  public static List<String> of(AbstractConfig config, String key) {
    List<String> pieces = config.getList(key);
    return pieces != null
            && pieces.stream().anyMatch(piece -> piece.endsWith("\\"))
            && config.originals().get(key) instanceof String list
        ? split(list)
        : pieces;
  }
}
