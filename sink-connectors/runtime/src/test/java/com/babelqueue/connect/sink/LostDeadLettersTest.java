package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.ConnectErrorMetrics;
import com.babelqueue.connect.harness.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
                KEPT)
            .open(ORDERS_0);

    walk.put(poison());

    assertThat(reasons).hasSize(2);
    assertThat(reasons.get(1)).hasSizeLessThan(30);
  }

  @Test
  void aReportThatIsDoneAtOnceAgainFailsTheTaskAndNamesTheRecord() {
    SinkWalk walk = SinkWalk.reportingTo((record, error) -> done(), KEPT).open(ORDERS_0);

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
                  KEPT)
              .open(ORDERS_0);

      walk.put(poison());

      assertThat(reasons).hasSize(reports);
      assertThat(walk.committable(ORDERS_0)).isEqualTo(committable);
    }
  }

  @ParameterizedTest
  @CsvSource({"5, true, 0", "6, true, 1", "30, false, 0"})
  void deadLettersThatKafkaWouldSoonDeleteAreOneWarning(int days, boolean kept, int warnings) {
    long time = SinkWalk.CLOCK.millis() - Duration.ofDays(days).toMillis();
    SinkWalk walk =
        SinkWalk.reportingTo(
                (record, error) -> new CompletableFuture<>(), kept ? KEPT : new String[0])
            .open(ORDERS_0);

    try (LogCapture log = LogCapture.of("dead letters can be lost")) {
      for (int offset = 0; offset < 2; offset++) {
        walk.put(
            List.of(
                new SinkRecord(
                    "orders",
                    0,
                    null,
                    null,
                    null,
                    new byte[] {'?'},
                    offset,
                    time,
                    TimestampType.CREATE_TIME)));
      }

      assertThat(log.lines())
          .hasSize(warnings)
          .allMatch(line -> line.contains("is 6 days old") && line.contains("topic lost"));
    }
  }

  @Test
  void whereFaultyRecordsAreOnlyLoggedDoneIsDone() {
    SinkWalk walk = SinkWalk.reportingTo((record, error) -> done()).open(ORDERS_0);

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
