package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.ScriptedTask.IN_KAFKA;
import static com.babelqueue.connect.source.ScriptedTask.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.harness.ConnectErrorMetrics;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.TabularData;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole task with its real threads, called as Connect calls it. */
class BridgeSourceTaskTest {
  private final ScriptedBroker broker =
      new ScriptedBroker(System::nanoTime).withSettlementBatch(50);
  private final ScriptedTask task = new ScriptedTask(broker);

  @AfterEach
  void stop() {
    task.stop();
  }

  @Test
  void everythingCrossesInOrderAndIsSettled() throws Exception {
    broker.sendMany(5_000);
    List<String> expected = broker.readyBodies();
    task.start(TestSourceConfig.settings());

    List<String> seen = new ArrayList<>();
    while (seen.size() < 5_000) {
      List<SourceRecord> records = task.pollSome();
      seen.addAll(EngineWalk.bodies(records));
      records.forEach(record -> task.commitRecord(record, IN_KAFKA));
    }
    task.stop();

    assertThat(seen).isEqualTo(expected);
    assertThat(broker.settledBodies()).hasSize(5_000);
    assertThat(broker.readyCount() + broker.unackedCount()).isZero();
  }

  /** With so few slots the engine stands still after each answer that does not wake it. */
  @Test
  @Timeout(PATIENCE)
  void everyAnswerToASettlementWakesTheEngine() throws Exception {
    broker.withSettlementBatch(2).withSettlementThreads(3).sendMany(3_000);
    task.start(TestSourceConfig.settings(SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "6"));

    for (int seen = 0; seen < 3_000; ) {
      List<SourceRecord> records = task.pollSome();
      seen += records.size();
      records.forEach(record -> task.commitRecord(record, IN_KAFKA));
    }
    task.stop();

    assertThat(broker.settledBodies()).hasSize(3_000);
  }

  @Test
  void aStopHandsBackWhatKafkaHasNot() throws Exception {
    broker.sendMany(20);
    task.start(TestSourceConfig.settings());
    List<SourceRecord> records = new ArrayList<>();
    while (records.size() < 20) {
      records.addAll(task.pollSome());
    }
    records.subList(0, 8).forEach(record -> task.commitRecord(record, IN_KAFKA));

    task.stop();

    assertThat(broker.settledBodies()).isEqualTo(EngineWalk.bodies(records.subList(0, 8)));
    assertThat(broker.readyBodies()).isEqualTo(EngineWalk.bodies(records.subList(8, 20)));
  }

  /** With errors.tolerance=all, a cancelled task's producer reports unsent records as dropped. */
  @Test
  void recordsThatAStopCutsOffAreNotAcknowledged() throws Exception {
    broker.sendMany(2);
    task.start(TestSourceConfig.settings());
    List<SourceRecord> records = new ArrayList<>();
    while (records.size() < 2) {
      records.addAll(task.pollSome());
    }
    task.commitRecord(records.get(0), null);
    task.pollOnce();
    task.commitRecord(records.get(1), null);

    task.stop();

    assertThat(broker.settledBodies())
        .as("filtered")
        .isEqualTo(EngineWalk.bodies(records.subList(0, 1)));
    assertThat(broker.readyBodies())
        .as("cut off")
        .isEqualTo(EngineWalk.bodies(records.subList(1, 2)));
  }

  /** An older worker skips without tolerance (KAFKA-18073), and one without JMX counts nothing. */
  @ParameterizedTest
  @CsvSource({"none, bridge, errors.retry.timeout", "all, other, metric.reporters"})
  void aDropThatMayBeAFailureStopsTheTask(String tolerance, String counted, String remedy)
      throws Exception {
    try (ConnectErrorMetrics errors = new ConnectErrorMetrics(counted, 0)) {
      broker.sendMany(1);
      task.start(TestSourceConfig.settings("errors.tolerance", tolerance, "transforms", "any"));
      Iterator<SourceRecord> records = task.pollSome().iterator();
      errors.recordFailed();
      task.commitRecord(records.next(), null);

      assertThatThrownBy(records::hasNext).hasMessageContaining(remedy);
      task.stop();
      assertThat(broker.readyCount()).isEqualTo(1);
    }
  }

  @Test
  void withoutJmxARecordThatEndsInTheConvertersIsNotTakenForFiltered() throws Exception {
    broker.sendMany(1);
    task.start(
        TestSourceConfig.settings(
            "value.converter",
            "org.apache.kafka.connect.storage.StringConverter",
            "transforms",
            "any"));
    Iterator<SourceRecord> records = task.pollSome().iterator();
    SourceRecord skipped = records.next();
    // Connect converts the headers first (CONNECT-28).
    skipped.headers();
    task.commitRecord(skipped, null);

    assertThatThrownBy(records::hasNext).hasMessageContaining("errors.retry.timeout");
    task.stop();
    assertThat(broker.readyCount()).isEqualTo(1);
  }

