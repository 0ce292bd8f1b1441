package com.babelqueue.connect.cli.migration;

import java.util.List;
import java.util.StringJoiner;

/**
 * Converts the headers in which Camel carries message properties and routing, based on Camel's
 * source code. Stateless.
 */
final class CamelHeaders {
  private static final String PREFIX = "CamelHeader.";

  /** The prefix of the RabbitMQ component's headers in early releases. */
  private static final String EARLY = PREFIX + "rabbitmq.";

  /**
   * Maps one of our message properties to the suffix of its Camel header, in later and in early
   * Camel releases.
   */
  private record Property(String ours, String later, String early) {}

  private static final List<Property> OF_RABBITMQ =
      List.of(
          new Property("content.type", "ContentType", "CONTENT_TYPE"),
          new Property("content.encoding", "ContentEncoding", "CONTENT_ENCODING"),
          new Property("id", "MessageId", "MESSAGE_ID"),
          new Property("correlation.id", "CorrelationId", "CORRELATIONID"),
          new Property("reply.to", "ReplyTo", "REPLY_TO"),
          new Property("type", "Type", "TYPE"),
          new Property("priority", "Priority", "PRIORITY"),
          new Property("ttl.ms", "Expiration", "EXPIRATION"),
          new Property("app.id", "AppId", "APP_ID"));

  private CamelHeaders() {}

  /**
   * Converts a source's header settings.
   *
   * @param mapped the value of camel.map.headers
   * @param names the message headers that Camel received, or {@code *}
   */
  static void ofSource(Conversion conversion, boolean mapped, String names) {
    boolean copied = mapped && !names.isEmpty();
    conversion.set("headers.exclude", copied ? "mq_*" : "*");
    if (copied) {
      conversion.set("headers.include", names);
      conversion.set("headers.rename", "*=CamelHeader.*");
    }
    conversion.note("Records lack Camel's CamelProperty.* headers. No setting adds them.");
    if (mapped) {
      String example =
          switch (conversion.broker()) {
            case SQS -> "sqs.message.id=" + header(conversion, "MessageId");
            case RABBITMQ -> "rabbitmq.content.type=" + header(conversion, "ContentType");
            case SERVICE_BUS -> "servicebus.content.type=" + header(conversion, "ContentType");
          };
      conversion.note(
          "Records lack Camel's headers for the message's id and properties, such as a content type. Their names depend on Camel's release, and are not verified."
              + " Compare a record, then adapt and add --set headers.metadata=true"
              + (copied ? "" : " --set 'headers.exclude=mq_*'")
              + " --set 'headers.rename="
              + example
              + ",*=CamelHeader.*'");
    }
  }

  static void ofSink(Conversion conversion, boolean mapped) {
    conversion.set("headers.exclude", mapped ? "CamelHeader.Camel*,mq_*" : "*");
    if (mapped) {
      conversion.set("headers.include", "CamelHeader.*");
      conversion.set("headers.rename", "CamelHeader.*=*");
      conversion.note(keepProperties(conversion));
      conversion.note(
          "A header with a numeric value is sent as text." + SinkRecords.typesHint(conversion));
    }
    if (isSpring(conversion)) {
      keepSpringsContentType(conversion);
    }
    conversion.note(
        "The record's key is not sent. If consumers read it, add --set 'headers.set=camel.kafka.connector.record.key=${key}'");
  }

  /**
   * Maps Camel's headers to message properties, and returns a note on the headers that no longer
   * have an effect.
   */
  private static String keepProperties(Conversion conversion) {
    if (conversion.isSqs()) {
      return "Camel's own headers no longer set a delay. For a delay in seconds, add --set 'message.delay.ms=${header.CamelHeader.NAME}000'";
    }
    if (conversion.broker() == Conversion.Broker.SERVICE_BUS) {
      conversion.set("message.correlation.id", variable(header(conversion, "CorrelationId")));
      return "Of Camel's own headers, only the header for the correlation id sets a property; other headers depend on Camel's release, and are not verified."
          + " For another property, adapt and add --set 'message.content.type=${header.CamelHeader.NAME}'";
    }
    StringJoiner renames = new StringJoiner(",");
    for (Property property : OF_RABBITMQ) {
      conversion.set("message." + property.ours(), variable(header(conversion, property.later())));
      renames.add(EARLY + property.early() + "=mq_" + property.ours().replace('.', '_'));
    }
    if (isSpring(conversion)) {
      return "Camel's headers for the timestamp, delivery mode, user id and cluster id no longer have an effect. message.timestamp and message.persistent set the timestamp and delivery mode.";
    }
    conversion.set("headers.rename", renames.add(conversion.get("headers.rename")).toString());
    String mode =
        conversion.old.mentions(EARLY)
            ? EARLY + "DELIVERY_MODE"
            : header(conversion, "DeliveryMode");
    conversion.set("rabbitmq.property.delivery.mode", variable(mode));
    return "Camel's headers for the timestamp, user id and cluster id no longer have an effect; message.timestamp sets the timestamp. If your release has the delivery mode in another header than "
        + mode
        + ", name that header in rabbitmq.property.delivery.mode.";
  }

