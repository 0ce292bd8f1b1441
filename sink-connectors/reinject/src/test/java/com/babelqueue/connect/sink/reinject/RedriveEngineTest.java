package com.babelqueue.connect.sink.reinject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;
import com.babelqueue.connect.sink.reinject.redrive.Ledger;
import com.babelqueue.connect.sink.reinject.redrive.Recipients;
import com.babelqueue.connect.sink.reinject.redrive.Redrive;
import com.babelqueue.connect.sink.reinject.redrive.RedriveSelection;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTarget;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTime;
import com.babelqueue.connect.sink.reinject.redrive.TopicLedger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a task in mode redrive asks of Connect, and what it commits. */
class RedriveEngineTest {
  private static final TopicPartition DLQ = new TopicPartition("orders.dlq", 0);

  private final SettableClock clock = new SettableClock();
  private final FakeContext context = new FakeContext();
  private final List<String> written = new ArrayList<>();
  private Ledger ledger = new MemoryLedger();

  /** What looking up the dead-letter topic fails with; null for an end at 2. */
  private BrokerException failure;

  /** How many dead letters the stored checkpoint counts. */
  private long earlier;

  private long lookupMs;

  @Test
  void whatAnEarlierTaskRedroveCountsOnceTowardsTheMaximum() {
    earlier = 2;
    RedriveEngine engine = open(3, false);
    engine.put(List.of());
    engine.close(List.of(DLQ));
    engine.open(List.of(DLQ));

    engine.put(List.of(envelope(0), envelope(1)));

    assertThat(written).hasSize(1);
    assertThat(engine.preCommit(consumed(2)).get(DLQ).metadata()).endsWith(":3");
  }

  @Test
  void theStoredCheckpointIsUnchanged() {
    GoldenFile golden = GoldenFile.of("offset-metadata");
    Map<String, String> settings =
        Map.of(
            "mode", "redrive",
            "kafka.bootstrap.servers", "localhost:9092",
            "message.format", "auto",
            "redrive.max", "5",
            "redrive.dry.run", "true");
    RedriveCheckpoint checkpoint =
        new RedriveCheckpoint(new ReinjectConfig(settings).digests().own(), 3, 70, 4);

    golden.assertUnchanged("redrive", TopicLedger.OFFSET_METADATA + checkpoint.suffix());
    assertThat(RedriveCheckpoint.in(golden.get("redrive"))).contains(checkpoint);
    assertThat(RedriveCheckpoint.in(TopicLedger.OFFSET_METADATA)).isEmpty();
  }

  @Test
  void waitsForItsEndToBeKnown() {
    RedriveEngine engine = open(0, false);
    failure = BrokerException.outage("listing offsets failed", null);

    engine.put(List.of(envelope(0)));
    assertThat(context.timeout).isEqualTo(250);
    assertThat(context.paused).containsExactly(DLQ);
    assertThat(engine.preCommit(consumed(1))).isEmpty();

    failure = null;
    engine.put(List.of());
    assertThat(written).as("not before the backoff is over").isEmpty();
    clock.now += 250;
    engine.put(List.of());
    assertThat(written).hasSize(1);
    assertThat(context.paused).isEmpty();
  }

  @Test
  void writesNothingWhileTheConnectorIsPaused() {
    RedriveEngine engine = open(0, false);
    failure = BrokerException.outage("listing offsets failed", null);
    engine.put(List.of(envelope(0)));

    context.connectorPaused = true;
    failure = null;
    clock.now += 250;
    engine.put(List.of());
    assertThat(written).isEmpty();
    assertThat(engine.preCommit(consumed(1)).get(DLQ).offset()).isZero();

    context.connectorPaused = false;
    engine.put(List.of());
    assertThat(written).hasSize(1);
  }

  @Test
  void failsIfItMayNotLookUpItsEnd() {
    RedriveEngine engine = open(0, false);
    failure = BrokerException.misconfigured("kafka.client.*", "not authorized", null);

    assertThatThrownBy(() -> engine.put(List.of()))
        .isNotInstanceOf(RetriableException.class)
        .hasMessageContaining("kafka.client.*");
  }

  @Test
  void stopsAtItsEndAndCommitsUpToThere() {
    RedriveEngine engine = open(0, false);

    engine.put(List.of(envelope(0), envelope(1), envelope(2)));

    assertThat(written).hasSize(2);
    assertThat(context.paused).as("nothing more is read").containsExactly(DLQ);
    assertThat(engine.preCommit(consumed(3)))
        .isEqualTo(Map.of(DLQ, new OffsetAndMetadata(2, "ledger/1;run/1:abc:1:2:2")));
  }

