package com.babelqueue.connect.sink.reinject.redrive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.KafkaWriter;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.contract.KafkaRights;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.SharedKafka;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What redrives learn of each other through the ledger topic, on Kafka without a worker. */
class TopicLedgerTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Keeps locks from expiring. */
  private static final Clock STOPPED_CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

  private final String topic = "dlq-" + UUID.randomUUID();
  private final String group = "redrive-of-" + topic;
  private final List<TopicLedger> opened = new ArrayList<>();

  private KafkaAdmin admin;
  private KafkaWriter writer;

  @BeforeEach
  void connect() throws BrokerException {
    connect(Map.of(KafkaSettings.BOOTSTRAP_SERVERS, SharedKafka.get().bootstrapServers()));
  }

  private void connect(Map<String, String> client) throws BrokerException {
    ConfigDef definition = new ConfigDef();
    KafkaSettings.addTo(new ConfigSection(definition, "Kafka"), "", "of the test");
    KafkaSettings settings = new KafkaSettings(new AbstractConfig(definition, client, false));
    admin = KafkaAdmin.open(settings, "test", LIMIT);
    writer = KafkaWriter.open(settings, "test");
  }

  @AfterEach
  void disconnect() {
    opened.forEach(TopicLedger::close);
    // Without Kafka the test is skipped before it connects.
    if (writer != null) {
      writer.close();
      admin.close();
    }
  }

  @Test
  void otherRedrivesWaitForTheLockAndThenSkipExactlyWhatWasRecorded() throws Exception {
    TopicLedger first = read();
    TopicLedger concurrent = read();
    assertThat(first.tryLock(0)).isTrue();
    assertThat(concurrent.tryLock(0)).as("before it has read the lock").isFalse();
    assertThat(concurrent.tryLock(0)).as("after it has read the lock").isFalse();

    first.recordAndUnlock(0, List.of(1L, 2L, 5L));

    assertThat(redriven(first)).containsExactly(1L, 2L, 5L);
    Await.until("the other redrive has the lock", LIMIT, () -> concurrent.tryLock(0));
    assertThat(redriven(concurrent)).containsExactly(1L, 2L, 5L);
    assertThat(redriven(read())).containsExactly(1L, 2L, 5L);
  }

  /** Retention would delete entries, and their dead letters would be redriven again. */
  @Test
  void createsACompactedTopic() throws Exception {
    read().prepare();

    assertLedgerIsCompacted();
  }

  @Test
  void readsALedgerThatTakesSeveralPolls() throws Exception {
    TopicLedger ledger = read();
    ledger.prepare();
    for (int i = 0; i < 2_500; i++) {
      byte[] key = {(byte) i};
      writer.write(new ProducerRecord<>(TopicLedger.topicOf(topic), 0, key, key), failure -> {});
    }

    assertThat(ledger.tryLock(0)).isTrue();
    ledger.recordAndUnlock(0, List.of(7L));

    assertThat(redriven(read())).containsExactly(7L);
  }

  /** Kafka refuses a name that differs from another only in dots and underscores. */
  @Test
  void redrivesShareTheFallbackTopicIfKafkaRefusesTheUsualName() throws Exception {
    SharedKafka.ensureTopic(TopicLedger.topicOf(topic).replace('.', '_'));

    record(read(), 4);

    assertThat(redriven(read())).containsExactly(4L);
    assertThat(admin.topics()).contains(TopicLedger.fallbackTopicOf(topic));
  }

  @Test
  void theLedgerWithTheUsualNameComesFirst() throws Exception {
    record(read(), 4);
    SharedKafka.ensureTopic(TopicLedger.fallbackTopicOf(topic));

    assertThat(redriven(read())).containsExactly(4L);
  }

  /** Such a ledger dates from a time when the cluster refused the usual name. */
  @Test
  void anExistingFallbackTopicStaysTheLedger() throws Exception {
    SharedKafka.ensureTopic(TopicLedger.fallbackTopicOf(topic));

    record(read(), 4);

    assertThat(admin.topics()).doesNotContain(TopicLedger.topicOf(topic));
    assertThat(redriven(read())).containsExactly(4L);
  }

  @Test
  void needsNoPermissionForTheFallbackTopic() throws Exception {
    connectAsUserWith("All Topic " + TopicLedger.topicOf(topic));

    record(read(), 4);

    assertThat(redriven(read())).containsExactly(4L);
  }

  /** Other redrives would not see its entries in the fallback topic. */
  @Test
  void aUserWhoMayNotCreateTheLedgerStartsNoSecondOne() throws Exception {
    connectAsUserWith(
        "Describe Topic " + TopicLedger.topicOf(topic),
        "All Topic " + TopicLedger.fallbackTopicOf(topic));
    TopicLedger ledger = read();

    assertThatThrownBy(ledger::prepare)
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(TopicLedger.isForbidden(e)).isTrue());
    assertThat(SharedKafka.get().topics()).doesNotContain(TopicLedger.fallbackTopicOf(topic));
  }

  @Test
  void aLedgerThatMayNotBeReadDoesNotCountAsEmpty() throws Exception {
    record(read(), 4);
    connectAsUserWith("All Topic " + topic);

    assertThatThrownBy(this::read)
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(TopicLedger.isForbidden(e)).isTrue());
  }

  /** A timeout closes the consumer in the same way. */
  @Test
  void aNewConsumerReadsWhatWasRecordedMeanwhile() throws Exception {
    TopicLedger ledger = read();
    record(ledger, 1);
    ledger.close();
    record(read(), 2);

    Await.until("it has the lock again", LIMIT, () -> ledger.tryLock(0));

    assertThat(redriven(ledger)).containsExactly(1L, 2L);
  }

  /** The entry could list dead letters that were redriven. */
  @Test
  void noAttemptGetsPastAnEntryOfAnUnknownVersion() throws Exception {
    TopicLedger ledger = read();
    ledger.prepare();
    byte[] newer = "{\"version\":2,\"topic_id\":\"id\"}".getBytes(UTF_8);
    writer.write(new ProducerRecord<>(TopicLedger.topicOf(topic), 0, newer, newer), failure -> {});

    assertThatThrownBy(() -> ledger.tryLock(0)).hasMessageContaining("unknown version 2");
    assertThatThrownBy(() -> ledger.tryLock(0)).hasMessageContaining("unknown version 2");
  }

  /** Without topic ids, such topics would skip each other's offsets unless they use their names. */
  @Test
  void onlyTopicsWithShortenedNamesMayShareALedger() {
    assertThat(TopicLedger.mayBeShared("x".repeat(239))).isTrue();
    assertThat(TopicLedger.mayBeShared("x".repeat(238))).isFalse();
  }

  @Test
  void repeatsAnEntryAfterAnOutageAndReportsARefusal() throws Exception {
    Queue<BrokerException> failures = new ArrayDeque<>();
    TopicLedger ledger =
        read((record, result) -> {
          if (failures.isEmpty()) {
            writer.write(record, result);
          } else {
            result.accept(failures.remove());
          }
        });
    assertThat(ledger.tryLock(0)).isTrue();

    BrokerException refusal = BrokerException.misconfigured("ledger", "denied", null);
    failures.add(refusal);
    assertThatThrownBy(() -> ledger.recordAndUnlock(0, List.of(1L))).isSameAs(refusal);
    failures.add(BrokerException.outage("no leader", null));
    ledger.recordAndUnlock(0, List.of(2L));

    assertThat(redriven(read())).containsExactly(2L);
  }

  /** Each record before such an offset was either redriven or copied to the topic's end. */
  @Test
  void importsTheOffsetsOfAConnectorThatHadNoLedger() throws Exception {
    SharedKafka.commit(group, topic, 3, "1.0.0");
    TopicLedger dryRun = read();
    assertThat(dryRun.takeOver(group, false)).isTrue();
    assertThat(redriven(dryRun)).containsExactly(0L, 1L, 2L);
    TopicLedger ledger = read();
    assertThat(redriven(ledger)).as("after a dry run").isEmpty();

    assertThat(ledger.takeOver(group, true)).isTrue();

    assertThat(redriven(read())).containsExactly(0L, 1L, 2L);
    assertThat(ledger.takeOver(group, true)).as("again").isFalse();
    assertLedgerIsCompacted();
  }

  @Test
  void importsNoOffsetOfAnotherTopicOrOfAnOperatorOrOfAConnectorWithALedger() throws Exception {
    SharedKafka.commit(group, "other-" + topic, 3, "1.0.0");
    TopicLedger ledger = read();

    for (String metadata : List.of("", TopicLedger.OFFSET_METADATA)) {
      SharedKafka.commit(group, topic, 3, metadata);
      assertThat(ledger.takeOver(group, true)).isFalse();
    }
    assertThat(redriven(ledger)).isEmpty();
  }

  private void assertLedgerIsCompacted() throws Exception {
    String name = TopicLedger.topicOf(topic);
    assertThat(admin.topicSettings(List.of(name)).get(name))
        .containsEntry("cleanup.policy", "compact");
  }

  private void connectAsUserWith(String... rights) throws Exception {
    disconnect();
    connect(KafkaRights.give(SharedKafka.get(), List.of(rights), "kafka.client."));
  }

  private static void record(TopicLedger ledger, long offset) throws Exception {
    assertThat(ledger.tryLock(0)).isTrue();
    ledger.recordAndUnlock(0, List.of(offset));
  }

  private TopicLedger read() throws Exception {
    return read(writer::write);
  }

  private TopicLedger read(RecordWriter through) throws Exception {
    TopicRange tenLetters = new TopicRange(topic, "id", List.of(0L), List.of(10L));
    TopicLedger ledger = TopicLedger.read(admin, through, tenLetters, STOPPED_CLOCK);
    opened.add(ledger);
    return ledger;
  }

  private static List<Long> redriven(Ledger ledger) {
    return LongStream.range(0, 10).filter(offset -> ledger.contains(0, offset)).boxed().toList();
  }
}
