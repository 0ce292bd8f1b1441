package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Names the topics for rejected messages, and the subscription that retains them (PUL-4).
 * Immutable.
 */
final class DeadLetterNames {
  private static final Set<String> VARIABLES = Set.of("queue", "subscription");

  static final Setting<String> TOPIC =
      Setting.text(
              "pulsar.dead.letter.topic", "${queue}.dlq", new NameTemplate.Validator(VARIABLES))
          .low(
              "Dead-letter topic",
              "The Pulsar topic that receives messages rejected by a policy such as poison.policy=reject."
                  + " It is in the source topic's namespace."
                  + " To match Pulsar's own clients, use ${queue}-${subscription}-DLQ.");

  static final Setting<String> SUBSCRIPTION =
      Setting.text("pulsar.dead.letter.subscription", null, new ConfigDef.NonEmptyString())
          .low(
              "Dead-letter subscription",
              "The subscription created on pulsar.dead.letter.topic, so that Pulsar retains the dead letters."
                  + " The default is pulsar.subscription.name.");

  private final NameTemplate topic;
  private final String sourceSubscription;
  private final String deadLetterSubscription;

  DeadLetterNames(PulsarSourceConfig config) {
    this.topic = NameTemplate.parse(TOPIC.key(), TOPIC.of(config), VARIABLES);
    this.sourceSubscription = config.subscriptionName();
    this.deadLetterSubscription =
        Objects.requireNonNullElse(SUBSCRIPTION.of(config), sourceSubscription);
  }

  /**
   * Reports a dead-letter topic name that is invalid, or equals the source topic and would cause a
   * loop.
   */
  void check(List<String> queues, BiConsumer<String, String> problems) {
    if (!localName("any").matches("[^/\\s]+")) {
      problems.accept(
          TOPIC.key(), "must be a topic name without tenant or namespace, such as orders.dlq");
    } else if (queues.stream().anyMatch(queue -> localName(queue).equals(queue))) {
      problems.accept(TOPIC.key(), "must not be the topic that messages are rejected from");
    }
  }

  String topicFor(PulsarTopic origin) {
    return namespace(origin.fullName()) + localName(origin.queue());
  }

  String subscription() {
    return deadLetterSubscription;
  }

  /** A wildcard that matches the local names of all dead-letter topics. */
  String wildcard() {
    return localName("*");
  }

  private String localName(String queue) {
    return Objects.requireNonNull(
        topic.render(variable -> variable.equals("queue") ? queue : sourceSubscription));
  }

  private static String namespace(String fullName) {
    return fullName.substring(0, fullName.lastIndexOf('/') + 1);
  }
}
