package com.babelqueue.connect.sink.reinject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.KafkaWriter;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.contract.KafkaRights;
import com.babelqueue.connect.harness.SharedKafka;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.sink.reinject.redrive.Ledger;
import com.babelqueue.connect.sink.reinject.redrive.TopicLedger;
import java.net.URI;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a redrive connector ends, and which ledger it uses, on Kafka without a worker. */
class RedriveLedgersTest {
  private final String topic = "dlq-" + UUID.randomUUID();
  private final String group = "connect-" + topic;
  private final TopicPartition first = new TopicPartition(topic, 0);
  private final Map<String, String> settings =
      ReinjectCluster.settings(SharedKafka.get(), topic, "name", topic, "mode", "redrive");
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @BeforeEach
  void writeThreeDeadLetters() {
    SharedKafka.ensureTopic(topic);
    writeDeadLetters(3);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable client : opened) {
      client.close();
    }
  }

  /** A later dead letter may be one that this redrive has returned, and that failed again. */
  @Test
  void theEndDoesNotMoveInARebalance() throws Exception {
    RedriveLedgers task = task();
    assertThat(task.of(first).checkpoint()).isEqualTo(checkpoint(1, 3, 0));

    writeDeadLetters(1);

    assertThat(task.of(first).checkpoint()).isEqualTo(checkpoint(1, 3, 0));
  }

  @Test
  void theNextTaskContinuesWithTheStoredEndAndCount() throws Exception {
    commit(topic, checkpoint(1, 2, 1));

    RedriveLedgers.Start start = task().of(first);

    assertThat(start.checkpoint()).isEqualTo(checkpoint(1, 2, 1));
    assertThat(start.newer()).isOne();
  }

  @Test
  void readsTheCheckpointsOnceForEachAssignment() throws Exception {
    RedriveLedgers task = task();
    task.of(first);
    commit(topic, checkpoint(1, 2, 1));
    assertThat(task.of(first).checkpoint()).isEqualTo(checkpoint(1, 3, 0));

    task.forgetCheckpoints();

    assertThat(task.of(first).checkpoint()).isEqualTo(checkpoint(1, 2, 1));
  }

  /** Without the stored end, the redrive would return its own new dead letters. */
  @Test
  void doesNotStartWhileTheStoredEndCannotBeRead() throws Exception {
    commit(topic, checkpoint(1, 2, 1));
    RecordWriter writer = writer();
    URI kafka = URI.create("kafka://" + SharedKafka.get().bootstrapServers());
    try (TcpProxy link = TcpProxy.to(kafka.getHost(), kafka.getPort())) {
      settings.put(KafkaSettings.BOOTSTRAP_SERVERS, "127.0.0.1:" + link.port());
      RedriveLedgers task = task(writer);
      task.of(first);

      link.refuse();
      // Only a new connection passes through the link.
      task.close();

      assertThatThrownBy(() -> task.of(first))
          .isInstanceOf(BrokerException.class)
          .hasMessageContaining("accepts no connection");
    }
  }

  @Test
  void aCheckpointOfAnotherTopicOrOfOtherSettingsHidesNoDeadLetter() throws Exception {
    commit(topic, checkpoint(1, 1, 1));
    settings.put("redrive.reasons", "failed");
    commit("other-" + topic, checkpoint(1, 1, 1));

    assertThat(task().of(first).checkpoint()).isEqualTo(checkpoint(1, 3, 0));
  }

  /** Each digest is one that a released connector stored, for the settings in the second column. */
  @ParameterizedTest(name = "{1} -> {2}")
  @CsvSource({
    "0, '', message.format=babelqueue, 2",
    "0, '', message.format=auto, 3",
    "3d5a35bd, 'redrive.max=5', message.format=babelqueue redrive.max=5 redrive.timestamp=created-at, 2",
    "d30a8df9, 'message.format=babelqueue', message.format=babelqueue, 2",
    "961cde0f, 'message.format=auto', message.format=auto redrive.overwrite=true redrive.timestamp=now, 2",
    "961cde0f, 'message.format=auto', message.format=babelqueue, 3",
    "f85b23a8, 'redrive.timestamp=NOW', message.format=babelqueue redrive.timestamp=NOW, 2",
    "d19ad333, 'message.format=raw redrive.timestamp=created-at', message.format=raw, 2"
  })
  void continuesAStoredRedriveWhileItsSelectionIsTheSame(
      String digest, String stored, String now, long end) throws Exception {
    commit(topic, new RedriveCheckpoint(digest, 1, 2, 0));
    for (String setting : now.split(" ", -1)) {
      settings.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
    }

    assertThat(task().of(first).checkpoint().end()).as(stored).isEqualTo(end);
  }

  @Test
  void leavesAPartitionThatWasAddedAfterTheRedriveBegan() throws Exception {
    commit(topic, checkpoint(0, 3, 0));

    assertThat(task().of(first).checkpoint().end()).isZero();
  }

  @Test
  void tellsOtherRedrivesWhatTheConnectorRedroveWithoutALedger() throws Exception {
    SharedKafka.commit(group, topic, 2, "1.0.0");
    task().of(first);

    settings.put("name", "other-" + topic);
    Ledger ledger = task().of(first).ledger();

    assertThat(ledger.contains(0, 1)).isTrue();
    assertThat(ledger.contains(0, 2)).isFalse();
  }

  /** The first commit would replace the offsets that the import needs. */
  @Test
  void doesNotStartIfThatImportFails() throws Exception {
    SharedKafka.commit(group, topic, 2, "1.0.0");
    BrokerException outage = BrokerException.outage("no leader", null);
    RecordWriter writer = writer();
    RedriveLedgers task =
        task((record, result) -> {
          if (new String(record.value(), UTF_8).contains(group)) {
            throw outage;
          }
          writer.write(record, result);
        });

    assertThatThrownBy(() -> task.of(first)).isSameAs(outage);
  }

  @Test
  void aDryRunCreatesNoLedger() throws Exception {
    SharedKafka.commit(group, topic, 2, "1.0.0");
    settings.put("redrive.dry.run", "true");

    assertThat(task().of(first).ledger().contains(0, 1)).isTrue();
    assertThat(SharedKafka.get().topics()).doesNotContain(TopicLedger.topicOf(topic));
  }

  @Test
  void runsWithoutALedgerThatItMayNotWrite() throws Exception {
    settings.putAll(
        KafkaRights.give(
            SharedKafka.get(),
            List.of("All Topic " + topic, "Describe Topic " + TopicLedger.topicOf(topic)),
            "kafka.client."));

    assertThat(task().of(first).ledger()).isSameAs(Ledger.NONE);
  }

  @Test
  void keepsTheLedgerIfOnlyTheGroupIsDenied() throws Exception {
    settings.putAll(
        KafkaRights.give(
            SharedKafka.get(),
            List.of("All Topic " + topic, "All Topic " + TopicLedger.topicOf(topic)),
            "kafka.client."));

    RedriveLedgers.Start start = task().of(first);

    assertThat(start.ledger()).isInstanceOf(TopicLedger.class);
    assertThat(start.checkpoint()).isEqualTo(checkpoint(1, 3, 0));
  }

  /** Without its ledger, the redrive would return dead letters a second time. */
  @Test
  void onlyADenialDropsTheLedger() {
    BrokerException outage = BrokerException.outage("no leader", null);
    RedriveLedgers task =
        task((record, result) -> {
          throw outage;
        });

    assertThatThrownBy(() -> task.of(first)).isSameAs(outage);
  }

  private RedriveLedgers task() throws BrokerException {
    return task(writer());
  }

  private RecordWriter writer() throws BrokerException {
    KafkaWriter writer =
        KafkaWriter.open(new ReinjectConfig(settings).kafka(), "test-" + opened.size());
    opened.push(writer);
    return writer::write;
  }

  private RedriveLedgers task(RecordWriter writer) {
    RedriveLedgers task =
        new RedriveLedgers(
            new ReinjectConfig(settings), "test-" + opened.size(), writer, Clock.systemUTC());
    opened.push(task);
    return task;
  }

  private RedriveCheckpoint checkpoint(int partitions, long end, long redriven) {
    return new RedriveCheckpoint(
        new ReinjectConfig(settings).digests().own(), partitions, end, redriven);
  }

  private void commit(String ofTopic, RedriveCheckpoint checkpoint) throws Exception {
    SharedKafka.commit(group, ofTopic, 1, TopicLedger.OFFSET_METADATA + checkpoint.suffix());
  }

  private void writeDeadLetters(int count) {
    try (TopicWriter writer = SharedKafka.get().writer()) {
      for (int i = 0; i < count; i++) {
        writer.write(topic, null, new byte[1], List.of());
      }
    }
  }
}
