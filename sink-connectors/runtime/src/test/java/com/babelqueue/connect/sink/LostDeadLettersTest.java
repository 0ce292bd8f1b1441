package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.ConnectErrorMetrics;
import com.babelqueue.connect.harness.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.runtime.InternalSinkRecord;
import org.apache.kafka.connect.runtime.errors.ProcessingContext;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A dead letter that Kafka refuses is no lost record, and one that was written is not read. */
class LostDeadLettersTest {
  private static final String[] KEPT = {
    "errors.tolerance", "all", "errors.deadletterqueue.topic.name", "lost"
  };

  private final List<String> reasons = new ArrayList<>();

  /** CONNECT-17: so says Connect when its producer refused the record. */
  @Test
  void aReportThatIsDoneAtOnceIsMadeAgainWithLessAroundIt() {
    SinkWalk walk =
        SinkWalk.reportingTo(
                (record, error) -> {
                  assertThat(error.getStackTrace()).isEmpty();
                  reasons.add(error.getMessage());
                  return reasons.size() == 1 ? done() : new CompletableFuture<>();
                },
                envelopesOnly(KEPT))
            .open(ORDERS_0);

    walk.put(poison());

    assertThat(reasons).hasSize(2);
    assertThat(reasons.get(1)).hasSizeLessThan(30);
  }

  @Test
  void aReportThatIsDoneAtOnceAgainFailsTheTaskAndNamesTheRecord() {
    SinkWalk walk =
        SinkWalk.reportingTo((record, error) -> done(), envelopesOnly(KEPT)).open(ORDERS_0);

    assertThatThrownBy(() -> walk.putAndCallAgain(poison()))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("topic orders, partition 0, offset 0")
        .hasMessageContaining("permission")
        .hasMessageContaining("producer.override.max.request.size");
    assertThat(walk.committable(ORDERS_0)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"false, 1, 1", "true, 2, 0"})
  void withJmxConnectsCounterDecides(boolean refused, int reports, long committable) {
    try (ConnectErrorMetrics errors =
        new ConnectErrorMetrics(TestSinkConfig.settings().get("name"), 0)) {
      SinkWalk walk =
          SinkWalk.reportingTo(
                  (record, error) -> {
                    reasons.add(error.getMessage());
                    if (refused) {
                      errors.deadLetterFailed();
                    }
                    return done();
                  },
                  envelopesOnly(KEPT))
              .open(ORDERS_0);

      walk.put(poison());

      assertThat(reasons).hasSize(reports);
      assertThat(walk.committable(ORDERS_0)).isEqualTo(committable);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"converters.ByteArrayConverter", "storage.StringConverter"})
  void anOldRecordsDeadLetterHasTheConsumedBytesAndTheCurrentTime(String converter) {
    List<ConsumerRecord<byte[], byte[]>> letters = new ArrayList<>();
    SinkWalk walk =
        SinkWalk.reportingTo(
                (record, error) -> {
                  letters.add(((InternalSinkRecord) record).context().original());
                  return letters.size() == 1 ? done() : new CompletableFuture<>();
                },
                envelopesOnly(
                    "errors.tolerance",
                    "all",
                    "errors.deadletterqueue.topic.name",
                    "lost",
                    "key.converter",
                    "org.apache.kafka.connect." + converter))
            .open(ORDERS_0);
    long old = SinkWalk.CLOCK.millis() - Duration.ofDays(30).toMillis();
    ConsumerRecord<byte[], byte[]> consumed =
        new ConsumerRecord<>(
            "orders",
            0,
            0,
            old,
            TimestampType.CREATE_TIME,
            1,
            1,
            new byte[] {-1},
            new byte[] {-2},
            new RecordHeaders().add("tenant", null),
            Optional.empty());

    walk.put(List.of(new InternalSinkRecord(new ProcessingContext<>(consumed), poison().get(0))));

    assertThat(letters)
        .hasSize(2)
        .allSatisfy(letter -> {
          assertThat(letter.timestamp()).isEqualTo(SinkWalk.CLOCK.millis());
          assertThat(letter.key()).isEqualTo(consumed.key());
          assertThat(letter.value()).isEqualTo(consumed.value());
        });
    assertThat(letters.get(0).headers())
        .containsExactly(
            new RecordHeader("tenant", null),
            new RecordHeader("bq-error-timestamp", Long.toString(old).getBytes(UTF_8)));
    assertThat(letters.get(1).headers())
        .as("after a refusal, which may be for its size")
        .hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0"})
  void warnsOnceIfTheWorkerHidesTheConsumedRecord(boolean kept, int warnings) {
    SinkWalk walk =
        SinkWalk.reportingTo(
                (record, error) -> new CompletableFuture<>(),
                envelopesOnly(kept ? KEPT : new String[0]))
            .open(ORDERS_0);

    try (LogCapture log = LogCapture.of("dead letters can be lost")) {
      walk.put(List.of(Records.raw(ORDERS_0, 0, "no json"), Records.raw(ORDERS_0, 1, "no json")));

      assertThat(log.lines()).hasSize(warnings).allMatch(line -> line.contains("LogAppendTime"));
    }
  }

  @Test
  void whereFaultyRecordsAreOnlyLoggedDoneIsDone() {
    SinkWalk walk = SinkWalk.reportingTo((record, error) -> done(), envelopesOnly()).open(ORDERS_0);

    walk.put(poison());

    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"'', orders.dlq", "5s, orders.dlq"})
  void whatIsTooLargeWithAReasonIsWrittenWithout(String tiers, String topic) {
    ScriptedKafka kafka = new ScriptedKafka();
    SinkWalk walk = SinkWalk.writingTo(kafka, SinkConfig.RETRY_TIERS.key(), tiers).open(ORDERS_0);
    walk.sender.script(
        "a",
        send -> {
          if (tiers.isEmpty()) {
            send.rejected("too_large", "no");
          } else {
            send.refused("full", "no room");
          }
        });
    kafka.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a"));
    kafka.mute = false;
    kafka.fail(
        BrokerException.misconfigured(
            "kafka.client.max.request.size", "too large", new RecordTooLargeException("1 MiB")));
    walk.putAgain();

    assertThat(kafka.only().topic()).isEqualTo(topic);
    assertThat(ScriptedKafka.text(kafka.only().value())).isEqualTo(Records.body("a"));
    assertThat(ScriptedKafka.headers(kafka.only())).isEmpty();
    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "orders.*, ${topic}.dlq, orders.dlq, false",
    "orders.*, ${topic}.dlq, orders.retry.2, false",
    "orders.*, ${topic}.dlq, orders.eu, true",
    "orders.*, ${topic}-lost, orders-lost, false",
    ".*dlq, ${topic}.dlq, orders.dlq, true",
  })
  void whatTheConnectorPutAsideStaysThere(
      String regex, String deadLetters, String read, boolean sent) {
    ScriptedKafka kafka = new ScriptedKafka();
    TopicPartition partition = new TopicPartition(read, 0);
    SinkWalk walk =
        SinkWalk.writingTo(
                kafka,
                "topics.regex",
                regex,
                "kafka.bootstrap.servers",
                "here:1",
                SinkConfig.DEAD_LETTER_TOPIC.key(),
                deadLetters)
            .open(partition);

    walk.put(Records.of(partition, 0, "a"));

    assertThat(walk.sender.holds).hasSize(sent ? 1 : 0);
    assertThat(kafka.holds).isEmpty();
    assertThat(walk.committable(partition)).isEqualTo(1);
  }

  private static Future<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  private static List<SinkRecord> poison() {
    return List.of(Records.raw(ORDERS_0, 0, "no json"));
  }
}
