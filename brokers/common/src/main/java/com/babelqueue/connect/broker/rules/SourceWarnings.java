package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.rules.TransformChain.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a source's settings allow and a later message would run into. The command line's {@code
 * check} and a starting task share these rules, and each finds out the facts in its own way.
 * Stateless.
 */
@NullMarked
public final class SourceWarnings {
  /**
   * No setting: a validation on a worker without JMX gives {@link #withoutJmx} as this key's error.
   */
  public static final String CHECK_JMX = "cli.check.jmx";

  private static final String BOUNDARY = "transaction.boundary";

  private SourceWarnings() {}

  /** Those that need nothing but the settings, by the setting to change. */
  public static Map<String, String> of(Map<String, String> settings) {
    Map<String, String> warnings = new LinkedHashMap<>();
    unmasked(settings).ifPresent(warning -> warnings.put("poison.policy", warning));
    new SourceTopics(settings)
        .compactedBehindRouters()
        .ifPresent(
            example ->
                warnings.put(
                    "topic.creation.groups",
                    "A router gives dead letters topics such as "
                        + example
                        + ", which Connect would create compacted, so they keep only the last dead letter of each key."
                        + " Put them into a group with cleanup.policy=delete"));
    if (is(settings, "exactly.once.support", "required")
        && !is(settings, BOUNDARY, "connector")
        && !numbersMessages(settings)) {
      warnings.put(
          BOUNDARY,
          "Exactly-once cannot update the offset of a quiet queue without transaction.boundary=connector."
              + " After a crash, messages without an id can arrive twice, and one that reuses an id can"
              + " be lost. Set transaction.boundary=connector");
    }
    return warnings;
  }

  /** What the readers of an exactly-once source's topic need. Advice, since no setting is wrong. */
  public static Optional<String> forReaders(Map<String, String> settings) {
    if (!is(settings, "exactly.once.support", "required")) {
      return Optional.empty();
    }
    boolean abortsInLulls =
        is(settings, BOUNDARY, "connector")
            && !is(settings, "identical.messages", "may-duplicate")
            && !numbersMessages(settings);
    return Optional.of(
        "Every reader of the topic needs isolation.level=read_committed, which is not Kafka's default"
            + " (on a sink: consumer.override.isolation.level). "
            + (abortsInLulls
                ? "This source aborts a record in every lull, so other readers get duplicates or null"
                    + " values even without a failure. identical.messages=may-duplicate or"
                    + " transaction.boundary=poll avoids that, with a weaker guarantee after a crash."
                : "Other readers also get the records that a failure aborts."));
  }

  /** A message that its broker numbers is recognized whatever the boundary is. */
  private static boolean numbersMessages(Map<String, String> settings) {
    return is(settings, "connector.class", "(.*\\.)?(Sqs|ServiceBus|Pulsar)Source(Connector)?")
        || is(settings, "redis.queue.type", "stream")
        || !is(settings, "rabbitmq.stream.offset", "");
  }

  private static Optional<String> unmasked(Map<String, String> settings) {
    List<Step> steps = new TransformChain(settings).steps();
    List<String> remedies = new ArrayList<>();
    if (new SourceTopics(settings).mayTakeDeadLetters()) {
      remedies.add("poison.policy=reject (with a dead-letter queue at the broker)");
    }
    steps.stream()
        .filter(Step::makesDeadLetters)
        .forEach(step -> remedies.add(step.prefix() + "behavior=fail"));
    if (remedies.isEmpty()) {
      return Optional.empty();
    }
    return steps.stream()
        .filter(SourceWarnings::masks)
        .findFirst()
        .map(
            step ->
                "Dead letters hold the original message, including what "
                    + step.name()
                    + " masks or removes. Restrict who may read their topic, or keep them out of Kafka with "
                    + String.join(" and ", remedies));
  }

  /** Another project's transform is known only by its name. */
  private static boolean masks(Step step) {
    return step.name().matches(".*(Mask|Redact|Encrypt|Cipher|Anonymi[sz]e)[^.]*")
        || (step.name().equals("ReplaceField$Value")
            && !step.get("exclude", step.get("blacklist", "")).isEmpty());
  }

  /** For a worker that does not show Connect's error counters over JMX. */
  public static Optional<String> withoutJmx(Map<String, String> settings) {
    if (!ConverterCheck.toleratesErrors(settings)
        || is(settings, "transforms", "")
        || is(settings, "dropped.records", "reject|release")) {
      return Optional.empty();
    }
    return Optional.of(
        "The worker has no JMX metrics, so with errors.tolerance=all a record on which a transform"
            + " fails looks like a filtered one. "
            + (is(settings, "dropped.records", "settle")
                ? "With dropped.records=settle its message is lost"
                : "The task fails at the first of either kind")
            + ". Add org.apache.kafka.common.metrics.JmxReporter to the worker's metric.reporters,"
            + " or set errors.tolerance=none");
  }

  private static boolean is(Map<String, String> settings, String key, String pattern) {
    return settings.getOrDefault(key, "").strip().matches("(?i)" + pattern);
  }
}
