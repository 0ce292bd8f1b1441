package com.babelqueue.connect.allbrokers;

import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * What lies between two peers: Kafka, a worker with the plugin jar of every connector, and the
 * brokers, each from its first use. Started once for all tests. One test thread.
 */
public final class BridgeCluster implements AutoCloseable {
  /** Generous, since it is only spent where a test fails. */
  public static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  private final Map<BrokerKind, BrokerAccess> brokers = new EnumMap<>(BrokerKind.class);
  private final KafkaServer kafka;
  private final ConnectWorker worker;

  private BridgeCluster() {
    kafka = KafkaServer.start();
    worker =
        ConnectWorker.start(
            WorkerSettings.of(kafka)
                .withPlugin(plugins())
                .withProperty("config.providers", "secrets")
                .withProperty(
                    "config.providers.secrets.class", DirectoryConfigProvider.class.getName()));
  }

  public static Path[] plugins() {
    List<Path> jars = new ArrayList<>();
    for (BrokerKind kind : BrokerKind.values()) {
      jars.add(PluginJar.of("source-connectors/" + kind.label()));
      jars.add(PluginJar.of("sink-connectors/" + kind.label()));
    }
    jars.add(PluginJar.of("sink-connectors/reinject"));
    return jars.toArray(Path[]::new);
  }

  public BrokerAccess broker(BrokerKind kind) {
    return brokers.computeIfAbsent(kind, BrokerKind::start);
  }

  public KafkaServer kafka() {
    return kafka;
  }

  /** Where an SDK finds Kafka. */
  public Address kafkaAddress() {
    return Address.of("kafka://" + kafka.bootstrapServers());
  }

  /** Makes topics of one partition, so that SDKs meet records in the order of their writing. */
  public void createTopics(String... names) {
    for (String name : names) {
      kafka.createTopic(name, 1, Map.of());
    }
  }

  /** The first records of a topic, waited for until there are so many. */
  public List<ConsumerRecord<byte[], byte[]>> records(String topic, int count) {
    try (TopicReader reader = kafka.reader(topic)) {
      return reader.read(count, LIMIT);
    }
  }

  public ConnectRest rest() {
    return worker.rest();
  }

  /** Starts a source from a broker's queue to a topic, with more pairs of settings. */
  public void startSource(
      String name, BrokerAccess broker, String queue, String topic, String... pairs) {
    Map<String, String> settings = broker.source(queue);
    settings.put("kafka.topic", topic);
    start(name, settings, pairs);
  }

  /** Starts a sink from a topic to a broker's queue, with more pairs of settings. */
  public void startSink(
      String name, BrokerAccess broker, String topic, String queue, String... pairs) {
    Map<String, String> settings = broker.sink(queue);
    settings.put("topics", topic);
    start(name, settings, pairs);
  }

  /** Starts the connector that carries records back, in one of its modes. */
  public void startReinjector(String name, String mode, String topics, String... pairs) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("connector.class", "com.babelqueue.connect.sink.reinject.ReinjectSinkConnector");
    settings.put("mode", mode);
    settings.put("topics", topics);
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    start(name, settings, pairs);
  }

  /** Starts a connector with the converters that leave everything as it is. */
  public void start(String name, Map<String, String> settings, String... pairs) {
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    settings.put("tasks.max", "1");
    settings.put("key.converter", BYTES);
    settings.put("value.converter", BYTES);
    settings.put("header.converter", BYTES);
    rest().put(name, settings);
    rest().awaitRunning(name, 1, LIMIT);
  }

  @Override
  public void close() {
    worker.close();
    kafka.close();
    brokers.values().forEach(BrokerAccess::close);
  }

  /** Starts the cluster for the first test that asks for it and ends it after the last. */
  public static final class Shared implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == BridgeCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {

      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.create(BridgeCluster.class))
          .computeIfAbsent(BridgeCluster.class, key -> new BridgeCluster(), BridgeCluster.class);
    }
  }
}
