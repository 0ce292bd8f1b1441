package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.config.WildcardPattern;
import java.util.List;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * A queue, or a pattern of queues, that one of our sources reads.
 *
 * @param setting the key that names it
 */
record SourceQueue(ConnectorState source, String setting, QueueAddress address) {
  private static final String REGEX = "pulsar.topics.pattern";

  static Stream<SourceQueue> allOf(ConnectorState source) {

    boolean regex = !source.setting(REGEX).isEmpty();
    String key = regex ? REGEX : source.view().broker().queuesKey();
    List<String> names = regex ? List.of(source.setting(key)) : source.list(key);
    return names.stream().map(name -> new SourceQueue(source, key, QueueAddress.of(source, name)));
  }

  /**
   * Whether it gets what a sink sends there, also through a topic of Service Bus or an address of
   * Artemis.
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

  /** Whether a message goes to only one of the two. */
  boolean competesWith(SourceQueue other) {
    String selector = source.setting("artemis.selector");
    String otherSelector = other.source.setting("artemis.selector");
    return address.isOnBrokerOf(other.address)
        && (matches(other.address) || other.matches(address))
        && subscription().equals(other.subscription())
        && (selector.equals(otherSelector) || selector.isEmpty() || otherSelector.isEmpty());
  }

  /** The Kafka topic for the messages of a queue that it reads. */
  String topicFor(QueueAddress queue) {
    return source.setting(Keys.KAFKA_TOPIC).replace("${queue}", shortName(queue));
  }

  boolean matches(QueueAddress queue) {
    boolean wildcard = setting.equals(REGEX) || address.name().contains("*");
    return matchesName(queue) && !(wildcard && isSkipped(queue));
  }

  /** Only the broker knows the other dead-letter queues. */
  private boolean isSkipped(QueueAddress queue) {
    boolean deadLetters = address.broker().equals("redis") && queue.name().endsWith(".dlq");
    return (deadLetters && !source.view().is("queues.include.dead.letters", "true"))
        || source.list("queues.exclude").stream().anyMatch(entry -> excludes(entry, queue));
  }

  /** An entry without an address or namespace applies to all of them. */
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
      // An Artemis wildcard also matches a queue together with its address.
      return new WildcardPattern(queueName(address)).matches(queueName(queue))
          || new WildcardPattern(address.name()).matches(queue.name());
    }
    try {
      return queue.name().equals(address.name()) || queue.name().matches(address.name());
    } catch (PatternSyntaxException e) {
      // The worker's validation names this mistake.
      return false;
    }
  }

  private static String queueName(QueueAddress queue) {
    return queue.broker().equals("artemis") ? queue.name().replaceFirst(".*::", "") : queue.name();
  }

  private String subscription() {
    return source.view().broker().subscriptionOf(source.view());
  }
}