  @Test
  void commitsNoOffsetBehindADeadLetterThatItLeft() {
    RedriveEngine engine = open(0, false);

    engine.put(List.of(Parcel.at(DLQ.topic(), 0, 0).record(), envelope(1)));

    assertThat(written).containsExactly("orders");
    assertThat(engine.preCommit(consumed(2)).get(DLQ).offset()).isZero();
  }

  @Test
  void withoutALedgerPutsBackWhatItSkipsAndCommitsAsTheFirstReleaseDid() {
    ledger = Ledger.NONE;
    RedriveEngine engine = open(0, false);

    engine.put(List.of(Parcel.at(DLQ.topic(), 0, 0).record(), envelope(1)));

    assertThat(written).containsExactly("orders.dlq", "orders");
    assertThat(engine.preCommit(consumed(2)))
        .isEqualTo(Map.of(DLQ, new OffsetAndMetadata(2, PluginVersion.get() + ";run/1:abc:1:2:1")));
  }

  @Test
  void whatAnotherTaskTakesOverDoesNotCountTowardsTheMaximum() {
    RedriveEngine engine = open(1, false);
    ((MemoryLedger) ledger).lockedByOther = true;
    engine.put(List.of(envelope(0)));
    assertThat(engine.preCommit(consumed(1)).get(DLQ).offset()).isZero();

    engine.close(List.of(DLQ));
    engine.open(List.of(DLQ));
    ((MemoryLedger) ledger).lockedByOther = false;
    engine.put(List.of(envelope(0), envelope(1)));

    assertThat(written).hasSize(1);
  }

  @Test
  void aDryRunReadsOnAndCommitsNothing() {
    RedriveEngine engine = open(0, true);

    engine.put(List.of(envelope(0), envelope(1)));

    assertThat(written).isEmpty();
    assertThat(engine.preCommit(consumed(2))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"6000, 0, 2", "0, 6000, 2", "3000, 3000, 2", "0, 0, 0"})
  void isNotOverBeforeItCouldRead(long joinMs, long ledgerMs, int deadLetters) {
    lookupMs = ledgerMs;
    RedriveEngine engine = unassigned(0, false);
    try (LogCapture log = LogCapture.of("The redrive is over")) {
      clock.now += joinMs;
      engine.put(List.of());
      engine.open(List.of(DLQ));
      engine.put(List.of());
      assertThat(log.lines()).isEmpty();

      engine.put(List.of(envelope(0), envelope(1)).subList(0, deadLetters));
      clock.now += 5_000;
      engine.put(List.of());
      engine.put(List.of());
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains(deadLetters + " dead letters redriven");
    }
  }

  private static Map<TopicPartition, OffsetAndMetadata> consumed(long offset) {
    return Map.of(DLQ, new OffsetAndMetadata(offset));
  }

  private static SinkRecord envelope(long offset) {
    return Parcel.at(DLQ.topic(), 0, offset).value(RedriveTest.alive("u")).record();
  }

  private RedriveEngine open(int max, boolean dryRun) {
    RedriveEngine engine = unassigned(max, dryRun);
    engine.open(List.of(DLQ));
    return engine;
  }

  private RedriveEngine unassigned(int max, boolean dryRun) {
    Redrive run =
        new Redrive(
            new RedriveSelection(
                DeadLetterFilter.ALL, MessageFormat.BABELQUEUE, max, false, dryRun),
            new RedriveTarget("", Set.of(), false, RedriveTime.AUTO, false),
            new Recipients(Recipients.ALL, group -> Set.of(), name -> Set.of()),
            topic -> TopicFacts.EXISTING,
            (record, result) -> {
              written.add(record.topic());
              result.accept(null);
            },
            clock);
    RedriveEngine.Lookups ledgers =
        partition -> {
          clock.now += lookupMs;
          if (failure != null) {
            throw failure;
          }
          return new RedriveLedgers.Start(ledger, new RedriveCheckpoint("abc", 1, 2, earlier), 0);
        };
    TargetOutages outages =
        new TargetOutages(
            "Task 0",
            () ->
                new Backoff(
                    Duration.ofMillis(250),
                    Duration.ofMillis(250),
                    Duration.ZERO,
                    () -> 0,
                    () -> 0));
    return new RedriveEngine(
        "Task 0",
        context,
        () -> context.connectorPaused,
        run,
        ledgers,
        outages,
        new ReinjectMetrics(),
        clock);
  }
}
