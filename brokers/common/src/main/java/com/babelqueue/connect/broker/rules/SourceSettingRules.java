package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.broker.rules.dialect.DialectRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds source settings that are valid, but would mishandle some messages at run time. The command
 * line's {@code check} and a starting task share these rules, and each supplies the facts that need
 * a broker lookup. Stateless.
 */
public final class SourceSettingRules {

  private SourceSettingRules() {}

  /** Returns the findings that need only the settings. */
  public static List<Finding> of(ConnectorSettings settings) {
    List<Finding> found = new ArrayList<>(unmasked(settings).stream().toList());
    Optional<String> compacted = new SourceTopics(settings).compactedBehindRouters();
    if (compacted.isPresent()) {
      found.add(
          Finding.warning(
              "topic.creation.groups",
              "A router gives dead letters topics such as %s, which Connect would create compacted, so they keep only the last dead letter of each key"
                  .formatted(compacted.get()),
              "Put those topics into a group with cleanup.policy=delete"));
    }
    found.addAll(DialectRules.ask(rules -> rules.ofSource(settings)));
    return found;
  }

  /**
   * Warns of {@code max.deliveries} on an SQS or Service Bus dead-letter queue, where a message
   * keeps its delivery count.
   */
  public static Optional<Finding> ofDeadLetterQueue(ConnectorSettings settings, String queue) {
    long limit = settings.number(Keys.MAX_DELIVERIES, 0).orElse(0);
    return limit == 0
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                Keys.MAX_DELIVERIES,
                ("%s is a dead-letter queue, whose messages keep the delivery count from their first queue."
                        + " Messages that were delivered %d times there are handled according to poison.policy, and never reach the topic")
                    .formatted(queue, limit),
                "Remove max.deliveries"));
  }

  /**
   * Returns advice for the readers of an exactly-once source's topic. The advice is not a finding,
   * since no setting is wrong.
   */
  public static Optional<String> forReaders(ConnectorSettings settings) {
    if (!settings.isExactlyOnceSource()) {
      return Optional.empty();
    }
    boolean abortsWhenQuiet =
        settings.is(Keys.BOUNDARY, "connector")
            && !settings.is(Keys.IDENTICAL_MESSAGES, "may-duplicate")
            && !settings.broker().numbersMessages(settings);
    return Optional.of(
        "Every reader of the topic must read only committed records, which is not Kafka's default."
            + " A consumer needs isolation.level=read_committed, and a share group the group setting"
            + " share.isolation.level=read_committed. BabelQueue's sinks need nothing. "
            + (abortsWhenQuiet
                ? "Whenever its queue goes quiet, this source writes a record and aborts it, so read_uncommitted readers get duplicates or null"
                    + " values even without a failure. identical.messages=may-duplicate or"
                    + " transaction.boundary=poll avoids that, with a weaker guarantee after a crash."
                : "Readers with read_uncommitted also get the records that a failure aborts."));
  }

  private static Optional<Finding> unmasked(ConnectorSettings settings) {
    List<Step> steps = settings.transforms().steps();
    List<String> remedies = new ArrayList<>();
    // Even this policy writes a dead letter rather than lose a message at its delivery limit.
    if (settings.is(Keys.POISON_POLICY, "fail")) {
      remedies.add("poison.policy=reject (with a dead-letter queue at the broker)");
    }
    steps.stream()
        .filter(Step::makesDeadLetters)
        .forEach(step -> remedies.add(step.prefix() + "behavior=fail"));
    if (remedies.isEmpty()) {
      return Optional.empty();
    }
    return settings
        .transforms()
        .firstMasking()
        .map(step ->
            Finding.warning(
                Keys.POISON_POLICY,
                "Dead letters hold the original message, including " + step.whatItHides(),
                "Restrict who may read the dead-letter topic, or keep dead letters out of Kafka with "
                    + String.join(" and ", remedies)));
  }

  /**
   * Returns the warning, if any, for a worker that does not show Connect's error counters over JMX.
   */
  public static Optional<Finding> withoutJmx(ConnectorSettings settings) {
    if (!settings.toleratesErrors()
        || !settings.has(Keys.TRANSFORMS)
        || settings.is(Keys.DROPPED_RECORDS, "reject", "release")) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            Keys.TOLERANCE,
            "The worker has no JMX metrics, so with errors.tolerance=all a record on which a transform"
                + " fails looks like a filtered one. "
                + (settings.is(Keys.DROPPED_RECORDS, "settle")
                    ? "With dropped.records=settle that record's message is lost"
                    : "The task fails at the first failed or filtered record"),
            "Add org.apache.kafka.common.metrics.JmxReporter to the worker's metric.reporters, or set errors.tolerance=none"));
  }
}
