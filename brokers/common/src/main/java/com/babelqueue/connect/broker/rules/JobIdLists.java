package com.babelqueue.connect.broker.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes the Redis lists in which a job framework keeps only job ids, and lists that no job
 * worker reads. Shared by the connectors and the command line. Stateless.
 */
public final class JobIdLists {
  private static final String SETTING = BrokerFacts.REDIS.queuesKey();

  /** Matches BullMQ's keys under its default prefix, and its waiting list under any prefix. */
  private static final Pattern BULLMQ = Pattern.compile("(.*:)?\\{?bull}?:.+|[^:]+:.+:wait");

  private static final Pattern RQ = Pattern.compile("rq:.+|.*:rq:queue:.+");
  private static final Pattern DRAMATIQ = Pattern.compile("(.*:)?\\{?dramatiq[^:]*:.+");

  private JobIdLists() {}

  static Stream<Finding> ofSink(ConnectorSettings sink, String setting) {
    String cause =
        "List %s looks like a queue of %s, which holds only job ids. A job worker would mistake each message for the id of a job without data";
    String remedy = "If so, write to another list, from which your own code adds the jobs";
    return sink.list(setting).stream()
        .filter(key -> !BrokerFacts.REDIS.readsStreams(sink))
        // Colons within a template variable are not part of the key.
        .map(key -> key.replaceAll("\\$\\{[^}]*}", "*"))
        .flatMap(key -> frameworkOf(key).map(name -> cause.formatted(key, name)).stream())
        .map(text -> Finding.warning(setting, text, remedy));
  }

  /**
   * Warns of job-id lists that a Redis source reads, and of a source's or sink's invalid Laravel
   * keys.
   */
  public static List<Finding> of(ConnectorSettings settings) {
    List<Finding> found = new ArrayList<>();
    if (!BrokerFacts.REDIS.readsStreams(settings)) {
      settings.list(SETTING).forEach(key -> warningOfKey(key).ifPresent(found::add));
    }
    String setting = BrokerFacts.REDIS.queueKey(settings.isSource());
    for (String key : settings.list(setting)) {
      // Skip a key with a wildcard, template variable or placeholder, since its full text is
      // unknown.
      if (settings.is("redis.laravel", "true") && !key.contains("*") && !key.contains("${")) {
        warningOfLaravelKey(setting, key).ifPresent(found::add);
      }
    }
    return found;
  }

  /**
   * Returns the warning for a source that lists this key; empty unless it looks like a job-id list.
   * A wildcard needs none, since it skips such lists.
   */
  public static Optional<Finding> warningOfKey(String key) {
    return key.contains("*")
        ? Optional.empty()
        : frameworkOf(key).map(framework -> warning(key, framework));
  }

  public static boolean looksLikeOne(String key) {
    return frameworkOf(key).isPresent();
  }

  private static Optional<String> frameworkOf(String key) {
    if (RQ.matcher(key).matches()) {
      return Optional.of("RQ");
    }
    if (DRAMATIQ.matcher(key).matches()) {
      return Optional.of("Dramatiq");
    }
    return BULLMQ.matcher(key).matches() ? Optional.of("BullMQ") : Optional.empty();
  }

  /**
   * Returns a warning if a key cannot be that of a Laravel queue.
   *
   * @param setting the setting that names the key
   */
  public static Optional<Finding> warningOfLaravelKey(String setting, String key) {
    return key.contains("queues:")
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                setting,
                "No Laravel worker reads the key " + key,
                "Set %s to the full key, such as laravel_database_queues:%s"
                    .formatted(setting, key)));
  }

  public static Finding warning(String key, String framework) {
    return Finding.warning(
        SETTING,
        "List %s looks like a queue of %s, which holds only job ids. The source would write the ids to Kafka and leave the jobs orphaned, so that no worker runs them"
            .formatted(key, framework),
        "If so, take the list out of " + SETTING);
  }
}
