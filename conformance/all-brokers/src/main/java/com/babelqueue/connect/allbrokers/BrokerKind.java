package com.babelqueue.connect.allbrokers;

import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;

/** The brokers that both the connectors and the Python SDK speak to. */
public enum BrokerKind {
  SQS("Sqs", "sqs.queues", "sqs.queue"),
  RABBITMQ("RabbitMq", "rabbitmq.queues", "rabbitmq.queue"),
  REDIS("Redis", "redis.queues", "redis.queue"),
  ARTEMIS("Artemis", "artemis.queues", "artemis.queue"),
  PULSAR("Pulsar", "pulsar.topics", "pulsar.topic"),
  SERVICEBUS("ServiceBus", "servicebus.queues", "servicebus.entity");

  private final String className;
  private final String sourceQueueKey;
  private final String sinkQueueKey;

  BrokerKind(String className, String sourceQueueKey, String sinkQueueKey) {
    this.className = className;
    this.sourceQueueKey = sourceQueueKey;
    this.sinkQueueKey = sinkQueueKey;
  }

  /** The name of its folders, packages and system properties. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String sourceClass() {
    return "com.babelqueue.connect.source." + label() + "." + className + "SourceConnector";
  }

  public String sinkClass() {
    return "com.babelqueue.connect.sink." + label() + "." + className + "SinkConnector";
  }

  public String sourceQueueKey() {
    return sourceQueueKey;
  }

  public String sinkQueueKey() {
    return sinkQueueKey;
  }

  /** Starts, or finds, a broker of this kind. */
  public BrokerAccess start() {
    return switch (this) {
      case SQS -> sqs(SqsTestBroker.start());
      case RABBITMQ -> rabbitMq(RabbitMqTestBroker.start());
      case REDIS -> new TestBrokerAccess(this, RedisTestBroker.start(), "redis://%s/0");
      case ARTEMIS -> artemis(ArtemisTestBroker.start());
      case PULSAR -> new TestBrokerAccess(this, PulsarTestBroker.start(), "pulsar://%s");
      case SERVICEBUS -> serviceBus(ServiceBusTestBroker.start());
    };
  }

  private BrokerAccess sqs(SqsTestBroker broker) {
    String url =
        "sqs://" + SqsTestBroker.REGION + "?endpoint=" + SqsTestBroker.endpoint(broker.address());
    return new TestBrokerAccess(
        this,
        broker,
        new Address(url, Map.of("AWS_ACCESS_KEY_ID", "any", "AWS_SECRET_ACCESS_KEY", "any")));
  }

  /** The URL that the connectors get is the SDK's too. */
  private BrokerAccess rabbitMq(RabbitMqTestBroker broker) {
    String url = broker.connection(broker.address()).get("rabbitmq.uri");
    return new TestBrokerAccess(this, broker, Address.of(url)) {
      // The SDK declares its queues without arguments, which fails on a quorum queue.
      @Override
      public void createQueue(String queue) {
        try {
          broker.createQueue(queue, Map.of());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  private BrokerAccess artemis(ArtemisTestBroker broker) {
    Map<String, String> connection = broker.connection(broker.address());
    String credentials =
        connection.get("artemis.username") + ":" + connection.get("artemis.password");
    return new TestBrokerAccess(this, broker, "artemis://" + credentials + "@%s");
  }

  private BrokerAccess serviceBus(ServiceBusTestBroker broker) {
    String connection =
        broker.connection(broker.address()).get(ServiceBusTestBroker.CONNECTION_STRING);
    return new TestBrokerAccess(
        this,
        broker,
        new Address("sb://localhost", Map.of("AZURE_SERVICEBUS_CONNECTION_STRING", connection)));
  }

  /** Returns the answers to what validation demands of each source or sink of this broker. */
  public Map<String, String> choices(boolean source) {
    return switch (this) {
      case REDIS ->
          source
              ? Map.of("redis.list.push", "right")
              : Map.of("redis.list.push", "right", "redis.frame.enabled", "envelopes");
      case ARTEMIS -> source ? Map.of("kafka.key", "none") : Map.of();
      case PULSAR ->
          source
              ? Map.of(
                  "kafka.key", "none", "pulsar.subscription.name", PulsarTestBroker.SUBSCRIPTION)
              : Map.of();
      default -> Map.of();
    };
  }
}
