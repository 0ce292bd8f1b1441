package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.logging.PrintableText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The wildcard matches that a source skips for one reason: their count, and some of the queue
 * names.
 *
 * @param names the first names in sorted order, escaped and shortened
 */
public record SkippedMatches(SkipReason reason, long count, List<String> names) {
  private static final int MAX_NAMES = 20;

  /**
   * The length at which a name is cut off. Only Redis, Artemis and Pulsar allow much longer names.
   */
  private static final int MAX_NAME_LENGTH = 260;

  /** Groups skipped queues by reason, in enum order. */
  public static List<SkippedMatches> of(Map<String, SkipReason> queues) {
    Map<SkipReason, List<String>> names = new EnumMap<>(SkipReason.class);
    queues.forEach(
        (queue, reason) -> names.computeIfAbsent(reason, ignored -> new ArrayList<>()).add(queue));
    return names.entrySet().stream()
        .map(all -> new SkippedMatches(all.getKey(), all.getValue().size(), first(all.getValue())))
        .toList();
  }

  public static List<SkippedMatches> sum(Collection<SkippedMatches> parts) {
    Map<SkipReason, SkippedMatches> sums = new EnumMap<>(SkipReason.class);
    parts.forEach(part -> sums.merge(part.reason, part, SkippedMatches::plus));
    return List.copyOf(sums.values());
  }

  private SkippedMatches plus(SkippedMatches other) {
    return new SkippedMatches(
        reason,
        count + other.count,
        first(Stream.concat(names.stream(), other.names.stream()).toList()));
  }

  /** Formats queue names as a line of bounded length. */
  public static String list(Collection<String> queues) {
    return list(first(queues), queues.size());
  }

  private static String list(List<String> names, long count) {
    return String.join(", ", names)
        + (count > names.size() ? " and " + (count - names.size()) + " more" : "");
  }

  private static List<String> first(Collection<String> queues) {
    return queues.stream().sorted().limit(MAX_NAMES).map(SkippedMatches::shown).toList();
  }

  private static String shown(String queue) {
    String text = PrintableText.of(queue);
    return text.length() <= MAX_NAME_LENGTH
        ? text
        : PrintableText.of(text.substring(0, MAX_NAME_LENGTH)) + "...";
  }

  /** Formats the names as a line, without the reason. */
  public String list() {
    return list(names, count);
  }
}
