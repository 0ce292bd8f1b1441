package com.babelqueue.connect.sink.reinject;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.kafka.GroupMembers;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.KafkaWriter;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.EventHubsProxy;
import com.babelqueue.connect.harness.EventHubsRules;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.sink.reinject.redrive.TopicLedger;
import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Our own Kafka clients and the redrive, with the request versions of Azure Event Hubs. */
@SystemTest
class EventHubsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static KafkaServer kafka;
  private static EventHubsProxy proxy;
  private static KafkaSettings hubs;
  private static KafkaAdmin reader;

  @BeforeAll
  static void start() throws Exception {
    kafka = KafkaServer.start(EventHubsRules.BROKER);
    kafka.createTopic("orders", 1, Map.of());
    proxy = EventHubsProxy.to(kafka);
    hubs = settings(proxy.bootstrapServers());
    reader = KafkaAdmin.open(hubs, "test", LIMIT);
  }

  @AfterAll
  static void stop() {
    if (kafka != null) {
      reader.close();
      proxy.close();
      kafka.close();
    }
  }

  /** Brokers store this name. */
  @Test
  void aTopicWithoutAnIdIsKnownByItsName() throws Exception {
    try (PartitionIds ids = PartitionIds.open(hubs, "test")) {
      assertThat(ids.of(new TopicPartition("orders", 0), 0)).isEqualTo("name:orders-0");
    }
  }

  @Test
  void withTopicIdsARecreatedTopicIsNoticedEvenAtTheSameOffset() throws Exception {
    TopicPartition partition = new TopicPartition("recreated", 0);
    kafka.createTopic("recreated", 1, Map.of());
    try (PartitionIds ids = PartitionIds.open(settings(kafka.bootstrapServers()), "test");
        Admin admin = kafka.admin()) {
      String before = ids.of(partition, 0);
      admin.deleteTopics(List.of("recreated")).all().get();
      Await.until("it is deleted", LIMIT, () -> !kafka.topics().contains("recreated"));
      kafka.createTopic("recreated", 1, Map.of());

      assertThat(ids.of(partition, 0)).isNotEqualTo(before);
    }
  }

  @Test
  void topicsAreCheckedAndCreated() throws Exception {
    try (KafkaAdmin topics = KafkaAdmin.open(hubs, "test")) {
      assertThat(topics.factsForWriter("orders").state()).isEqualTo(TopicState.OPEN);
      assertThat(topics.factsForWriter("missing").state()).isEqualTo(TopicState.OPEN);
      topics.createWithLogAppendTime("orders.retry.1", Optional.empty());
      Await.until("it is known", LIMIT, () -> topics.topics().contains("orders.retry.1"));
      assertThat(topics.withCreateTime(List.of("orders", "orders.retry.1")))
          .containsExactly("orders");
    }
  }

  @Test
  void aLedgerOfOneTopicKeepsTheIdThatReleasesStored() throws Exception {
    assertThat(TopicRange.of(reader, "orders").orElseThrow().id())
        .isEqualTo(Uuid.ZERO_UUID.toString());
  }

  @Test
  void redrivesShareALedgerWhoseNameBeginsWithALetter() throws Exception {
    kafka.createTopic("orders.dlq", 1, Map.of());
    try (KafkaWriter writer = KafkaWriter.open(hubs, "test");
        TopicLedger first = ledger("orders.dlq", writer);
        TopicLedger concurrent = ledger("orders.dlq", writer)) {
      assertThat(first.tryLock(0)).isTrue();
      first.recordAndUnlock(0, List.of(0L));
      Await.until("the other has the lock", LIMIT, () -> concurrent.tryLock(0));

      assertThat(concurrent.contains(0, 0)).isTrue();
      try (TopicLedger later = ledger("orders.dlq", writer)) {
        assertThat(later.contains(0, 0)).isTrue();
      }
    }
    assertThat(kafka.topics()).contains("bq.orders.dlq.ledger");
  }

  /** This ledger's usual name has two underscores, which the test's rules allow. */
  @Test
  void aLedgerWithTheUsualNameComesFirst() throws Exception {
    kafka.createTopic("__old.dlq", 1, Map.of());
    try (KafkaWriter writer = KafkaWriter.open(hubs, "test");
        TopicLedger first = ledger("__old.dlq", writer)) {
      assertThat(first.tryLock(0)).isTrue();
      first.recordAndUnlock(0, List.of(0L));
      kafka.createTopic("bq.__old.dlq.ledger", 1, Map.of());

      try (TopicLedger later = ledger("__old.dlq", writer)) {
        assertThat(later.contains(0, 0)).isTrue();
      }
    }
  }

  @Test
  void topicsThatShareALedgerShareNoEntry() throws Exception {
    String first = "x".repeat(240) + "a.dlq";
    String second = "x".repeat(240) + "b.dlq";
    kafka.createTopic(first, 1, Map.of());
    kafka.createTopic(second, 1, Map.of());
    try (KafkaWriter writer = KafkaWriter.open(hubs, "test")) {
      try (TopicLedger ledger = ledger(first, writer)) {
        assertThat(ledger.tryLock(0)).isTrue();
        ledger.recordAndUnlock(0, List.of(0L));
      }
      try (TopicLedger same = ledger(first, writer);
          TopicLedger other = ledger(second, writer)) {
        assertThat(same.contains(0, 0)).isTrue();
        assertThat(other.contains(0, 0)).isFalse();
      }
    }
  }

  @Test
  void aConnectorsGroupIsFoundByTheClientIdOfItsTasks() throws Exception {
    try (var task =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                proxy.bootstrapServers(),
                "group.id",
                "own",
                "client.id",
                "connector-consumer-billing-2-0"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      task.subscribe(Set.of("orders"));
      Await.until(
          "it has joined",
          LIMIT,
          () -> task.poll(Duration.ofMillis(100)).isEmpty() && !task.assignment().isEmpty());

      assertThat(GroupMembers.groupsOf(reader, "billing-2")).containsExactly("own");
      assertThat(GroupMembers.groupsOf(reader, "billing")).isEmpty();
      assertThat(GroupMembers.topicsOf(reader, "own")).containsExactly("orders");
    }
  }

  private static TopicLedger ledger(String topic, KafkaWriter writer) throws Exception {
    String id = TopicRange.of(reader, topic).orElseThrow().id();
    return TopicLedger.read(
        reader,
        writer::write,
        new TopicRange(topic, id, List.of(0L), List.of(1L)),
        Clock.systemUTC());
  }

  private static KafkaSettings settings(String address) {
    ConfigDef def = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(def, "Kafka"), "", "of the test");
    return new KafkaSettings(
        new AbstractConfig(def, Map.of(KafkaSettings.BOOTSTRAP_SERVERS, address), false));
  }
}
