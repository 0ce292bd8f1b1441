package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.INVOICES_0;
import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.Records.ORDERS_1;
import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.sink.errors.ErrantRecord;
import com.babelqueue.connect.sink.errors.ErrantRecordHandler;
import com.babelqueue.connect.sink.errors.ErrantRecords;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

/** An offset counts only once Kafka has acknowledged; a write that fails is repeated or fatal. */
class KafkaWritesTest {
  private static final Duration BACKOFF = Duration.ofMinutes(1);

  private final ScriptedKafka kafka = new ScriptedKafka();
  private final SinkWalk walk =
      SinkWalk.writingTo(kafka, envelopesOnly(SinkConfig.RETRY_TIERS.key(), "5s"))
          .open(ORDERS_0, ORDERS_1, INVOICES_0);

  @Test
  void theOffsetWaitsForTheAcknowledgement() {
    kafka.mute = true;
    walk.sender.script("b", send -> send.unroutable("no_route", "nobody"));
    walk.put(
        List.of(
            Records.envelope(ORDERS_0, 0, "a"),
            Records.raw(ORDERS_0, 1, "no json"),
            Records.envelope(ORDERS_0, 2, "b"),
            Records.envelope(ORDERS_0, 3, "c")));

    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
    assertThat(walk.context.timeout).as("Connect calls again soon").isPositive();
    assertThat(walk.metrics.getDeadLettered()).isEmpty();
    kafka.acknowledge();

    assertThat(kafka.topics()).containsExactly("orders.dlq", "orders.retry.1");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(4);
  }

