package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.NativeText;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.kafka.TopicStates;
import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.TransformChain;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topic of a message, and says beforehand why its record may not or cannot go there: what
 * Kafka refuses afterwards fails the task. Any thread.
 */
final class TopicChoice {
  private final TopicTemplate template;
  private final TopicTemplate deadLetterTemplate;
  private final AllowedNames allowed;
  private final boolean sanitizes;

  /** Whether a record without a key may have one when Kafka gets it. */
  private final boolean keyedLater;

  /** Null where nothing is known of the topics. */
  private final @Nullable TopicStates states;

  /** The last name that the settings allow; null before the first. Any thread. */
  private volatile @Nullable String lastAllowed;

  TopicChoice(SourceConfig config, @Nullable TopicStates states) {
    this.template = config.topic();
    this.deadLetterTemplate = config.deadLetterTopic();
    this.allowed = config.allowedTopics();
    this.sanitizes = SourceConfig.TOPIC_SANITIZE.of(config);
    this.states = states;
    TransformChain chain = ConnectorSettings.of(config).transforms();
    // An unknown transform counts only where no record could be written without its key.
    this.keyedLater =
        chain.setsKey()
            || (chain.maySetKey()
                && SourceConfig.KEY.of(config).equalsIgnoreCase(KeySource.NONE)
                && !config.messagesChooseTopics());
  }

  /**
   * The topic of a message, which Kafka or the settings may still refuse.
   *
   * @return empty when a variable of the template has no value in this message
   */
  String of(InboundMessage message) {
    return render(template, name -> variable(message, name));
  }

  /** The value of a variable of {@code kafka.topic}. */
  private static @Nullable String variable(InboundMessage message, String name) {
    Envelope envelope = message.envelope();
    Object value =
        switch (name) {
          case SourceConfig.VARIABLE_QUEUE -> message.delivery().queue();
          case SourceConfig.VARIABLE_META_QUEUE ->
              envelope != null
                  ? envelope.queue()
                  : message.isRaw() ? message.delivery().queue() : null;
          case SourceConfig.VARIABLE_URN ->
              envelope != null || message.isRaw() ? message.property(MessageProperty.TYPE) : null;
          default -> member(message, name);
        };
    return value == null ? null : NativeText.of(value);
  }

  private static @Nullable Object member(InboundMessage message, String variable) {
    if (variable.startsWith(BodyPath.VARIABLE)) {
      return BodyPath.of(variable).textIn(message.delivery().body());
    }
    if (variable.startsWith(MessageProperty.VARIABLE)) {
      MessageProperty property =
          MessageProperty.withKey(variable.substring(MessageProperty.VARIABLE.length()));
      return property == null ? null : message.property(property);
    }
    return message.header(variable.substring(SourceConfig.VARIABLE_HEADER.length()));
  }

  private String render(TopicTemplate template, UnaryOperator<String> values) {
    String name = template.render(values);
    if (name == null) {
      return "";
    }
    String legal = sanitizes ? TopicTemplate.legalized(name) : name;
    // Cut short, different names would share a topic.
    return legal.length() == name.length() ? legal : name;
  }

  /** The topic of all messages of its queue; empty where each message chooses. */
  String ofQueue(Delivery delivery) {
    return render(
        template,
        variable -> variable.equals(SourceConfig.VARIABLE_QUEUE) ? delivery.queue() : null);
  }

  /** Where a dead letter of this message goes: a name that Kafka takes and no message chooses. */
  String deadLetterOf(Delivery delivery) {
    String queue = TopicTemplate.legalized(delivery.queue());
    String destination = ofQueue(delivery);
    String main = refusal(destination) == null ? destination : queue;
    return TopicTemplate.legalized(
        render(
            deadLetterTemplate,
            variable -> variable.equals(SourceConfig.VARIABLE_TOPIC) ? main : queue));
  }

  /** Why no record may go to a topic of this name; null when one may. */
  @Nullable Poison refusal(String topic) {
    // Most messages go to the topic of the one before them.
    if (topic.equals(lastAllowed)) {
      return null;
    }
    if (!TopicTemplate.isLegal(topic)) {
      return new Poison(
          Poison.TOPIC,
          topic.isEmpty()
              ? "The message has no value for a variable of " + SourceConfig.TOPIC
              : SourceConfig.TOPIC
                  + " gives no legal topic name for this message; see "
                  + SourceConfig.TOPIC_SANITIZE
                  + ". It gives %.250s".formatted(topic));
    }
    if (!template.isFixed() && !allowed.allow(topic)) {
      return new Poison(
          Poison.TOPIC_NOT_ALLOWED,
          "The message's topic "
              + topic
              + " is not in "
              + SourceConfig.TOPIC_ALLOWED
              + ", or is reserved");
    }
    lastAllowed = topic;
    return null;
  }

  /**
   * Why Kafka would refuse this record; null when it would not, or nobody knows. Where the settings
   * alone name the topic, a fault of the topic is not the message's.
   *
   * @param keyless whether the record has no key
   */
  @Nullable Poison refusalByKafka(String topic, boolean keyless) {
    if (states == null || (template.isFixed() && (!keyless || keyedLater))) {
      return null;
    }
    TopicState state = states.of(topic).state();
    if (state == TopicState.COMPACTED && keyless && !keyedLater) {
      return new Poison(
          Poison.KEY_MISSING,
          "The topic is compacted, and "
              + SourceConfig.KEY
              + " gives this message no key, without which Kafka refuses it");
    }
    if (template.isFixed()) {
      return null;
    }
    return refusal(state, "The topic " + topic);
  }

  /** Why Kafka would refuse a dead letter; null when it would not, or nobody knows. */
  @Nullable Poison letterRefusedByKafka(String topic) {
    return states == null
        ? null
        : refusal(states.of(topic).state(), "The dead-letter topic " + topic);
  }

  /** The most bytes that a topic takes; the largest int where nobody knows. */
  int maxBytes(String topic) {
    return states == null ? Integer.MAX_VALUE : states.of(topic).maxBytes();
  }

  /** False also where nobody knows. */
  boolean isCompacted(String topic) {
    return states != null && states.of(topic).state() == TopicState.COMPACTED;
  }

  private static @Nullable Poison refusal(TopicState state, String topic) {
    return switch (state) {
      case MISSING -> new Poison(Poison.TOPIC_MISSING, topic + " does not exist");
      case ILLEGAL -> new Poison(Poison.TOPIC, topic + " has a name that Kafka refuses");
      case FORBIDDEN ->
          new Poison(Poison.TOPIC_FORBIDDEN, topic + " may not be written by this user");
      default -> null;
    };
  }
}
