package com.babelqueue.connect.commandline;

import static com.babelqueue.connect.allbrokers.BrokerKind.ARTEMIS;
import static com.babelqueue.connect.allbrokers.BrokerKind.PULSAR;
import static com.babelqueue.connect.allbrokers.BrokerKind.RABBITMQ;
import static com.babelqueue.connect.allbrokers.BrokerKind.REDIS;
import static com.babelqueue.connect.allbrokers.BrokerKind.SERVICEBUS;
import static com.babelqueue.connect.allbrokers.BrokerKind.SQS;

import com.babelqueue.connect.allbrokers.BrokerKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A setting that holds an address, with what a connector needs beside it.
 *
 * @param speaks the protocol that is right there
 * @param lines key=value, separated by spaces, the setting itself first. AT stands for the address
 *     under test, and REDIS for a Redis that works
 */
record AddressSetting(BrokerKind kind, String speaks, String lines) {
  private static final String AWS =
      " sqs.region=us-east-1 sqs.access.key.id=a sqs.secret.access.key=b";
  private static final String BUS =
      "servicebus.connection.string=Endpoint=sb://AT;SharedAccessKeyName=a;SharedAccessKey=b";
  private static final String EMULATOR = BUS + ";UseDevelopmentEmulator=true";
  private static final String WORKING = " redis.uri=redis://REDIS";

  static final List<AddressSetting> ALL =
      List.of(
          new AddressSetting(RABBITMQ, "AMQP 0-9-1", "rabbitmq.uri=amqp://AT"),
          new AddressSetting(RABBITMQ, "TLS", "rabbitmq.uri=amqps://AT"),
          new AddressSetting(RABBITMQ, "AMQP 0-9-1", "rabbitmq.addresses=AT"),
          new AddressSetting(
              RABBITMQ,
              "HTTP",
              "rabbitmq.management.url=http://AT rabbitmq.uri=amqp://AT rabbitmq.queues=orders-*"),
          new AddressSetting(
              RABBITMQ, "HTTP", oauth2("rabbitmq", "http") + " rabbitmq.addresses=AT"),
          new AddressSetting(REDIS, "Redis", "redis.uri=redis://AT"),
          new AddressSetting(REDIS, "TLS", "redis.uri=rediss://AT"),
          new AddressSetting(REDIS, "Redis", "redis.host.and.ports=AT redis.mode=cluster"),
          new AddressSetting(
              REDIS,
              "Redis",
              "redis.host.and.ports=AT redis.mode=sentinel redis.sentinel.master=m"),
          new AddressSetting(REDIS, "TLS", oauth2("redis", "https") + WORKING),
          new AddressSetting(
              REDIS, "Redis", "idempotency.redis.uri=redis://AT idempotency.store=redis" + WORKING),
          new AddressSetting(REDIS, "Kafka", "kafka.bootstrap.servers=AT" + WORKING),
          new AddressSetting(
              REDIS,
              "TLS",
              "kafka.bootstrap.servers=AT kafka.client.security.protocol=SSL" + WORKING),
          new AddressSetting(ARTEMIS, "AMQP 1.0", "artemis.uri=amqp://AT"),
          new AddressSetting(ARTEMIS, "TLS", "artemis.uri=amqps://AT"),
          new AddressSetting(PULSAR, "Pulsar", "pulsar.service.url=pulsar://AT"),
          new AddressSetting(PULSAR, "TLS", "pulsar.service.url=pulsar+ssl://AT"),
          new AddressSetting(PULSAR, "HTTP", "pulsar.service.url=http://AT"),
          new AddressSetting(SERVICEBUS, "AMQP 1.0", EMULATOR),
          new AddressSetting(SERVICEBUS, "TLS", BUS),
          new AddressSetting(
              SERVICEBUS,
              "HTTP",
              "servicebus.proxy.url=http://AT servicebus.transport=websockets " + BUS),
          new AddressSetting(
              SERVICEBUS,
              "HTTP",
              "servicebus.management.url=http://AT servicebus.queues=orders-* " + EMULATOR),
          new AddressSetting(SQS, "SQS", "sqs.endpoint=http://AT" + AWS),
          new AddressSetting(SQS, "TLS", "sqs.endpoint=https://AT" + AWS),
          new AddressSetting(
              SQS,
              "STS",
              "sqs.sts.endpoint=http://AT sqs.endpoint=http://AT"
                  + " sqs.role.arn=arn:aws:iam::123456789012:role/bridge"
                  + AWS));

  private static String oauth2(String broker, String scheme) {
    return "%1$s.oauth2.token.endpoint.url=%2$s://AT/token %1$s.login=oauth2 %1$s.oauth2.client.id=a %1$s.oauth2.client.secret=b"
        .formatted(broker, scheme);
  }

  String key() {
    return lines.substring(0, lines.indexOf('='));
  }

  /** Only sources list queues. */
  boolean isOfSinks() {
    return !lines.contains("*");
  }

  /**
   * @param name that of the queue, and of a sink's topic
   */
  Map<String, String> settings(boolean source, String name, int port, int redisPort) {
    String queue = lines.contains("mode=cluster") ? "{" + name + "}" : name;
    Map<String, String> settings = new HashMap<>();
    settings.put("connector.class", source ? kind.sourceClass() : kind.sinkClass());
    settings.put(source ? kind.sourceQueueKey() : kind.sinkQueueKey(), queue);
    settings.put(source ? "kafka.topic" : "topics", name);
    for (String line : lines.split(" ", -1)) {
      String[] pair = line.split("=", 2);
      settings.put(
          pair[0],
          pair[1].replace("AT", "127.0.0.1:" + port).replace("REDIS", "127.0.0.1:" + redisPort));
    }
    settings.putAll(kind.choices(source));
    return settings;
  }

  /** A regular expression for the setting that an error must name. */
  String named(String server) {
    if (key().startsWith("kafka.")) {
      return "kafka.bootstrap.servers|kafka.client.security.protocol";
    }
    // Where no protocol is recognized, the client's failure goes to the broker's main address.
    return isUnknown(server) && key().matches(".*(management|proxy).url")
        ? key() + "|rabbitmq.addresses|servicebus.connection.string"
        : key();
  }

  static boolean isUnknown(String server) {
    return server.equals(WrongServer.SILENT) || server.equals(WrongServer.SSH);
  }

  /** A regular expression for what an error must say of a kind of server. */
  String cause(String server) {
    if (key().startsWith("kafka.")) {
      return "expects TLS|another protocol|not speak TLS|closed the connection|did not respond";
    }
    if (isUnknown(server) || kind == SQS) {
      return named(server);
    }
    return "speaks " + server + (speaks.equals("TLS") ? "|not speak TLS" : "");
  }
}
