package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.LinkedHashMap;
import java.util.Map;

/** The steps that RabbitMQ conversions share. Stateless. */
final class RabbitMqConversion {
  private static final String NO_EFFECT =
      """
      rabbitmq.prefetch.(count|global) rabbitmq.requested.(channel|frame).max
      rabbitmq.(handshake|shutdown).timeout.ms rabbitmq.(automatic|topology).recovery.enabled
      rabbitmq.network.recovery.interval.ms
      """;
  private static final String UNROUTED = "from-queue.";

  private RabbitMqConversion() {}

  /** Copies the connection settings common to jcustenborder's, Confluent's and IBM's connectors. */
  static void connection(Conversion conversion) {
    OldSettings old = conversion.old;
    if (old.peek("rabbitmq.host").isEmpty()
        && !old.isFlag("rabbitmq.addresses")
        && !old.isFlag("rabbitmq.uri")) {
      conversion.note(
          "The file has no rabbitmq.host, so the broker is localhost. For other hosts, add --set rabbitmq.addresses=HOST:PORT,HOST:PORT");
    }
    address(conversion, old.take("rabbitmq.host", "localhost"), old.take("rabbitmq.port", "5672"));
    conversion.carry(
        "rabbitmq\\.(username|password|virtual\\.host|connection\\.timeout\\.ms|requested\\.heartbeat\\.seconds)");
    // In the old connector 0 means no timeout, so 0 becomes our longest allowed timeout.
    conversion.ours.replace("rabbitmq.connection.timeout.ms", "0", "600000");
    old.ignore(NO_EFFECT);
    // The old sources ignored sink settings and the old sinks ignored source settings, yet files
    // often have both kinds.
    old.ignore(
        conversion.source
            ? "rabbitmq.exchange rabbitmq.routing.key topics"
            : "rabbitmq.queue kafka.topic");
  }

  static void address(Conversion conversion, String host, String port) {
    conversion.set(
        "rabbitmq.addresses",
        (host.matches("\\p{XDigit}*(:\\p{XDigit}*){2,}") ? "[" + host + "]" : host) + ":" + port);
  }

  /** Sets a source's queues from {@code --queue}, or else from the old setting. */
  static void queues(Conversion conversion, String old) {
    String queues = conversion.redirection.hasQueue() ? conversion.redirection.queue() : old;
    conversion.setQueues(NameList.join(OldSettings.split(queues)));
    if (queues.contains("*")) {
      conversion.askFor(
          "rabbitmq.management.url",
          "URL",
          "A * in a queue's name is a wildcard here, which needs the management plugin.");
      conversion.differs(Difference.destination, "Every queue that matches the * is read.");
    }
  }

  /**
   * Routes each mapped queue's messages to its topic, and other queues' messages to the fallback
   * topic.
   */
  static void topics(Conversion conversion, Map<String, String> topics, String fallback) {
    if (topics.isEmpty() || conversion.redirection.hasTopic()) {
      conversion.set("kafka.topic", fallback);
      return;
    }
    Map<String, String> routes = new LinkedHashMap<>();
    topics.forEach((queue, topic) -> routes.put(TopicTemplate.legalized(queue), topic));
    for (String queue : OldSettings.split(conversion.queues())) {
      String routed = routes.getOrDefault(TopicTemplate.legalized(queue), fallback);
      if (!routed.equals(topics.getOrDefault(queue, fallback))) {
        conversion.differs(
            Difference.destination,
            "The queue %s goes to %s, like another queue whose name differs only in special characters. A separate connector for this queue avoids that."
                .formatted(queue, routed));
      }
    }
    conversion.set("kafka.topic", UNROUTED + "${queue}");
    conversion.set("kafka.topic.sanitize", "true");
    conversion.set(
        Keys.DEAD_LETTER_TOPIC,
        (fallback.isEmpty() ? topics.values().iterator().next() : fallback) + ".dlq");
    conversion.transforms.route(0, UNROUTED, routes, fallback);
  }

  /**
   * Sets where a sink publishes.
   *
   * @param exchange empty for the default exchange
   * @param routingKey the old setting that holds the routing key
   */
  static void destination(Conversion conversion, String exchange, String routingKey) {
    if (conversion.redirection.hasQueue()
        || !conversion.old.flagValue("rabbitmq.queue").isEmpty()) {
      // Our sink takes a queue or an exchange, never both.
      conversion.old.take(routingKey);
    } else if (exchange.isEmpty() && conversion.old.flagValue("rabbitmq.exchange").isEmpty()) {
      conversion.setQueues(conversion.required(routingKey));
    } else {
      conversion.set("rabbitmq.exchange", exchange);
      conversion.copy(routingKey, "rabbitmq.routing.key");
      conversion.note(
          "A message that the exchange cannot route to a queue is retried. To let RabbitMQ drop it, add --set rabbitmq.unroutable=drop");
    }
  }

  /** Keeps messages transient, for an old sink that set no delivery mode. */
  static void notPersistent(Conversion conversion) {
    conversion.set("message.persistent", "false");
    conversion.note(
        "Messages are transient, as before. To have them survive a broker's restart, add --set message.persistent=true");
  }

  /** Enables verified TLS, for an old connector that accepted any certificate. */
  static void verifiedTls(Conversion conversion, String enabled) {
    conversion.set("rabbitmq.ssl.enabled", enabled);
    conversion.note(
        "The broker's certificate is now verified. For a private CA, add --set rabbitmq.ssl.truststore.location=FILE");
  }
}
