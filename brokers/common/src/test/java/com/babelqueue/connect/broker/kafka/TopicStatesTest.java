package com.babelqueue.connect.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a cluster with access control says of topics before a record is written to them. */
@SystemTest
class TopicStatesTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static KafkaServer kafka;

  private final AtomicLong ticker = new AtomicLong();

  @BeforeAll
  static void start() throws Exception {
    kafka =
        KafkaServer.start(
            Map.of(
                "auto.create.topics.enable", "false",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true"));
    kafka.createTopic("open", 1, Map.of());
    kafka.createTopic("team_a", 1, Map.of());
    kafka.createTopic("compacted", 1, Map.of("cleanup.policy", "compact,delete"));
    kafka.createTopic("forbidden", 1, Map.of());
    try (Admin admin = kafka.admin()) {
      admin
          .createAcls(
              Stream.of(AclOperation.DESCRIBE, AclOperation.READ)
                  .map(TopicStatesTest::allowed)
                  .toList())
          .all()
          .get();
    }
  }

  private static AclBinding allowed(AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, "forbidden", PatternType.LITERAL),
        new AccessControlEntry("User:*", "*", operation, AclPermissionType.ALLOW));
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  @ParameterizedTest
  @CsvSource({
    "open, OPEN, OPEN",
    "compacted, COMPACTED, COMPACTED",
    "forbidden, FORBIDDEN, FORBIDDEN",
    "missing, MISSING, OPEN",
    "team.a, MISSING, ILLEGAL",
    "no name, ILLEGAL, ILLEGAL"
  })
  void aTopicIsWhatKafkaWouldSayOfIt(
      String topic, TopicState state, TopicState whereConnectMakesTopics) {
    try (TopicStates states = states(settings())) {
      assertThat(states.of(topic).state()).isEqualTo(state);
    }
    Map<String, String> making = settings();
    making.put("topic.creation.default.replication.factor", "1");
    try (TopicStates states = states(making)) {
      assertThat(states.of(topic).state()).isEqualTo(whereConnectMakesTopics);
    }
  }

  @Test
  void aTopicThatIsMadeIsSeenSoon() {
    try (TopicStates states = states(settings())) {
      assertThat(states.of("later").state()).isEqualTo(TopicState.MISSING);
      kafka.createTopic("later", 1, Map.of());
      assertThat(states.of("later").state()).isEqualTo(TopicState.MISSING);
      Await.until("Kafka tells of the topic", LIMIT, () -> kafka.topics().contains("later"));
      ticker.addAndGet(Duration.ofSeconds(30).toNanos());
      assertThat(states.of("later").state()).isEqualTo(TopicState.OPEN);
    }
  }

  @Test
  void aClusterThatIsAwayIsNotAskedForEveryMessage() {
    List<String> asked = new ArrayList<>();
    try (TopicStates states =
        new TopicStates(
            topic -> {
              asked.add("again");
              throw BrokerException.outage("no answer", null);
            },
            () -> {},
            () -> {},
            ticker::get)) {
      assertThat(states.of("a").state()).isEqualTo(TopicState.UNKNOWN);
      assertThat(states.of("b").state()).isEqualTo(TopicState.UNKNOWN);
      assertThat(asked).hasSize(1);
      ticker.addAndGet(Duration.ofSeconds(30).toNanos());
      assertThat(states.of("b").state()).isEqualTo(TopicState.UNKNOWN);
      assertThat(asked).hasSize(2);
    }
  }

  /** Its offsets begin anew in each of them, whichever is read first. */
  @Test
  void partitionsOfATopicThatIsMadeAnewGetOtherNames() throws Exception {
    kafka.createTopic("anew", 2, Map.of());
    try (PartitionIds ids = PartitionIds.open(kafkaSettings(settings()), "naming");
        Admin admin = kafka.admin()) {
      TopicPartition first = new TopicPartition("anew", 0);
      String old = Await.value("Kafka shows the topic", LIMIT, () -> Optional.of(ids.of(first, 7)));
      String topic = old.substring(0, old.lastIndexOf('-'));
      admin.deleteTopics(List.of("anew")).all().get();
      kafka.createTopic("anew", 2, Map.of());
      Await.until(
          "Kafka shows the new topic",
          LIMIT,
          () ->
              !admin
                  .describeTopics(List.of("anew"))
                  .allTopicNames()
                  .get()
                  .get("anew")
                  .topicId()
                  .toString()
                  .equals(topic));

      assertThat(ids.of(new TopicPartition("anew", 1), 0)).doesNotStartWith(topic);
    }
  }

  private TopicStates states(Map<String, String> settings) {
    return TopicStates.open(kafkaSettings(settings), "looking", ticker::get);
  }

  private static KafkaSettings kafkaSettings(Map<String, String> settings) {
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "at which it looks");
    return new KafkaSettings(new AbstractConfig(def, settings, false));
  }

  private static Map<String, String> settings() {
    return new HashMap<>(Map.of(KafkaSettings.BOOTSTRAP_SERVERS, kafka.bootstrapServers()));
  }
}
