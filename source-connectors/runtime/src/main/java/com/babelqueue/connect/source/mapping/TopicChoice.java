package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.kafka.TopicStates;
import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a message's topic, and checks that the settings and Kafka allow the record in that topic,
 * since a later refusal by Kafka may fail the task. Any thread.
 */
final class TopicChoice {
  private final TopicTemplate template;
  private final TopicTemplate deadLetterTemplate;
  private final AllowedNames allowed;
  private final boolean sanitizes;

  /** Whether a transform may give a keyless record its key. */
  private final boolean keyedLater;

  /** The cached topic metadata; null if topics are not looked up in Kafka. */
  private final @Nullable TopicStates states;

  /**
   * The last topic name that passed {@link #refusal(String)}; null before the first. Any thread.
   */
  private volatile @Nullable String lastAllowed;

  TopicChoice(SourceConfig config, @Nullable TopicStates states) {
    this.template = config.topic();
    this.deadLetterTemplate = config.deadLetterTopic();
    this.allowed = config.allowedTopics();
    this.sanitizes = SourceConfig.TOPIC_SANITIZE.of(config);
    this.states = states;
    TransformChain chain = ConnectorSettings.of(config).transforms();
    // Assume that an unknown transform sets the key only if all records would otherwise lack a key.
    this.keyedLater =
        chain.setsKey()
            || (chain.maySetKey()
                && SourceConfig.KEY.of(config).equalsIgnoreCase(Keys.NO_KEY)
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
      MessageProperty property = MessageProperty.withVariable(variable);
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
    // Do not sanitize a name that would be truncated, since different names would then share a
    // topic.
    return legal.length() == name.length() ? legal : name;
  }

  /** Returns the topic for all messages of this queue; empty if it depends on the message. */
  String ofQueue(Delivery delivery) {
    return render(
        template,
        variable -> variable.equals(SourceConfig.VARIABLE_QUEUE) ? delivery.queue() : null);
  }

  /**
   * Returns the message's dead-letter topic, whose name is legal and does not depend on the
   * message's content.
   */
  String deadLetterOf(Delivery delivery) {
    String queue = TopicTemplate.legalized(delivery.queue());
    String destination = ofQueue(delivery);
    String main = refusal(destination) == null ? destination : queue;
    return TopicTemplate.legalized(
        render(
            deadLetterTemplate,
            variable -> variable.equals(SourceConfig.VARIABLE_TOPIC) ? main : queue));
  }

  /** Returns why this topic name is illegal or not allowed; null if it is acceptable. */
  @Nullable Poison refusal(String topic) {
    // Shortcut: most messages go to the same topic as the previous message.
    if (topic.equals(lastAllowed)) {
      return null;
    }
    if (!TopicTemplate.isLegal(topic)) {
      return new Poison(
          Poison.TOPIC,
          topic.isEmpty()
              ? "The message has no value for a variable of " + SourceConfig.TOPIC
              : SourceConfig.TOPIC
                  + " gives no legal topic name for this message; to replace illegal characters, enable "
                  + SourceConfig.TOPIC_SANITIZE
                  + ". The illegal name is %.250s".formatted(topic));
    }
    if (!template.isFixed() && !allowed.allow(topic)) {
      return new Poison(
          Poison.TOPIC_NOT_ALLOWED,
          "The message's topic "
              + topic
              + " is not in "
              + SourceConfig.TOPIC_ALLOWED
              + ", or is reserved (see kafka.topic.denied)");
    }
    lastAllowed = topic;
    return null;
  }

  /**
   * Returns why Kafka would refuse this record; null if no refusal is known. For a fixed topic only
   * a missing key is reported, since other problems are not the message's fault.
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
              + " gives this message no key, without which Kafka refuses the record");
    }
    if (template.isFixed()) {
      return null;
    }
    return refusal(state, "The topic " + topic);
  }

  /** Returns why Kafka would refuse a dead letter; null if it would not, or that is unknown. */
  @Nullable Poison letterRefusedByKafka(String topic) {
    return states == null
        ? null
        : refusal(states.of(topic).state(), "The dead-letter topic " + topic);
  }

  /** Returns the topic's size limit in bytes; {@link Integer#MAX_VALUE} if unknown. */
  int maxBytes(String topic) {
    return states == null ? Integer.MAX_VALUE : states.of(topic).maxBytes();
  }

  /** Whether the topic is known to be compacted. */
  boolean isCompacted(String topic) {
    return states != null && states.of(topic).state() == TopicState.COMPACTED;
  }

  private static @Nullable Poison refusal(TopicState state, String topic) {
    return switch (state) {
      case MISSING -> new Poison(Poison.TOPIC_MISSING, topic + " does not exist");
      case ILLEGAL -> new Poison(Poison.TOPIC, topic + " has a name that Kafka refuses");
      case FORBIDDEN ->
          new Poison(Poison.TOPIC_FORBIDDEN, topic + " may not be written by this Kafka user");
      default -> null;
    };
  }
}
