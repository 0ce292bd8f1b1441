package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.config.StrictValidator;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigException;

/**
 * The retry tiers. Each is a delay, and a topic that holds failed records for that delay (TIER-1,
 * TIER-2). Tier 1 is the shortest. Immutable.
 */
public final class RetryTiers {
  private static final Map<String, Long> UNIT_MILLIS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  /** The maximum delay, low enough to rule out overflow. */
  private static final long MAX_MILLIS = 365L * 86_400_000L;

  private final List<Duration> delays;

  private RetryTiers(List<Duration> delays) {
    this.delays = delays;
  }

  /**
   * Parses and sorts the delays of a setting (TIER-2).
   *
   * @param setting the key that errors name
   * @param texts delays such as {@code 500ms}, {@code 5s}, {@code 5m}, {@code 2h}, {@code 1d}, or a
   *     bare number of ms; empty for no tiers
   * @throws ConfigException when a delay is malformed, out of range, or given twice
   */
  public static RetryTiers parse(String setting, List<String> texts) {
    List<Duration> delays = new ArrayList<>();
    for (String text : texts) {
      Duration delay = Duration.ofMillis(millis(setting, text.strip()));
      if (delays.contains(delay)) {
        throw new ConfigException(setting, text, "is given twice; remove one");
      }
      delays.add(delay);
    }
    Collections.sort(delays);
    return new RetryTiers(List.copyOf(delays));
  }

  private static long millis(String setting, String text) {
    int digits = (int) text.chars().takeWhile(c -> c >= '0' && c <= '9').count();
    String unit = text.substring(digits).strip().toLowerCase(Locale.ROOT);
    Long factor = unit.isEmpty() ? Long.valueOf(1) : UNIT_MILLIS.get(unit);
    if (digits == 0 || factor == null) {
      throw new ConfigException(
          setting,
          text,
          text.isEmpty()
              ? "has an empty entry; remove the extra comma"
              : "must be a whole number with ms, s, m, h or d, such as 30s");
    }
    BigDecimal millis =
        new BigDecimal(text.substring(0, digits)).multiply(BigDecimal.valueOf(factor));
    if (millis.signum() <= 0 || millis.compareTo(BigDecimal.valueOf(MAX_MILLIS)) > 0) {
      throw new ConfigException(setting, text, "must be between 1 ms and 365 d");
    }
    return millis.longValueExact();
  }

  public int count() {
    return delays.size();
  }

  /**
   * How long a tier holds a record.
   *
   * @param tier 1 to {@link #count()}
   */
  public Duration delay(int tier) {
    return delays.get(tier - 1);
  }

  /**
   * Returns the tier for a failed record: the next unused tier, or the last tier once all have been
   * used (RTY-1).
   *
   * @param attemptsBefore the number of attempts before the failed attempt; less than 0 counts as 0
   * @throws IllegalStateException when there are no tiers
   */
  public int afterFailure(int attemptsBefore) {
    if (delays.isEmpty()) {
      throw new IllegalStateException(
          "internal error: cannot choose a retry topic, since retry.tiers is empty");
    }
    return Math.min(Math.max(attemptsBefore, 0), delays.size() - 1) + 1;
  }

  /** The names of every retry topic of a work topic, in the order of the tiers. */
  public List<String> topics(String workTopic) {
    return IntStream.rangeClosed(1, count())
        .mapToObj(tier -> new RetryTopic(workTopic, tier).name())
        .toList();
  }

  public static final class Validator implements StrictValidator {
    @Override
    public void ensureValid(String setting, Object value) {
      if (value instanceof List<?> list) {
        parse(setting, list.stream().map(String::valueOf).toList());
      }
    }

    @Override
    public void ensureIntended(String setting, Object value) {
      for (Object entry : (List<?>) value) {
        String text = entry.toString().strip();
        // A user who writes 5 or 300 means seconds, but a bare number counts as milliseconds.
        if (text.matches("[0-9]{1,3}")) {
          throw new ConfigException(
              setting,
              text,
              "has no unit, so it means milliseconds; write " + text + "s or " + text + "ms");
        }
      }
    }

    @Override
    public String toString() {
      return "delays such as 5s, 30s, 5m, 30m";
    }
  }
}
