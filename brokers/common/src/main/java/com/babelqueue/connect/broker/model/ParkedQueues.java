package com.babelqueue.connect.broker.model;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes by its name a queue in which an application parks the failures of another queue, its
 * origin. The broker does not know such a queue as a dead-letter queue. Stateless.
 */
public final class ParkedQueues {

  /** A regex for the endings that only dead-letter queues have. */
  public static final String DEAD_LETTER_SUFFIX = "(?i:[-_.:]?(?:dlq|dead[-_.]?letters?))";

  /** Matches those endings and MassTransit's, which an ordinary queue may have too. */
  private static final Pattern NAME =
      Pattern.compile("(?s)(.+?)(?:(" + DEAD_LETTER_SUFFIX + ")|_error|_skipped)(\\.fifo|)");

  private static final Pattern DEAD_LETTER_WORD =
      Pattern.compile("(?i)dlq|deadletter|dead(?![a-z])");

  private ParkedQueues() {}

  /** Whether a queue has an ending of parked failures, whether or not its origin exists. */
  public static boolean isNamedLikeOne(String queue) {
    return NAME.matcher(queue).matches();
  }

  /** Whether a wildcard spells out that it is meant for dead-letter queues. */
  public static boolean areWantedBy(String pattern) {
    return DEAD_LETTER_WORD.matcher(pattern).find();
  }

  /**
   * Whether a wildcard must skip a match. A source that excludes the origin archives its failures
   * on purpose.
   *
   * @param wanted whether the wildcard {@linkplain #areWantedBy asks for} dead-letter queues
   * @param isSelected whether the source names or matches a queue, and does not exclude it
   */
  public static boolean isParked(
      String queue, boolean wanted, Predicate<String> isSelected, Predicate<String> isExcluded) {
    Matcher name = NAME.matcher(queue);
    if (!name.matches()) {
      return false;
    }
    String origin = name.group(1) + name.group(3);
    return name.group(2) == null ? isSelected.test(origin) : !wanted && !isExcluded.test(origin);
  }
}
