package com.babelqueue.connect.broker.model;

import java.util.regex.Pattern;

/**
 * Recognizes a queue in which an application lets messages wait until they expire into its work
 * queue. To the broker that is dead-lettering, so only the names tell such a pair from a work queue
 * and its dead-letter queue: {@code jobs.later} delays {@code jobs}, but {@code bills} does not
 * delay {@code bills.old}. Stateless.
 */
public final class DelayQueueNames {

  private static final Pattern DELAY_WORD =
      Pattern.compile("(?i)delay|later|wait|retry|retries|schedul|defer");

  private static final Pattern FAILURE_WORD = Pattern.compile("(?i)dead|dlq|error|fail|park|expir");

  private DelayQueueNames() {}

  /**
   * Whether a queue whose expired messages go to the target is the target's delay queue.
   *
   * @param hasTimeToLive whether the queue makes all its messages expire. If not, producers may
   *     give each message its own time to live, and the name must say that the queue is for waiting
   */
  public static boolean delays(String queue, String target, boolean hasTimeToLive) {
    int added = queue.length() - target.length();
    if (target.isEmpty() || added <= 0) {
      return false;
    }
    if (queue.startsWith(target)) {
      return hasTimeToLive || DELAY_WORD.matcher(queue.substring(target.length())).find();
    }
    // A time to live is not enough here: mail.failed may well expire into failed.
    return queue.endsWith(target) && DELAY_WORD.matcher(queue.substring(0, added)).find();
  }

  /**
   * Whether a queue with a time to live is named as a delay queue for any target, as {@code
   * delay5s} is, and this target is not named as the queue for its failures.
   */
  public static boolean delaysAny(String queue, String target) {
    return DELAY_WORD.matcher(queue).find() && !target.contains(queue) && !isForFailures(target);
  }

  public static boolean isForFailures(String queue) {
    return FAILURE_WORD.matcher(queue).find();
  }
}
