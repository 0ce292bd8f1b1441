package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection;
import com.babelqueue.connect.broker.rabbitmq.UnfitMessageException;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.SinkConfig;
import com.rabbitmq.client.AMQP.BasicProperties;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * The AMQP basic properties that {@code rabbitmq.property.<name>} sets on each message, overriding
 * the message's own. The names match the RabbitMQ source's headers. Immutable.
 */
final class PropertySettings {
  static final String PREFIX = "rabbitmq.property.";

  /** The time-to-live property. In a delay queue it would end the delay early. */
  static final String EXPIRATION = "expiration";

  private static final Map<String, Property> KNOWN =
      new TreeMap<>(
          Map.of(
              "content.type",
              BasicProperties.Builder::contentType,
              "delivery.mode",
              (properties, value) -> properties.deliveryMode(number(value, 1, 2)),
              EXPIRATION,
              (properties, value) ->
                  properties.expiration(Integer.toString(number(value, 0, Integer.MAX_VALUE))),
              "priority",
              (properties, value) -> properties.priority(number(value, 0, 255)),
              "reply.to",
              BasicProperties.Builder::replyTo));

  private final Map<String, NameTemplate> templates = new TreeMap<>();

  /** The parse errors of invalid templates, by property name. */
  private final Map<String, String> faults = new TreeMap<>();

  PropertySettings(AbstractConfig config) {
    config
        .originalsWithPrefix(PREFIX)
        .forEach((name, value) -> parse(name, String.valueOf(value).strip()));
  }

  private void parse(String name, String text) {
    try {
      templates.put(name, NameTemplate.parse(PREFIX + name, text, SinkConfig.VARIABLES));
    } catch (ConfigException e) {
      faults.put(name, String.valueOf(e.getMessage()));
    }
  }

  boolean has(String name) {
    return templates.containsKey(name);
  }

  static String names() {
    return String.join(", ", KNOWN.keySet());
  }

  /**
   * Reports unknown properties and invalid values.
   *
   * @param problems receives the setting's key and a message
   */
  void check(BiConsumer<String, String> problems) {
    faults.forEach((name, fault) -> problems.accept(PREFIX + name, fault));
    templates.forEach((name, template) -> {
      String fixed = template.render(variable -> null);
      if (!KNOWN.containsKey(name)) {
        problems.accept(PREFIX + name, "is not a property that can be set; use one of: " + names());
      } else if (fixed != null) {
        try {
          set(new BasicProperties.Builder(), name, fixed);
        } catch (UnfitMessageException e) {
          problems.accept(PREFIX + name, e.getMessage());
        }
      }
    });
  }

  /**
   * Adds the configured properties to a message. A property stays unchanged if its template has a
   * variable without a value.
   *
   * @throws UnfitMessageException if a value is invalid
   */
  BasicProperties addTo(BasicProperties properties, OutboundMessage message)
      throws UnfitMessageException {
    if (templates.isEmpty()) {
      return properties;
    }
    BasicProperties.Builder added = properties.builder();
    for (Map.Entry<String, NameTemplate> property : templates.entrySet()) {
      String value = message.render(property.getValue());
      if (value != null) {
        set(added, property.getKey(), value);
      }
    }
    return added.build();
  }

  private static void set(BasicProperties.Builder properties, String name, String value)
      throws UnfitMessageException {
    if (RabbitMqProjection.isTooLong(value)) {
      throw new UnfitMessageException(
          RabbitMqProjection.ILLEGAL, PREFIX + name + " is longer than 255 bytes");
    }
    try {
      Objects.requireNonNull(KNOWN.get(name), "internal error: unknown property")
          .set(properties, value);
    } catch (NumberFormatException e) {
      throw new UnfitMessageException(
          RabbitMqProjection.ILLEGAL, PREFIX + name + " is not a number in the property's range");
    }
  }

  private static int number(String text, int min, int max) {
    int number = Integer.parseInt(text);
    if (number < min || number > max) {
      throw new NumberFormatException("out of range");
    }
    return number;
  }

  @FunctionalInterface
  private interface Property {
    /** Sets the property, or throws {@link NumberFormatException} for an invalid number. */
    void set(BasicProperties.Builder properties, String value);
  }
}
