package com.babelqueue.connect.sink.settings;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The settings {@code message.<property>}, each a template. Stateless. */
public final class PropertyTemplates {

  /** The value of {@code message.body.kind} that keeps each record's kind, whichever it is. */
  public static final String OWN_KIND = "${header." + MessageProperty.BODY_KIND.header() + "}";

  private static final String PREFIX = "message.";

  private static final Set<BodyKind> SETTABLE_KINDS =
      Set.of(BodyKind.TEXT, BodyKind.BYTES, BodyKind.OBJECT);

  private static final List<MessageProperty> SETTABLE =
      MessageProperty.ALL.stream()
          .filter(property -> property != MessageProperty.BODY_TYPES)
          .toList();

  private PropertyTemplates() {}

  public static Map<MessageProperty, NameTemplate> of(AbstractConfig config) {
    Map<MessageProperty, NameTemplate> templates = new EnumMap<>(MessageProperty.class);
    for (MessageProperty property : SETTABLE) {
      templates.compute(property, (same, none) -> TemplateVariables.in(config, key(property)));
    }
    return templates;
  }

  public static void addTo(ConfigSection section) {
    for (MessageProperty property : SETTABLE) {
      section.add(
          Setting.text(key(property), null, check(property))
              .low(
                  "Message " + property.key().replace('.', ' '),
                  describe(property) + precedence(property)));
    }
    section.add(MessageDelay.SETTING);
  }

  private static String precedence(MessageProperty property) {
    return property == MessageProperty.PERSISTENT
        ? ""
        : " Overrides the record header "
            + property.header()
            + ", unless a template variable has no value. An empty setting omits the property.";
  }

  private static String describe(MessageProperty property) {
    return switch (property) {
      case CONTENT_TYPE -> "The content type, such as application/json.";
      case CONTENT_ENCODING -> "The content encoding, such as gzip; the body is not changed.";
      case ID -> "The message id, such as ${topic}-${partition}-${offset}-${timestamp}.";
      case CORRELATION_ID -> "The correlation id, such as ${header.request-id}.";
      case REPLY_TO -> "The queue or address for replies.";
      case TYPE -> "The type or subject, such as ${body.event}.";
      case TIMESTAMP -> "The timestamp; ${timestamp} is the record's timestamp.";
      case PRIORITY -> "The message priority.";
      case TTL_MS -> "The time to live in ms, counted from the send or the end of a delay.";
      case APP_ID -> "The application id.";
      case PERSISTENT ->
          "Whether RabbitMQ and Artemis store the message on disk, so that it survives a restart. If this is unset or a template variable has no value, they do."
              + " ${header.mq_persistent} copies the original message's flag.";
      case GROUP -> "The message group or session, such as ${key}.";
      case REPLY_TO_GROUP -> "The group or session for replies.";
      case TO -> "The To address; it does not choose the destination.";
      case PARTITION_KEY -> "The partition key on Service Bus, the ordering key on Pulsar.";
      case BODY_KIND, BODY_TYPES ->
          "Whether the body is sent as text or as bytes, on brokers that distinguish the two."
              + " Artemis gets serialized Java objects only with object, or with "
              + OWN_KIND
              + ", which keeps each record's kind.";
    };
  }

  public static String key(MessageProperty property) {
    return PREFIX + property.key();
  }

  /** Parses a rendered template, or returns null if it is invalid for the property. */
  public static @Nullable Object parse(MessageProperty property, String text) {
    Object value = property.parse(text);
    return value instanceof BodyKind kind && !SETTABLE_KINDS.contains(kind) ? null : value;
  }

  /** Describes what {@link #parse} accepts, for errors. */
  public static String expected(MessageProperty property) {
    return property == MessageProperty.BODY_KIND ? "text, bytes or object" : property.expected();
  }

  private static ConfigDef.Validator check(MessageProperty property) {
    String form = expected(property) + ", or a template";
    return ValueCheck.ofText(
        form,
        (key, text) -> {
          if (!text.isEmpty()
              && NameTemplate.parse(key, text, TemplateVariables.ALL).isFixed()
              && parse(property, text) == null) {
            throw new ConfigException(key, text, "must be " + form);
          }
        });
  }
}
