package com.babelqueue.connect.cli.migration;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts jcustenborder's RabbitMQ connectors and themeetgroup's fork, based on their code. */
final class Jcustenborder implements Vendor {
  private static final String MAPPING = "rabbitmq.queue.topic.mapping";

  /** Maps the fields used in the old {@code kafka.topic} template to our template variables. */
  private static final Map<String, String> VARIABLES =
      Map.of(
          "envelope\\W+exchange", "header.rabbitmq.exchange",
          "envelope\\W+routingKey", "header.rabbitmq.routing.key",
          "basicProperties\\W+type", "header.rabbitmq.type",
          "basicProperties\\W+appId", "header.rabbitmq.app.id");

  @Override
  public String classes() {
    return "com\\.github\\.(jcustenborder|themeetgroup)\\.kafka\\.connect\\.rabbitmq\\.(source\\.|sink\\.)?RabbitMQ(Source|Sink)Connector";
  }

  @Override
  public void convert(Conversion conversion) {
    RabbitMqConversion.connection(conversion);
    String tls = conversion.old.take("rabbitmq.ssl", "false");
    if (!tls.equalsIgnoreCase("false")) {
      RabbitMqConversion.verifiedTls(conversion, tls);
    }
    boolean fork = conversion.type.contains("themeetgroup");
    if (conversion.source) {
      routes(conversion);
      records(conversion);
    } else {
      sink(conversion, fork);
    }
    if (fork && conversion.get("rabbitmq.exchange").isEmpty()) {
      conversion.set("rabbitmq.queue.declare", "active");
    }
  }

  private static void routes(Conversion conversion) {
    OldSettings old = conversion.old;
    if (!old.take(MAPPING).isEmpty()
        && (old.take("kafka.topic").isEmpty() || old.take("rabbitmq.queue").isEmpty())) {
      Map<String, String> topics = pairs(conversion, MAPPING);
      RabbitMqConversion.queues(conversion, String.join(",", topics.keySet()));
      String topic =
          conversion.redirection.hasTopic()
              ? conversion.redirection.topic()
              : old.flagValue("kafka.topic");
      String queues = conversion.queues() + "," + old.flagValue(conversion.queueSetting());
      if (topic.isEmpty() && !topics.keySet().containsAll(OldSettings.split(queues))) {
        conversion.askFor(
            "kafka.topic",
            "TOPIC",
            MAPPING + " has no topic for one of the queues in rabbitmq.queues.");
      }
      RabbitMqConversion.topics(conversion, topic.isEmpty() ? topics : Map.of(), topic);
      return;
    }
    RabbitMqConversion.queues(conversion, conversion.queue("rabbitmq.queue"));
    conversion.shareQueues();
    String topic = conversion.topic("kafka.topic");
    for (Map.Entry<String, String> variable : VARIABLES.entrySet()) {
      topic =
          topic.replaceAll(
              "\\$\\{" + variable.getKey() + "[\"'\\]]*}", "\\${" + variable.getValue() + "}");
    }
    if (topic.matches(".*(<#|\\$\\{(?!header\\.|\\w+:)).*") && !old.isFlag("kafka.topic")) {
      conversion.ask(
          "The template in kafka.topic cannot be converted. Add --set kafka.topic=TEMPLATE; docs/messages.md has the variables.");
    }
    conversion.set("kafka.topic", topic);
    String allowed = topic.replaceAll("\\$\\{(header|property|body)\\.[^}]*}", "*");
    if (!allowed.equals(topic)) {
      conversion.set("kafka.topic.allowed", allowed);
      conversion.note(
          "The topic is chosen from each message. Narrow kafka.topic.allowed to the topics that you expect, and set kafka.bootstrap.servers, or one missing topic stalls all messages.");
    }
  }

  private static void records(Conversion conversion) {
    conversion.set("kafka.timestamp", "message");
    conversion.set("headers.metadata", "true");
    conversion.note("Each header and property of a message is now a header of its record.");
    String names = conversion.type.replaceFirst("(?<=\\.rabbitmq\\.).*", "");
    Shape key = Shape.struct(names + "MessageKey", "messageId:string=header.mq_id", "");
    Shape value =
        Shape.struct(
            names + "Message",
            "consumerTag:string=header.rabbitmq.consumer.tag\nbody:bytes=body",
            "The value lacks the fields envelope and basicProperties, whose content is in the record's headers.");
    String format = conversion.old.take("message.converter");
    if (format.matches("com\\.github\\..*\\.(String|Bytes)SourceMessageConverter")) {
      key = Shape.optionalKey("mq_id", true);
      value = format.contains(".StringSource") ? Shape.TEXT : Shape.BYTES;
      conversion.note(
          "There is no header amqp, and no setting rebuilds it: each of its fields is a header of its own.");
    } else if (!format.matches("com\\.github\\..*\\.MessageConverter")) {
      conversion.unsupported(
          "message.converter", "the record format of that converter class is unknown");
    }
    Transforms transforms = conversion.transforms;
    String first = transforms.firstOnKey();
    if (transforms.is(first, "rabbitmq.ExtractHeader$Key")) {
      key = Shape.plain("header:" + conversion.required("transforms." + first + ".header.name"));
      transforms.remove(first);
    }
    transforms.refuseThoseNaming(
        "rabbitmq\\.ExtractHeader|" + (value.isStruct() ? "envelope|basicProperties" : "amqp"));
    SourceRecords.keep(conversion, key, value);
  }

  private static void sink(Conversion conversion, boolean fork) {
    RabbitMqConversion.destination(
        conversion, conversion.old.take("rabbitmq.exchange"), "rabbitmq.routing.key");
    RabbitMqConversion.notPersistent(conversion);
    conversion.set("headers.exclude", "*");
    if (fork) {
      Map<String, String> headers =
          new TreeMap<>(
              Map.of(
                  "JMSExpiration", "0",
                  "JMSMessageID", "${topic}-${partition}-${offset}",
                  "JMSPriority", "4",
                  "JMSTimestamp", "${timestamp}",
                  "JMSType", "TextMessage"));
      Map<String, String> own = pairs(conversion, "rabbitmq.headers");
      headers.putAll(own);
      conversion.set(
          "headers.set",
          headers.entrySet().stream().map(String::valueOf).collect(Collectors.joining(",")));
      conversion.set(
          "headers.types",
          Stream.of("JMSExpiration:int", "JMSPriority:int", "JMSTimestamp:long")
              .filter(type -> !own.containsKey(type.replaceFirst(":.*", "")))
              .collect(Collectors.joining(",")));
      conversion.note(
          "The header JMSMessageID is the record's position instead of a random id, and JMSTimestamp the record's time. headers.set defines both headers.");
    }
    SinkRecords.keepBytes(conversion);
  }

  private static Map<String, String> pairs(Conversion conversion, String key) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String entry : OldSettings.split(conversion.old.take(key))) {
      String[] pair = entry.split(":", -1);
      if (pair.length == 2 && !entry.contains("${")) {
        pairs.put(pair[0].strip(), pair[1].strip());
      } else {
        conversion.ask(
            "%1$s is not a list of pairs. Add --set %1$s=NAME:VALUE,NAME:VALUE.".formatted(key));
      }
    }
    return pairs;
  }
}