  /** SOURCE-11: the task goes on, and nothing comes twice. */
  @Test
  void aNewQueueIsReadOnceAllIsDoneThatIsUnderWay() throws Exception {
    ScriptedListing listing = new ScriptedListing();
    task.connector.listing = listing;
    listing.queues = List.of("q");
    broker.sendMany(20);
    task.start(TestSourceConfig.settings("scripted.queues", "q*"));
    List<SourceRecord> records = new ArrayList<>();
    while (records.size() < 20) {
      records.addAll(task.pollSome());
    }
    listing.queues = List.of("q", "q-2");
    listing.awaitLooks(3);
    broker.send(TestEnvelopes.numbered(20));
    assertThat(task.pollOnce()).isEmpty();
    assertThat(task.pollOnce()).isEmpty();
    assertThat(broker.opens).isEqualTo(1);

    records.forEach(record -> task.commitRecord(record, IN_KAFKA));

    assertThat(EngineWalk.bodies(task.pollSome())).containsExactly(TestEnvelopes.numbered(20));
    assertThat(broker.opens).isEqualTo(2);
    assertThat(broker.settledBodies()).hasSize(20);
    assertThat(broker.released).isEmpty();
  }

  @Test
  void anOutageInBetweenLosesNothing() throws Exception {
    broker.sendMany(100);
    List<String> expected = broker.readyBodies();
    task.start(TestSourceConfig.settings(ConnectionKeys.RECONNECT_BACKOFF.key(), "1"));

    List<String> seen = new ArrayList<>();
    boolean lost = false;
    while (broker.settledBodies().size() < 100) {
      List<SourceRecord> records = task.pollOnce();
      seen.addAll(EngineWalk.bodies(records));
      if (!lost && !records.isEmpty()) {
        broker.loseSession();
        lost = true;
      }
      records.forEach(record -> task.commitRecord(record, IN_KAFKA));
    }

    assertThat(seen).containsAll(expected);
  }

  @Test
  void aMisconfigurationComesOutOfPoll() throws Exception {
    broker.failOpen(BrokerException.misconfigured("scripted.address", "wrong", null));
    task.start(TestSourceConfig.settings(ConnectionKeys.FATAL_AFTER.key(), "0"));

    assertThatThrownBy(task::pollSome)
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("scripted.address");
  }

  @Test
  void whyATaskFailedStaysReadableUntilItStartsAgain() throws Exception {
    ObjectName name = new ObjectName("babelqueue.connect:type=source-task,connector=bridge,task=0");
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    broker.failOpen(BrokerException.misconfigured("scripted.address", "wrong", null));
    task.start(TestSourceConfig.settings(ConnectionKeys.FATAL_AFTER.key(), "0"));
    assertThatThrownBy(task::pollSome).isInstanceOf(ConnectException.class);
    task.stop();

    assertThat(beans.getAttribute(name, "Intake")).isEqualTo("failed");
    assertThat(beans.getAttribute(name, "LastFailure")).asString().contains("scripted.address");
    task.start(TestSourceConfig.settings());
    assertThat(beans.getAttribute(name, "Intake")).isNotEqualTo("failed");
  }

  @Test
  void countersShowOverJmxWhileTheTaskRuns() throws Exception {
    ObjectName name = new ObjectName("babelqueue.connect:type=source-task,connector=bridge,task=0");
    broker.sendMany(3);
    task.start(TestSourceConfig.settings());
    task.pollSome();

    assertThat(ManagementFactory.getPlatformMBeanServer().getAttribute(name, "Received"))
        .isEqualTo(3L);
    task.stop();
    assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(name)).isFalse();
  }

  @Test
  void aDuplicateIsSettledWithoutARecordAndShowsOverJmx() throws Exception {
    ObjectName name = new ObjectName("babelqueue.connect:type=source-task,connector=bridge,task=0");
    broker.send(TestEnvelopes.identified("A", 1));
    task.start(TestSourceConfig.settings("idempotency.store", "memory"));
    task.pollSome().forEach(record -> task.commitRecord(record, IN_KAFKA));
    for (int i = 0; i < PATIENCE && broker.settledBodies().isEmpty(); i++) {
      task.pollOnce();
    }
    broker.send(TestEnvelopes.identified("A", 2));
    broker.send(TestEnvelopes.identified("B", 3));

    assertThat(EngineWalk.bodies(task.pollSome()))
        .containsExactly(TestEnvelopes.identified("B", 3));
    TabularData counts =
        (TabularData) ManagementFactory.getPlatformMBeanServer().getAttribute(name, "Deduplicated");
    assertThat(counts.get(new Object[] {"orders"}).get("value")).isEqualTo(1L);
  }
}
