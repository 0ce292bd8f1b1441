package com.babelqueue.connect.cli.check;

import static com.babelqueue.connect.broker.model.BrokerFact.DEAD_LETTER_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.PATTERN_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.SELECTOR_KEY;

import com.babelqueue.connect.broker.model.BrokerFacts;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.ParkedQueues;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.config.WildcardPattern;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * A queue, or a pattern of queues, that one of our sources reads.
 *
 * @param setting the key that names the queue
 */
record SourceQueue(ConnectorState source, String setting, QueueAddress address) {

  private static final String SESSIONS = BrokerFacts.SERVICE_BUS.readsGroupsKey();
  private static final String REGEX = BrokerFacts.PULSAR.get(PATTERN_KEY);

  static Stream<SourceQueue> allOf(ConnectorState source) {

    boolean regex = !source.setting(REGEX).isEmpty();
    String key = regex ? REGEX : source.broker().queuesKey();
    List<String> names = regex ? List.of(source.setting(key)) : source.list(key);
    return names.stream().map(name -> new SourceQueue(source, key, QueueAddress.of(source, name)));
  }

  /**
   * Whether the source receives a destination's messages, directly or through a Service Bus topic
   * or Artemis address.
   */
  boolean receives(QueueAddress destination) {
    String parent =
        switch (address.broker()) {
          case "servicebus" -> address.name().replaceFirst("/subscriptions/[^/]+$", "");
          case "artemis" -> address.name().replaceFirst("::.*", "");
          default -> address.name();
        };
    return address.isOnBrokerOf(destination)
        && (matches(destination) || parent.equals(destination.name()));
  }

  /**
   * Whether the two sources are competing consumers, so that each message reaches only one of them.
   */
  boolean competesWith(SourceQueue other) {
    String selector = source.setting(SELECTOR_KEY);
    String otherSelector = other.source.setting(SELECTOR_KEY);
    return address.isOnBrokerOf(other.address)
        && (matches(other.address) || other.matches(address))
        && source.subscription().equals(other.source.subscription())
        && source.view().is(SESSIONS, "true") == other.source.view().is(SESSIONS, "true")
        && (selector.equals(otherSelector) || selector.isEmpty() || otherSelector.isEmpty());
  }

  /**
   * Returns the remedy for a source that shares its messages with another consumer, which may be
   * the same source under its old name.
   *
   * @param stop the remedy's first sentence, without its period
   */
  static String remedyForSharing(ConnectorState source, String stop) {
    return source.subscription().isEmpty()
        ? stop + ", or give the source a queue of its own that gets a copy of each message."
        : "%s. After a rename, keep %s, since a new subscription repeats or skips messages. Set another value only if both consumers need every message."
            .formatted(stop, source.broker().subscriptionKey());
  }

  /** Returns the Kafka topic to which the source writes a queue's messages. */
  String topicFor(QueueAddress queue) {
    return source.setting(Keys.KAFKA_TOPIC).replace("${queue}", shortName(queue));
  }

  boolean matches(QueueAddress queue) {
    boolean wildcard = setting.equals(REGEX) || address.name().contains("*");
    return matchesName(queue) && !(wildcard && isSkipped(queue));
  }

  /**
   * Whether the settings make the wildcard skip a queue. Dead-letter queues configured only in the
   * broker are not detected.
   */
  private boolean isSkipped(QueueAddress queue) {
    ConnectorSettings view = source.view();
    boolean skipsDeadLetters = !view.is("queues.include.dead.letters", "true");
    boolean byName =
        switch (address.broker()) {
          case "redis" ->
              skipsDeadLetters && (queue.name().endsWith(".dlq") || isDeadLetterQueue(queue));
          case "pulsar" ->
              (view.rejects() && isDeadLetterQueue(queue))
                  || hasSkippedEnding(queue, !skipsDeadLetters);
          case "servicebus" -> queue.name().matches(".*/(\\$deadletterqueue|subscriptions/.*)");
          default -> false;
        };
    return byName
        || isExcluded(queue)
        || (skipsDeadLetters && !setting.equals(REGEX) && isParked(queue));
  }

  private boolean hasSkippedEnding(QueueAddress topic, boolean includesDeadLetters) {
    return ParkedQueues.skippedByPulsar(shortName(address), includesDeadLetters).stream()
        .anyMatch(ending -> shortName(topic).matches(".+" + ending));
  }

  private boolean isExcluded(QueueAddress queue) {
    return source.list("queues.exclude").stream().anyMatch(entry -> excludes(entry, queue));
  }

  /** Whether the wildcard skips a queue of parked failures, provided that its origin exists. */
  private boolean isParked(QueueAddress queue) {
    Predicate<String> excluded = origin -> isExcluded(QueueAddress.of(source, origin));
    Predicate<String> matched = origin -> matchesName(QueueAddress.of(source, origin));
    return ParkedQueues.isParked(
        queue.name(),
        ParkedQueues.areWantedBy(shortName(address)),
        matched.and(excluded.negate()),
        excluded);
  }

  private boolean isDeadLetterQueue(QueueAddress queue) {
    String template = source.broker().get(DEAD_LETTER_KEY);
    return excludes(source.view().text(template, "*.dlq").replaceAll("\\$\\{\\w+}", "*"), queue);
  }

  /**
   * Whether an exclusion matches a queue. An exclusion without an address or namespace applies to
   * every address or namespace.
   */
  private boolean excludes(String entry, QueueAddress queue) {
    WildcardPattern excluded = new WildcardPattern(QueueAddress.of(source, entry).name());
    return excluded.matches(queue.name()) || excluded.matches(shortName(queue));
  }

  private static String shortName(QueueAddress queue) {
    return queue.broker().equals("pulsar")
        ? queue.name().replaceFirst(".*/", "")
        : queueName(queue);
  }

  private boolean matchesName(QueueAddress queue) {
    if (!setting.equals(REGEX)) {
      // An Artemis wildcard may match the queue's name or the full address::queue.
      return new WildcardPattern(queueName(address)).matches(queueName(queue))
          || new WildcardPattern(address.name()).matches(queue.name());
    }
    try {
      return queue.name().equals(address.name()) || queue.name().matches(address.name());
    } catch (PatternSyntaxException e) {
      // The worker's validation reports this mistake.
      return false;
    }
  }

  private static String queueName(QueueAddress queue) {
    return queue.broker().equals("artemis") ? queue.name().replaceFirst(".*::", "") : queue.name();
  }
}