  @Test
  void aCommitWaitsForWhatIsUnderWay() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0)));
    walk.whileWaiting = kafka::acknowledge;

    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
    assertThat(walk.waits).isZero();
  }

  @Test
  void aRecordWhoseOffsetIsDoneDoesNotWaitForAnEarlierOneOfAnotherPartition() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0), poison(INVOICES_0, 0)));
    ScriptedKafka.Write second = kafka.open.remove(1);
    second.result().accept(null);

    assertThat(walk.committable(INVOICES_0)).isEqualTo(1);
    assertThat(walk.committable(ORDERS_0)).isZero();
  }

  @Test
  void aWriteThatFailsIsRepeatedAfterABackoffInTheOrderOfTheRecords() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0), poison(ORDERS_0, 1)));
    kafka.fail(ScriptedKafka.outage());
    walk.putAgain();
    assertThat(kafka.begun).as("not before the backoff is over").isEqualTo(2);
    assertThat(walk.committable(ORDERS_0)).isZero();

    kafka.mute = false;
    walk.pass(BACKOFF);
    walk.putAgain();

    assertThat(kafka.holds)
        .extracting(record -> ScriptedKafka.header(record, "bq-error-message-id"))
        .containsExactly("0-0", "0-1");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void nothingIsRepeatedBeforeAllThatWasUnderWayHasComeBack() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0), poison(ORDERS_0, 1)));
    kafka.open.removeFirst().result().accept(ScriptedKafka.outage());
    walk.putAgain();
    walk.pass(BACKOFF);
    walk.putAgain();
    assertThat(kafka.begun).isEqualTo(2);

    kafka.fail(ScriptedKafka.outage());
    kafka.mute = false;
    walk.putAgain();

    assertThat(kafka.holds)
        .extracting(record -> ScriptedKafka.header(record, "bq-error-message-id"))
        .containsExactly("0-0", "0-1");
  }

  @Test
  void aTopicThatTakesNothingIsTriedOnceAndHoldsUpNoOther() {
    kafka.refused = record -> record.topic().equals("orders.dlq");

    walk.put(
        List.of(
            poison(ORDERS_0, 0),
            poison(ORDERS_0, 1),
            poison(INVOICES_0, 0),
            Records.envelope(ORDERS_1, 0, "x")));

    assertThat(kafka.begun).as("one of each topic").isEqualTo(2);
    assertThat(kafka.topics()).containsExactly("invoices.dlq");
    assertThat(walk.sender.holds).containsExactly("orders:x");
    assertThat(walk.committable(INVOICES_0)).isEqualTo(1);
    assertThat(walk.committable(ORDERS_1)).isEqualTo(1);
    assertThat(walk.committable(ORDERS_0)).isZero();

    kafka.refused = record -> false;
    walk.pass(BACKOFF);
    walk.putAgain();

    assertThat(kafka.topics()).containsExactly("invoices.dlq", "orders.dlq", "orders.dlq");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void writesGoOnWhileTheSinksBrokerIsAway() {
    kafka.refused = record -> true;
    walk.put(List.of(poison(ORDERS_0, 0)));
    kafka.refused = record -> false;
    walk.sender.breakDown();
    walk.sender.openFailures.add(BrokerException.outage("still away", null));
    walk.putAgain();
    walk.pass(BACKOFF);

    walk.putAgain();

    assertThat(kafka.topics()).containsExactly("orders.dlq");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
  }

  @Test
  void aWriteThatNoRepetitionHelpsFailsTheTaskAndNamesRecordAndSettings() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0), Records.envelope(ORDERS_0, 1, "a")));
    kafka.fail(BrokerException.misconfigured("kafka.client.max.request.size", "too large", null));

    assertThatThrownBy(() -> walk.putAndCallAgain(List.of()))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("topic orders, partition 0, offset 0")
        .hasMessageContaining(SinkConfig.DEAD_LETTER_TOPIC.key())
        .hasMessageContaining("kafka.client.max.request.size");
    assertThat(walk.committable(ORDERS_0)).isZero();
  }

  @Test
  void whatKafkaRefusesForAMomentIsWrittenAllTheSame() {
    SinkWalk patient =
        SinkWalk.writingTo(kafka, envelopesOnly(ConnectionKeys.FATAL_AFTER.key(), "300000"))
            .open(ORDERS_0);
    kafka.mute = true;
    patient.put(List.of(poison(ORDERS_0, 0)));
    kafka.fail(BrokerException.misconfigured("kafka.client.*", "not allowed", null));
    patient.putAgain();
    kafka.mute = false;
    patient.pass(BACKOFF);

    patient.putAgain();

    assertThat(kafka.topics()).containsExactly("orders.dlq");
    assertThat(patient.committable(ORDERS_0)).isEqualTo(1);
  }

  @Test
  void aFatalFailureFoundInACommitFailsTheNextPut() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0)));
    walk.whileWaiting =
        () -> kafka.fail(BrokerException.misconfigured("kafka.client.*", "not allowed", null));

    assertThat(walk.committable(ORDERS_0)).isZero();
    assertThatThrownBy(walk::putAgain).hasMessageContaining("kafka.client.*");
  }

  @Test
  void partitionsThatGoElsewhereTakeTheirWritesAlong() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0), poison(ORDERS_1, 0)));

    assertThat(walk.close(ORDERS_0)).isZero();
    kafka.fail(ScriptedKafka.outage());
    walk.putAgain();
    kafka.mute = false;
    walk.pass(BACKOFF);
    walk.putAgain();

    assertThat(kafka.holds)
        .extracting(record -> ScriptedKafka.header(record, "bq-error-message-id"))
        .containsExactly("1-0");
    assertThat(walk.committable(ORDERS_1)).isEqualTo(1);
    walk.putAgain();
    assertThat(walk.context.timeout).as("nothing is open").isEqualTo(-1);
  }

  @Test
  void aPartitionThatComesBackIsWrittenAgainAndCountsOnlyThen() {
    kafka.mute = true;
    walk.put(List.of(poison(ORDERS_0, 0)));
    ScriptedKafka.Write before = kafka.open.removeFirst();
    walk.close(ORDERS_0);
    walk.open(ORDERS_0, 0);
    walk.put(List.of(poison(ORDERS_0, 0)));

    before.result().accept(null);

    assertThat(walk.committable(ORDERS_0)).isZero();
    kafka.acknowledge();
    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
  }

  @Test
  void readingPausesWhileTooMuchWaitsForKafka() {
    SinkWalk small =
        SinkWalk.writingTo(kafka, envelopesOnly(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "2"))
            .open(ORDERS_0);
    kafka.refused = record -> true;
    small.put(List.of(poison(ORDERS_0, 0), poison(ORDERS_0, 1)));
    assertThat(small.context.paused).containsExactly(ORDERS_0);

    kafka.refused = record -> false;
    small.pass(BACKOFF);
    small.putAgain();
    small.putAgain();

    assertThat(small.context.paused).isEmpty();
    assertThat(small.committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void readingPausesForBytesToo() {
    SinkWalk small =
        SinkWalk.writingTo(kafka, envelopesOnly(SinkConfig.MAX_IN_FLIGHT_BYTES.key(), "1024"))
            .open(ORDERS_0);
    kafka.mute = true;
    small.put(List.of(Records.raw(ORDERS_0, 0, "x".repeat(1024))));
    assertThat(small.context.paused).containsExactly(ORDERS_0);

    kafka.acknowledge();
    small.putAgain();

    assertThat(small.context.paused).isEmpty();
  }

  @Test
  void anOutageRepeatsNoWrite() {
    walk.sender.breakAfter = 0;
    walk.sender.script("a", send -> {});

    walk.put(List.of(poison(ORDERS_0, 0), Records.envelope(ORDERS_0, 1, "b")));
    walk.pass(BACKOFF);
    walk.putAgain();

    assertThat(kafka.holds).extracting(ProducerRecord::topic).containsExactly("orders.dlq");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void theTaskDoesNotWaitForWhatItsOwnThreadCompletes() {
    ErrantRecords errant =
        new ErrantRecords("bridge-0", new OwnPath(), null, walk.metrics, () -> 0);
    SinkRecord record = poison(ORDERS_0, 0);
    RecordOrigin origin = RecordOrigin.of(record);
    errant.add(
        new ErrantRecord(record, origin, null, 0, new RecordError("reason", "detail")),
        new OffsetTracker(new SinkMetrics(() -> 0)).take(origin));

    assertThat(errant.awaitFirst(Duration.ofSeconds(1))).isFalse();
  }

  private static SinkRecord poison(TopicPartition partition, long offset) {
    return Records.raw(partition, offset, "no json");
  }

  private static final class OwnPath implements ErrantRecordHandler {
    @Override
    public Future<?> take(ErrantRecord errant) {
      return new CompletableFuture<Void>() {
        @Override
        public Void get(long timeout, TimeUnit unit) {
          throw new AssertionError("nobody else completes it");
        }
      };
    }
  }
}
