package com.babelqueue.connect.broker.rules;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes the Redis lists in which a job framework keeps only ids, or nothing. Connect's
 * validation has no warnings, so the command line needs this as the source does. Stateless.
 */
public final class JobIdLists {
  /** The source's setting that names lists. */
  public static final String SETTING = "redis.queues";

  /** Under the default prefix, or the waiting jobs under any other. */
  private static final Pattern BULLMQ = Pattern.compile("(.*:)?\\{?bull}?:.+|[^:]+:.+:wait");

  private static final Pattern RQ = Pattern.compile("rq:.+|.*:rq:queue:.+");
  private static final Pattern DRAMATIQ = Pattern.compile("(.*:)?\\{?dramatiq[^:]*:.+");

  private JobIdLists() {}

  /** Empty unless the key is one of such a list. */
  public static Optional<String> warningOfKey(String key) {
    if (RQ.matcher(key).matches()) {
      return Optional.of(warning(key, "RQ"));
    }
    if (DRAMATIQ.matcher(key).matches()) {
      return Optional.of(warning(key, "Dramatiq"));
    }
    return BULLMQ.matcher(key).matches() ? Optional.of(warning(key, "BullMQ")) : Optional.empty();
  }

  /**
   * Says so where a key cannot be that of a Laravel queue.
   *
   * @param setting the one that names the key
   */
  public static Optional<String> warningOfLaravelKey(String setting, String key) {
    return key.contains("queues:")
        ? Optional.empty()
        : Optional.of(
            "No Laravel worker reads the key %s. Set %s to the full key, such as laravel_database_queues:%s"
                .formatted(key, setting, key));
  }

  /** What reading such a list does, and the remedy. */
  public static String warning(String key, String framework) {
    return ("List %s looks like a queue of %s, which holds only job ids. The source would write the"
            + " ids to Kafka and leave the jobs orphaned, so that no worker runs them. If so, take"
            + " the list out of %s")
        .formatted(key, framework, SETTING);
  }
}
