package com.babelqueue.connect.cli.connector;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.DeadLetterRetention;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Finding.Severity;
import com.babelqueue.connect.broker.rules.StarterSettings;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.KafkaServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Test;

/** What init writes and check finds about replicas and retention, on clusters of each size. */
@SystemTest
@SuppressWarnings("try")
class TopicSafetyTest {
  private static final Map<String, String> SOURCE =
      starter("connector.class", "SqsSource", "sqs.queues", "orders", "kafka.topic", "orders");
  private static final Map<String, String> SINK =
      starter("connector.class", "SqsSink", "sqs.queue", "shipping", "topics", "orders");

  /** As a service that limits the retention. */
  public static final class LimitedRetention implements CreateTopicPolicy {
    @Override
    public void validate(RequestMetadata request) {
      if ("-1".equals(request.configs().get("retention.ms"))) {
        throw new PolicyViolationException("at most 90 days");
      }
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
  }

  @Test
  void aNewTopicGetsUpToThreeReplicas() throws Exception {
    try (KafkaServer kafka = KafkaServer.startWithUsers();
        KafkaAdmin admin = admin(Map.of("bootstrap.servers", kafka.bootstrapServers()));
        KafkaAdmin stranger = admin(kafka.login("stranger"))) {
      assertThat(fitted(admin, SOURCE)).isEqualTo(SOURCE);
      assertThat(findings(admin, SOURCE)).isEmpty();

      try (KafkaServer second = kafka.addBroker(2)) {
        assertThat(fitted(admin, SOURCE)).containsEntry(Keys.CREATED_REPLICAS, "2");

        try (KafkaServer third = kafka.addBroker(3)) {
          assertThreeReplicas(admin, SOURCE, Keys.CREATED_REPLICAS);
          assertThreeReplicas(admin, SINK, Keys.ERRORS_REPLICAS);
          assertThreeReplicas(
              admin,
              with(with(SOURCE, "sqs.queues", "orders-*"), "kafka.topic", "${queue}"),
              Keys.CREATED_REPLICAS);
          assertThat(fitted(stranger, SOURCE)).isEqualTo(with(SOURCE, Keys.CREATED_REPLICAS, "3"));
          assertThat(findings(stranger, SOURCE)).map(Finding::severity).containsOnly(Severity.NOTE);
        }
      }
    }
  }

  private static void assertThreeReplicas(KafkaAdmin admin, Map<String, String> file, String key)
      throws Exception {
    assertThat(findings(admin, file)).singleElement().matches(Finding::isProblem);
    assertThat(fitted(admin, file)).isEqualTo(with(file, key, "3"));
    assertThat(findings(admin, with(file, key, "3"))).isEmpty();
    assertThat(findings(admin, with(file, key, "1"))).isEmpty();
  }

  @Test
  void aClustersOwnRulesStay() throws Exception {
    try (KafkaServer kafka =
            KafkaServer.start(
                Map.of(
                    "default.replication.factor",
                    "2",
                    "create.topic.policy.class.name",
                    LimitedRetention.class.getName()));
        KafkaServer second = kafka.addBroker(2);
        KafkaServer third = kafka.addBroker(3);
        KafkaAdmin admin = admin(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      assertThat(fitted(admin, SOURCE))
          .containsEntry(Keys.CREATED_REPLICAS, "-1")
          .doesNotContainKey(DeadLetterRetention.RETENTION);
      assertThat(findings(admin, SOURCE))
          .singleElement()
          .matches(Finding::isProblem)
          .returns(DeadLetterRetention.RETENTION, Finding::setting);
    }
  }

  @Test
  void warnsOfDeadLettersThatExpire() throws Exception {
    try (KafkaServer kafka = KafkaServer.start(Map.of("log.retention.hours", "168"));
        KafkaAdmin admin = admin(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      assertThat(findings(admin, SOURCE)).isEmpty();
      assertThat(findings(admin, with(SOURCE, DeadLetterRetention.GROUPS, "")))
          .singleElement()
          .extracting(Finding::line)
          .asString()
          .contains("would create orders.dlq", "topic.creation.dead.retention.ms=-1");

      kafka.createTopic("orders.dlq", 1, Map.of());

      assertThat(findings(admin, SOURCE)).map(Finding::severity).containsExactly(Severity.WARNING);
      assertThat(findings(admin, with(SOURCE, DeadLetterRetention.RETENTION, "604800000")))
          .isEmpty();
    }
  }

  private static KafkaAdmin admin(Map<String, String> client) throws Exception {
    Map<String, String> own = new HashMap<>(client);
    String address = own.remove("bootstrap.servers");
    return KafkaAdmin.open(KafkaSettings.of(address, own), "test", Duration.ofMinutes(1));
  }

  private static TopicSafety rules(KafkaAdmin admin, Map<String, String> file) throws Exception {
    return new TopicSafety(admin, new ConnectorSettings(file), admin.topics());
  }

  private static Map<String, String> fitted(KafkaAdmin admin, Map<String, String> file)
      throws Exception {
    return rules(admin, file)
        .fitted(Set.of(), new Terminal(System.out, System.err, false, Map.of()));
  }

  private static List<Finding> findings(KafkaAdmin admin, Map<String, String> file)
      throws Exception {
    return rules(admin, file).findings(true);
  }

  private static Map<String, String> starter(String... pairs) {
    Map<String, String> file = Map.of(pairs[0], pairs[1], pairs[2], pairs[3], pairs[4], pairs[5]);
    Map<String, String> all = new HashMap<>(file);
    all.putAll(new StarterSettings(new ConnectorSettings(file), "orders", Set.of()).lines());
    return all;
  }

  private static Map<String, String> with(Map<String, String> file, String key, String value) {
    Map<String, String> changed = new HashMap<>(file);
    changed.put(key, value);
    return changed;
  }
}
