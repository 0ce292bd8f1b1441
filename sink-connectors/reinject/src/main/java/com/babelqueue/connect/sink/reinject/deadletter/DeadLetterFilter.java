package com.babelqueue.connect.sink.reinject.deadletter;

import com.babelqueue.connect.config.WildcardPattern;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects dead letters. An empty list and a null time match all. Immutable.
 *
 * @param reasons each matches a {@link Diagnosis#reason} or a {@link Diagnosis#category}
 * @param queues patterns for the origin, such as {@code orders} or {@code sqs:orders}
 * @param from the earliest dead-lettering time, inclusive
 * @param until the latest dead-lettering time, exclusive
 */
public record DeadLetterFilter(
    Set<String> reasons,
    List<WildcardPattern> urns,
    List<WildcardPattern> queues,
    @Nullable Instant from,
    @Nullable Instant until) {
  public static final DeadLetterFilter ALL = of(List.of(), List.of(), List.of(), null, null);

  /** Creates a filter. In URNs and queues, {@code *} matches any text. */
  public static DeadLetterFilter of(
      List<String> reasons,
      List<String> urns,
      List<String> queues,
      @Nullable Instant from,
      @Nullable Instant until) {
    return new DeadLetterFilter(
        Set.copyOf(reasons),
        urns.stream().map(WildcardPattern::new).toList(),
        queues.stream().map(WildcardPattern::new).toList(),
        from,
        until);
  }

  public boolean matches(StoredDeadLetter letter) {
    Diagnosis why = letter.diagnosis();
    Long time = letter.timestamp();
    return (reasons.isEmpty() || reasons.contains(why.reason()) || reasons.contains(why.category()))
        && any(urns, Objects.requireNonNullElse(letter.urn(), ""))
        && (any(queues, why.queue()) || any(queues, why.origin()))
        && (from == null || (time != null && !Instant.ofEpochMilli(time).isBefore(from)))
        && (until == null || (time != null && Instant.ofEpochMilli(time).isBefore(until)));
  }

  private static boolean any(List<WildcardPattern> patterns, String name) {
    return patterns.isEmpty() || patterns.stream().anyMatch(pattern -> pattern.matches(name));
  }
}
