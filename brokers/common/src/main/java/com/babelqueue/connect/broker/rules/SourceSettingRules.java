package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds source settings that are valid, but would mishandle some messages at run time. The command
 * line's {@code check} and a starting task share these rules, and each supplies the facts that need
 * a broker lookup. Stateless.
 */
public final class SourceSettingRules {
  /**
   * Maps JMS field names to Artemis Core names. Artemis translates JMS names in a queue's selector,
   * but not in a subscription's.
   */
  private static final Map<String, String> CORE_NAMES =
      Map.of(
          "JMSPriority", "AMQPriority",
          "JMSDeliveryMode", "AMQDurable, which is 'DURABLE' or 'NON_DURABLE'",
          "JMSTimestamp", "AMQTimestamp",
          "JMSExpiration", "AMQExpiration",
          "JMSMessageID", "AMQUserID",
          "JMSXGroupID", "AMQGroupID");

  private static final String HIDDEN_FROM_SELECTORS =
      "JMS(Redelivered|Destination|DeliveryTime|ReplyTo|XDeliveryCount|XUserID|XGroupSeq)";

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
    settings.queues().stream()
        .filter(queue -> queue.matches("(?i).*/\\$deadletterqueue"))
        .forEach(queue -> ofDeadLetterQueue(settings, queue).ifPresent(found::add));
    String withoutLiterals = settings.text("artemis.selector").replaceAll("'[^']*'", " ");
    Stream.of(withoutLiterals.split("[^\\p{javaJavaIdentifierPart}.]+", -1))
        .distinct()
        .forEach(name -> ofSelectorName(settings, name).ifPresent(found::add));
    return found;
  }

  private static Optional<Finding> ofSelectorName(ConnectorSettings settings, String name) {
    String core = settings.has("artemis.subscription") ? CORE_NAMES.get(name) : null;
    if (core == null && !name.matches(HIDDEN_FROM_SELECTORS)) {
      return Optional.empty();
    }
    String cause =
        "In this selector, Artemis has no value for %s in the messages of some or all producers, so the source gets the wrong messages or none";
    String remedy =
        core == null
            ? "Select by a property that the producers set"
            : "Write "
                + core
                + ". Changing the selector drops the messages that wait in the subscription";
    // A subscription discards what its selector does not match. JMSXGroupID does match the
    // messages of AMQP producers, so such a source may work.
    return Optional.of(
        Finding.refusal("artemis.selector", cause.formatted(name), remedy)
            .warningIf(core == null || name.equals("JMSXGroupID")));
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
        "Every reader of the topic needs isolation.level=read_committed, which is not Kafka's default"
            + " (BabelQueue's sinks use it by themselves). "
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