  /** Sets Spring's defaults: a content type for every message, and an encoding for text. */
  private static void keepSpringsContentType(Conversion conversion) {
    boolean text = Converter.ofValue(conversion) != Converter.BYTES;
    String type = text ? "text/plain" : "application/octet-stream";
    // rabbitmq.property.content.type overrides message.content.type, but only if the record has the
    // header.
    conversion.set("rabbitmq.property.content.type", conversion.get("message.content.type"));
    conversion.set("message.content.type", type);
    conversion.note(
        "The default content type is %s, as in Camel's source code for %s; that is not verified by a run. For another content type, add --set message.content.type=TYPE"
            .formatted(type, text ? "a string" : "bytes"));
    if (text) {
      if (!conversion.old.mentions(header(conversion, "ContentEncoding"))) {
        conversion.set("message.content.encoding", "UTF-8");
      }
      conversion.note(
          "Text is always sent as UTF-8, whatever Camel's header for the encoding says. message.content.encoding sets only the message's encoding property.");
    }
  }

  static void noteRoute(Conversion conversion) {
    if (conversion.redirection.hasQueue()) {
      return;
    }
    String key =
        conversion.old.mentions(EARLY)
            ? EARLY + "ROUTING_KEY"
            : header(conversion, isSpring(conversion) ? "RoutingOverrideKey" : "RoutingKey");
    String setting = conversion.queues().isEmpty() ? "rabbitmq.routing.key" : "rabbitmq.queue";
    boolean kept = conversion.old.flagValue(setting).contains(variable(key));
    if (conversion.old.mentions("ExchangeOverrideName|EXCHANGE_OVERRIDE_NAME")) {
      conversion.differs(
          Difference.destination,
          "Camel's header no longer chooses the exchange; rabbitmq.exchange takes a template.");
    }
    if (kept) {
      return;
    }
    String change = "Camel's headers no longer choose the exchange or routing key.";
    String remedy =
        " If every record has its routing key in a header, add --set '%1$s=%2$s' --set %1$s.allowed=NAMES"
            .formatted(setting, variable(key));
    // Any producer might set the routing key header, but that possibility blocks the conversion
    // only if the file mentions the header.
    if (!conversion.old.mentions(key)) {
      conversion.note(change + remedy);
    } else if (conversion.transforms.mentions(key)) {
      conversion.ask(change + remedy);
    } else {
      // The user has dropped the transform that wrote the header.
      conversion.differs(Difference.destination, change);
    }
  }

  static void noteGroup(Conversion conversion) {
    String other = PREFIX + "ce-group";
    if (conversion.old.flagValue("sqs.message.group.id").contains(other)) {
      return;
    }
    String how =
        "Only the header CamelHeader.group sets a message's group. If records have %s instead, add --set 'sqs.message.group.id=%s'."
            .formatted(other, variable(other));
    if (conversion.old.mentions(other)) {
      conversion.differs(Difference.order, how);
    } else {
      conversion.note(how);
    }
  }

  private static boolean isSpring(Conversion conversion) {
    return conversion.type.contains("Spring");
  }

  private static String header(Conversion conversion, String ending) {
    String component =
        switch (conversion.broker()) {
          case SQS -> "AwsSqs";
          case RABBITMQ -> isSpring(conversion) ? "SpringRabbitmq" : "Rabbitmq";
          case SERVICE_BUS -> "AzureServiceBus";
        };
    return PREFIX + "Camel" + component + ending;
  }

  private static String variable(String header) {
    return "${header." + header + "}";
  }
}
