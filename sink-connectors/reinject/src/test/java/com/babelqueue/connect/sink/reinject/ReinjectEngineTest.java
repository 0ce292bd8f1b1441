package com.babelqueue.connect.sink.reinject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.config.PluginVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

/** What the task asks of Connect between its calls. */
class ReinjectEngineTest {
  private static final TopicPartition RETRY = new TopicPartition("orders.retry.1", 0);
  private static final TopicPartition OTHER = new TopicPartition("orders.retry.1", 1);

  private final SettableClock clock = new SettableClock();
  private final ScriptedWriter writer = new ScriptedWriter();
  private final FakeContext context = new FakeContext();

  @Test
  void aPartitionWhoseRecordsWaitIsPausedUntilTheyAreWritten() {
    ReinjectEngine engine = reinjection();
    open(engine, RETRY, OTHER);

    engine.put(List.of(record(RETRY, 0, clock.now)));
    assertThat(context.paused).containsExactly(RETRY);
    assertThat(context.timeout).as("woken when the record is due").isEqualTo(1_000);

    clock.now += 1_000;
    engine.put(List.of());
    assertThat(writer.openValues()).hasSize(1);
    assertThat(context.paused).as("read on while the write is open").isEmpty();
    assertThat(context.timeout).as("looks for the result soon").isEqualTo(50);

    writer.acknowledgeAll();
    engine.put(List.of());
    assertThat(context.timeout).isEqualTo(5_000);
  }

  @Test
  void aPausedConnectorWritesNothingAndIsCalledAtTheResume() {
    ReinjectEngine engine = reinjection();
    open(engine, RETRY);
    long now = clock.now;
    engine.put(List.of(record(RETRY, 0, now - 500), record(RETRY, 1, now)));

    context.connectorPaused = true;
    engine.preCommit(Map.of(RETRY, new OffsetAndMetadata(2)));
    assertThat(context.timeout).isEqualTo(1);
    clock.now += 500;
    engine.put(List.of());
    assertThat(writer.openValues()).isEmpty();
    assertThat(context.paused).isEmpty();
    assertThat(context.seeks).isEqualTo(Map.of(RETRY, 1L));

    context.connectorPaused = false;
    engine.put(List.of(record(RETRY, 1, now), record(RETRY, 2, now)));
    assertThat(writer.openValues()).hasSize(1);
    assertThat(context.paused).containsExactly(RETRY);
    assertThat(context.seeks).as("no further seek").isEqualTo(Map.of(RETRY, 1L));
  }

  @Test
  void theRewoundRecordIsWrittenOnceAndTheNextIsKept() {
    ReinjectEngine engine = reinjection();
    open(engine, RETRY);
    engine.put(List.of(record(RETRY, 0, clock.now)));
    context.connectorPaused = true;
    engine.preCommit(Map.of(RETRY, new OffsetAndMetadata(1)));
    engine.put(List.of());
    clock.now += 1_000;

    context.connectorPaused = false;
    engine.put(List.of(record(RETRY, 0, 0), record(RETRY, 1, 0)));
    assertThat(writer.openValues()).hasSize(2);
    writer.acknowledgeAll();

    assertThat(engine.preCommit(Map.of(RETRY, new OffsetAndMetadata(2))).get(RETRY).offset())
        .isEqualTo(2);
  }

  @Test
  void aPartitionThatComesBackIsReadAgain() {
    ReinjectEngine engine = reinjection();
    open(engine, RETRY);
    engine.put(List.of(record(RETRY, 0, clock.now)));
    engine.close(List.of(RETRY));
    assertThat(context.paused).as("Connect keeps the pause").containsExactly(RETRY);

    engine.open(List.of(RETRY));
    assertThat(context.paused).isEmpty();
    engine.put(List.of(record(RETRY, 0, 0), record(RETRY, 1, clock.now)));
    assertThat(writer.openValues()).as("and its record taken again").hasSize(1);
    assertThat(context.paused).as("and paused again for the next").containsExactly(RETRY);
  }

  @Test
  void aCommitWaitsForWhatIsBeingWritten() {
    ReinjectEngine engine = reinjection();
    open(engine, RETRY);
    engine.put(List.of(record(RETRY, 0, 0), record(RETRY, 1, clock.now)));
    new Thread(() -> writer.acknowledge(0), "producer").start();

    assertThat(engine.preCommit(Map.of(RETRY, new OffsetAndMetadata(2))))
        .isEqualTo(Map.of(RETRY, new OffsetAndMetadata(1, PluginVersion.get())));
  }

  @Test
  void aCommitNeverThrowsAndTheFaultComesUpWithTheNextPut() {
    ReinjectEngine engine = reinjection();
    open(engine, RETRY);
    engine.put(List.of(record(RETRY, 0, 0)));
    writer.fail(0, BrokerException.misconfigured("kafka.client.*", "not authorized", null));

    assertThat(engine.preCommit(Map.of(RETRY, new OffsetAndMetadata(1))))
        .isEqualTo(Map.of(RETRY, new OffsetAndMetadata(0, PluginVersion.get())));
    assertThatThrownBy(() -> engine.put(List.of()))
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessageContaining("kafka.client.*");
  }

  private void open(ReinjectEngine engine, TopicPartition... partitions) {
    context.assignment.addAll(List.of(partitions));
    engine.open(List.of(partitions));
  }

  private static SinkRecord record(TopicPartition at, long offset, long timestamp) {
    return Parcel.at(at.topic(), at.partition(), offset).timestamp(timestamp).record();
  }

  private ReinjectEngine reinjection() {
    return engine(new Reinjection(RetryTiers.parse("retry.tiers", List.of("1s")), Set.of(), clock));
  }

  private ReinjectEngine engine(Reinjection router) {
    ParkedRecords parked =
        new ParkedRecords(
            router,
            writer,
            new TargetOutages("Task 0 of test", ReinjectEngineTest::backoff),
            new ReinjectMetrics(),
            clock);
    return new ReinjectEngine(context, () -> context.connectorPaused, parked, clock);
  }

  private static Backoff backoff() {
    return new Backoff(
        Duration.ofMillis(250), Duration.ofMillis(250), Duration.ZERO, () -> 0, () -> 0);
  }
}
