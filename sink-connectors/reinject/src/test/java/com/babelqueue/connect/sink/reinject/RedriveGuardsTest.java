package com.babelqueue.connect.sink.reinject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;
import com.babelqueue.connect.sink.reinject.redrive.Ledger;
import com.babelqueue.connect.sink.reinject.redrive.PartitionRedrive;
import com.babelqueue.connect.sink.reinject.redrive.PartitionRedrive.Progress;
import com.babelqueue.connect.sink.reinject.redrive.Recipients;
import com.babelqueue.connect.sink.reinject.redrive.Redrive;
import com.babelqueue.connect.sink.reinject.redrive.RedriveSelection;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTarget;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTime;
import java.time.Duration;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** When a dead letter counts as redriven, after which every later redrive skips it. */
class RedriveGuardsTest {
  private static final TopicPartition DLQ = new TopicPartition("orders.dlq", 0);

  private final ScriptedWriter writer = new ScriptedWriter();
  private final MemoryLedger ledger = new MemoryLedger();

  @Test
  void recordsADeadLetterOnlyOnceKafkaHasAcknowledgedItsWholeBatch() throws Exception {
    PartitionRedrive redrive = open(ledger, 100, false);
    letter(0).addTo(redrive);
    letter(1).addTo(redrive);
    assertThat(redrive.flush(Duration.ZERO)).isEqualTo(Progress.WRITING);
    writer.acknowledge(1);

    assertThat(redrive.settle(Duration.ZERO)).isFalse();
    assertThat(ledger.redriven).isEmpty();
    assertThat(redrive.firstOpenOffset()).isZero();

    writer.acknowledgeAll();
    assertThat(redrive.flush(Duration.ZERO)).isEqualTo(Progress.DONE);
    assertThat(ledger.redriven).containsExactly(0L, 1L);
  }

  /** A crash repeats the batch that is being written. */
  @Test
  void writesAtMostOneBatchThatTheLedgerLacks() throws Exception {
    PartitionRedrive redrive = open(ledger, 2_000, false);
    LongStream.rangeClosed(0, 1_000).forEach(offset -> letter(offset).addTo(redrive));

    redrive.flush(Duration.ZERO);
    assertThat(writer.begun).isEqualTo(1_000);
    writer.acknowledgeAll();
    redrive.flush(Duration.ZERO);
    letter(1_001).addTo(redrive);
    redrive.flush(Duration.ZERO);

    assertThat(ledger.redriven).hasSize(1_000);
    assertThat(writer.openValues()).containsExactly("letter 1000");
  }

  @Test
  void aFailedWriteIsRepeatedAndLeavesNothingForALaterRedrive() throws Exception {
    PartitionRedrive redrive = open(ledger, 100, false);
    letter(0).addTo(redrive);
    redrive.flush(Duration.ZERO);
    writer.fail(0, ScriptedWriter.outage());
    assertThatThrownBy(() -> redrive.flush(Duration.ZERO)).isInstanceOf(BrokerException.class);
    assertThat(ledger.redriven).isEmpty();

    drain(redrive);

    assertThat(writer.acknowledged).containsExactly("letter 0");
    assertThat(redrive.firstOpenOffset()).isEqualTo(Long.MAX_VALUE);
  }

  /** A redriven message that fails again comes behind the end, and would circle for ever. */
  @Test
  void leavesDeadLettersFromItsEndOnForALaterRedrive() throws Exception {
    PartitionRedrive redrive = open(ledger, 5, false);
    letter(0).addTo(redrive);
    letter(5).addTo(redrive);

    drain(redrive);

    assertThat(redrive.isFinished()).isTrue();
    assertThat(writer.acknowledged).containsExactly("letter 0");
    assertThat(redrive.firstOpenOffset()).isEqualTo(5);
  }

  /** Without a ledger the committed offset passes the parts, so they would never be read again. */
  @Test
  void withoutALedgerCopiesEachPartOfADeadLetterToTheTopicsEnd() throws Exception {
    PartitionRedrive redrive = open(Ledger.NONE, 100, false);
    letter(0).header("bq-error-part", "1/3").addTo(redrive);
    letter(1).header("bq-error-part", "2/3").addTo(redrive);
    redrive.finish();

    redrive.flush(Duration.ZERO);

    assertThat(writer.openValues()).containsExactly("letter 0", "letter 1");
    assertThat(writer.open).allMatch(write -> write.record().topic().equals(DLQ.topic()));
  }

  @Test
  void aDryRunWithoutALedgerCopiesNothing() throws Exception {
    PartitionRedrive redrive = open(Ledger.NONE, 100, true);
    letter(0).header("bq-error-part", "1/3").addTo(redrive);
    redrive.finish();

    assertThat(redrive.flush(Duration.ZERO)).isEqualTo(Progress.DONE);
    assertThat(writer.begun).isZero();
  }

  private PartitionRedrive open(Ledger with, long end, boolean dryRun) {
    return new Redrive(
            new RedriveSelection(DeadLetterFilter.ALL, MessageFormat.AUTO, 0, false, dryRun),
            new RedriveTarget("orders", Set.of(), false, RedriveTime.AUTO, false),
            new Recipients(Recipients.ALL, group -> Set.of(), name -> Set.of()),
            topic -> TopicFacts.EXISTING,
            writer,
            new SettableClock())
        .open(DLQ, end, with);
  }

  private void drain(PartitionRedrive redrive) throws Exception {
    redrive.flush(Duration.ZERO);
    writer.acknowledgeAll();
    assertThat(redrive.flush(Duration.ZERO)).isEqualTo(Progress.DONE);
  }

  private static Parcel letter(long offset) {
    return Parcel.at(DLQ.topic(), DLQ.partition(), offset)
        .value("letter " + offset)
        .header("bq-error-reason", "malformed_json")
        .header("bq-error-origin", "sqs:q");
  }
}
