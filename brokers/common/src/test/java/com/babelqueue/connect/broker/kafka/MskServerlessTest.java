package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.RequestsInFlight;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TopicReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our own Kafka clients on a real Kafka that has the rules of Amazon MSK Serverless. */
@SystemTest
class MskServerlessTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String NOT_READY = "not-ready";

  private static KafkaServer kafka;

  @BeforeAll
  static void start() {
    kafka =
        KafkaServer.start(
            Map.of(
                // MSK Developer Guide, "The default Amazon MSK configuration".
                "auto.create.topics.enable",
                "false",
                "create.topic.policy.class.name",
                EditableSettings.class.getName(),
                "authorizer.class.name",
                Refusals.class.getName(),
                "super.users",
                "User:ANONYMOUS"));
  }

  @AfterAll
  static void stop() {
    if (kafka != null) {
      kafka.close();
    }
  }

  @Test
  void aMissingTopicIsNamedAlthoughTheBrokersHideTheirSettings() throws Exception {
    kafka.createTopic("orders", 1, Map.of("max.message.bytes", "8388608"));
    try (KafkaAdmin topics = KafkaAdmin.open(settings(kafka), "test")) {
      assertThat(topics.factsForWriter("orders").state()).isEqualTo(TopicState.OPEN);
      assertThat(topics.facts("orders").maxBytes()).isEqualTo(8_388_608);
      assertThat(topics.brokerSettings()).isEmpty();
      assertThatThrownBy(() ->
              TopicRules.ofSource(new ConnectorSettings(Map.of("kafka.topic", "orders")), List.of())
                  .validate(topics::factsForWriter))
          .hasMessageContainingAll("dead.letter.topic", "no topic orders.dlq", "Create it");
    }
  }

  @Test
  void retryTopicsAreCreatedWithinTheRules() throws Exception {
    try (KafkaAdmin topics = KafkaAdmin.open(settings(kafka), "test")) {
      topics.createWithLogAppendTime("orders.retry.1", Optional.empty());

      Await.until("it is known", LIMIT, () -> topics.topics().contains("orders.retry.1"));
      assertThat(topics.withCreateTime(List.of("orders.retry.1"))).isEmpty();
    }
  }

  /** KAFKA-15591, which any Kafka has: a second batch in flight would shut the first one out. */
  @Test
  void aPartitionThatRefusesItsFirstBatchGetsAllRecordsInOrder() throws Exception {
    kafka.createTopic(NOT_READY, 1, Map.of());
    List<String> keys = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
    try (KafkaWriter writer = KafkaWriter.open(settings(kafka), "test");
        TopicReader reader = kafka.reader(NOT_READY)) {
      for (String key : keys) {
        writer.write(
            new ProducerRecord<>(NOT_READY, 0, key.getBytes(UTF_8), new byte[20_000]),
            failure -> {});
      }

      assertThat(reader.read(keys.size(), LIMIT))
          .extracting(record -> new String(record.key(), UTF_8))
          .isEqualTo(keys);
      assertThat(Refusals.REFUSED).contains(NOT_READY);
    }
  }

  /** The reason for {@link RequestsInFlight}: only a transaction makes five requests safe. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fiveRequestsOvertakeARefusedFirstBatchOutsideTransactions(boolean transactional) {
    String topic = NOT_READY + "-" + transactional;
    kafka.createTopic(topic, 1, Map.of());
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", kafka.bootstrapServers());
    settings.put("enable.idempotence", true);
    settings.put("max.in.flight.requests.per.connection", 5);
    if (transactional) {
      settings.put("transactional.id", "five");
    }
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    try (TopicReader reader = kafka.reader(topic)) {
      if (transactional) {
        producer.initTransactions();
        producer.beginTransaction();
      }
      // The refusal waits for this lock, so that all three batches are in flight by then.
      synchronized (Refusals.REFUSED) {
        for (String key : List.of("first", "second", "third")) {
          var _ = producer.send(new ProducerRecord<>(topic, key, "x".repeat(20_000)));
        }
        Await.until(
            "the batches are sent",
            LIMIT,
            () ->
                producer.metrics().values().stream()
                    .anyMatch(metric ->
                        metric.metricName().name().equals("record-send-total")
                            && metric.metricValue().equals(3.0)));
      }

      assertThat(reader.read(2, LIMIT).subList(0, 2))
          .extracting(record -> new String(record.key(), UTF_8))
          .isEqualTo(transactional ? List.of("first", "second") : List.of("second", "third"));
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  private static KafkaSettings settings(KafkaServer kafka) {
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "of the test");
    return new KafkaSettings(
        new AbstractConfig(
            def, Map.of(KafkaSettings.BOOTSTRAP_SERVERS, kafka.bootstrapServers()), false));
  }

  /** MSK Developer Guide, "Configuration for serverless clusters". */
  public static final class EditableSettings implements CreateTopicPolicy {
    private static final Set<String> EDITABLE =
        Set.of(
            "cleanup.policy",
            "compression.type",
            "max.message.bytes",
            "message.timestamp.difference.max.ms",
            "message.timestamp.type",
            "retention.bytes",
            "retention.ms");

    @Override
    public void validate(RequestMetadata topic) {
      if (!topic.topic().startsWith("__") && !EDITABLE.containsAll(topic.configs().keySet())) {
        throw new PolicyViolationException("not editable: " + topic.configs().keySet());
      }
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
  }

  /** Kafka answers a request with the error that its authorizer throws. */
  public static final class Refusals extends StandardAuthorizer {
    static final Set<String> REFUSED = ConcurrentHashMap.newKeySet();

    @Override
    public List<AuthorizationResult> authorize(
        AuthorizableRequestContext request, List<Action> actions) {
      for (Action action : actions) {
        // AWS does not document it; UI for Apache Kafka does, in ReactiveAdminClient.
        if (request.requestType() == ApiKeys.DESCRIBE_CONFIGS.id
            && action.resourcePattern().resourceType() == ResourceType.CLUSTER) {
          throw new InvalidRequestException("brokers have no settings");
        }
        if (request.requestType() == ApiKeys.PRODUCE.id
            && action.resourcePattern().name().startsWith(NOT_READY)
            && REFUSED.add(action.resourcePattern().name())) {
          synchronized (REFUSED) {
            throw new NotLeaderOrFollowerException("the partition is new");
          }
        }
      }
      return super.authorize(request, actions);
    }
  }
}
