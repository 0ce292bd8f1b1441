package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static com.babelqueue.connect.source.engine.EngineWalk.bodies;
import static com.babelqueue.connect.source.engine.RefusalSimulation.records;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.TaskProgress;
import com.babelqueue.connect.source.ScriptedStore;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.assignment.QueuePatterns;
import com.babelqueue.connect.source.assignment.QueueSearch;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import com.babelqueue.connect.source.watch.WatchedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rare branches that decide whether a message is acknowledged, requeued, rejected or kept. */
class SettlementGuardsTest {
  private static final String FIRST = TestEnvelopes.identified("first", 1);
  private static final String SECOND = TestEnvelopes.identified("second", 2);
  private static final String POISON = "no envelope";

  private EngineWalk walk = EngineWalk.over(envelopesOnly());

  @Test
  void aRecordThatOvertookARefusedOneIsWrittenAgainBeforeItsAcknowledgement() throws Exception {
    refuseTheFirstOfTwo();

    walk.acknowledge(expect(FIRST));
    List<SourceRecord> again = expect(SECOND);
    assertThat(walk.broker.settled).containsExactly(FIRST);

    walk.acknowledge(again);
    walk.settleDue();
    assertThat(walk.broker.settled).containsExactly(FIRST, SECOND);
  }

  @Test
  void aStopRequeuesARecordThatOvertookARefusedOne() throws Exception {
    refuseTheFirstOfTwo();
    walk.acknowledge(expect(FIRST));

    walk.engine.shutDown();

    assertThat(walk.broker.readyBodies()).containsExactly(SECOND);
  }

  /** With a limit of 3 the redelivery could not wait. */
  @ParameterizedTest
  @CsvSource({"1, 0, 1", "1, 4, 1", "1, 3, 0", "10, 0, 0"})
  void aRefusedDeadLetterIsRequeuedOnlyToFreeCapacity(String capacity, int limit, int requeues)
      throws Exception {
    walk = EngineWalk.over(envelopesOnly("max.in.flight.messages", capacity));
    send(POISON, 1, limit);
    walk.refuse(expect(POISON));

    passHold();

    assertThat(walk.broker.settled).isEmpty();
    assertThat(walk.broker.released).hasSize(requeues);
    expect(POISON);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aDeadLetterThatLacksAPartIsWrittenAgain(int missing) throws Exception {
    walk = EngineWalk.over(envelopesOnly("max.record.bytes", "2048"));
    String body = "x".repeat(5_000);
    send(body, 2, 20);
    List<SourceRecord> parts = new ArrayList<>(walk.poll());
    walk.refuse(List.of(parts.remove(missing)));
    walk.walk();
    walk.acknowledge(parts);

    passHold();

    assertThat(walk.broker.settled).isEmpty();
    assertThat(String.join("", bodies(walk.poll()))).isEqualTo(body);
  }

  @Test
  void aRefusedDeadLetterNearItsLimitFailsTheTask() throws Exception {
    send(POISON, 15, 20);
    walk.refuse(expect(POISON));

    assertFailsAndKeeps(POISON, "15 of 20 deliveries");
  }

  @Test
  void aRefusalThatComesAfterTheRedeliveryFailsTheTaskNearTheLimit() throws Exception {
    send(FIRST, 15, 20);
    List<SourceRecord> records = expect(FIRST);
    reconnect();
    walk.refuse(records);

    assertFailsAndKeeps(FIRST, "15 of 20 deliveries");
  }

  @Test
  void aBodyThatWasNotReceivedGetsNoDeadLetterAtItsLimit() throws Exception {
    walk.broker.sendOdd(
        FIRST, reading -> reading.deliveryCount(16).deliveryLimit(20).tooLarge(1 << 30));

    assertFailsAndKeeps(FIRST, "16 of 20 deliveries");
  }

  @Test
  void aFailedRejectionNearTheLimitFailsTheTask() throws Exception {
    walk = EngineWalk.over(envelopesOnly("poison.policy", "reject"));
    walk.broker.cannotReject = true;
    send(POISON, 16, 20);

    assertFailsAndKeeps(POISON, "16 of 20 deliveries");
  }

  @Test
  void aDroppedRecordTooNearItsLimitIsDeadLetteredWithoutAHold() throws Exception {
    walk = EngineWalk.over("dropped.records", "release");
    send(FIRST, 16, 20);
    walk.drop(expect(FIRST));

    assertThat(reasonOf(expect(FIRST))).isEqualTo("delivery_limit");
    assertThat(walk.broker.released).isEmpty();
  }

  @Test
  void anOverdueHeadIsRejectedIfThePolicySaysSo() throws Exception {
    walk = EngineWalk.over("poison.policy", "reject");
    walk.broker.send(FIRST);

    refuseUntilOverdue(FIRST);
    expect();

    assertThat(walk.broker.rejected).containsExactly(FIRST);
    assertThat(walk.broker.settled).isEmpty();
  }

  @Test
  void aStoppedMessageWhoseLockCannotBeRenewedIsNotAcknowledged() throws Exception {
    walk.broker.withLock(ofSeconds(30));
    walk.broker.send(FIRST);
    walk.refuse(expect(FIRST));
    walk.ticker.advance(ofSeconds(31));

    walk.pass(ofSeconds(30), ofSeconds(10));

    assertThat(walk.broker.acceptCalls).isZero();
    assertThat(walk.metrics.getInFlightMessages()).isZero();
    expect(FIRST);
  }

  @Test
  void aFailedTaskRemembersOnlyTheIdsThatKafkaHasInOrder() throws Exception {
    ScriptedStore store = new ScriptedStore();
    walk = new EngineWalk(walk.ticker, walk.broker, store);
    List.of("written", "filtered", "refused", "overtaking")
        .forEach(id -> walk.broker.send(TestEnvelopes.identified(id, 1)));
    List<SourceRecord> records = walk.poll();
    walk.broker.failOpen(BrokerException.misconfigured("scripted.address", "denied", null));
    reconnect();

    walk.acknowledge(records.subList(0, 1));
    walk.drop(records.subList(1, 2));
    walk.refuse(records.subList(2, 3));
    walk.acknowledge(records.subList(3, 4));
    walk.walk();
    walk.engine.shutDown();

    assertThat(store.remembered).containsExactly("written");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dead-letter-topic", "reject"})
  void aCopyTakesThePlaceOfAnOverdueHead(String policy) throws Exception {
    walk = new EngineWalk(walk.ticker, walk.broker, new ScriptedStore(), "poison.policy", policy);
    String copy = TestEnvelopes.identified("first", 2);
    walk.broker.send(FIRST);
    walk.broker.send(copy);
    refuseUntilOverdue(FIRST);
    if (!policy.equals("reject")) {
      walk.acknowledge(expect(FIRST));
    }

    expect(copy);
    assertThat(walk.broker.settled).doesNotContain(copy);
  }

  private void refuseUntilOverdue(String body) throws InterruptedException {
    walk.refuse(expect(body));
    walk.refuse(expect(body));
    expect();
    assertThat(walk.broker.rejected).isEmpty();
    walk.ticker.advance(Hold.LONGEST);
    walk.refuse(expect(body));
  }

  @ParameterizedTest
  @ValueSource(strings = {"settle", "reject", "release"})
  void aDropThatIsReportedAfterAReconnectSettlesNothing(String policy) throws Exception {
    walk = EngineWalk.over("dropped.records", policy);
    walk.broker.send(FIRST);
    List<SourceRecord> records = expect(FIRST);
    reconnect();
    walk.drop(records);
    passHold();

    assertThat(walk.metrics.getStaleSettlements()).isOne();
    assertThat(walk.metrics.getSettlementFailures()).isZero();
    expect(FIRST);
  }

  @Test
  void recordsAheadOfAMessageThatFailsTheTaskAreStillWritten() throws Exception {
    walk = EngineWalk.over(envelopesOnly("poison.policy", "fail"));
    walk.broker.send(FIRST);
    walk.broker.send(POISON);
    walk.acknowledge(expect(FIRST));

    assertFailsAndKeeps(POISON, "malformed_json");
  }

  @Test
  void aDeadLetterInPartsIsRecognizedAfterACrash() throws Exception {
    TransactionsOfConnect kafka = new TransactionsOfConnect();
    walk =
        new EngineWalk(walk.ticker, walk.broker, kafka, envelopesOnly("max.record.bytes", "2048"));
    send("x".repeat(5_000), 2, 20);
    kafka.commit(walk.poll());
    walk.broker.loseSession();

    walk =
        new EngineWalk(walk.ticker, walk.broker, kafka, envelopesOnly("max.record.bytes", "2048"));

    expect();
    assertThat(walk.metrics.getRedeliveriesSkipped()).isOne();
  }

  @Test
  void offsetsListAMessageUntilTheRetryOfItsAcknowledgementHasSucceeded() throws Exception {
    TransactionsOfConnect kafka = new TransactionsOfConnect();
    walk = new EngineWalk(walk.ticker, walk.broker, kafka);
    CompletableFuture<Void> retry = new CompletableFuture<>();
    walk.broker.lateAcknowledgement = retry;
    writeInATransaction(kafka, FIRST);
    walk.broker.lateAcknowledgement = null;
    writeInATransaction(kafka, SECOND);
    assertThat(kafka.named()).hasSize(2);

    retry.complete(null);

    writeInATransaction(kafka, TestEnvelopes.identified("third", 3));
    assertThat(kafka.named()).hasSize(1);
  }

  private void writeInATransaction(TransactionsOfConnect kafka, String body) throws Exception {
    walk.broker.send(body);
    List<SourceRecord> records = expect(body);
    kafka.commit(records);
    walk.acknowledge(records);
    walk.walk();
  }

  /** The queue's name, which each part of a dead letter carries, leaves no space for the body. */
  @Test
  void aRefusedRecordNearItsLimitFailsTheTaskIfItCanHaveNoDeadLetter() throws Exception {
    walk = EngineWalk.over("max.record.bytes", "2048");
    walk.broker.nameEnd = "q".repeat(2_000);
    walk.broker.numberNothing();
    send(FIRST, 15, 20);
    walk.refuse(expect(FIRST));
    walk.refuse(expect(FIRST));

    assertFailsAndKeeps(FIRST, "stops at");
  }

  @Test
  void aMessageThatMayNotBeRequeuedIsHeldAgain() throws Exception {
    walk.broker.sendOdd(FIRST, reading -> reading.deliveryLimit(20).tooLarge(1 << 30));
    expect();

    passHold();

    assertThat(walk.metrics.holds).contains("allows no requeue");
    assertThat(walk.broker.unackedCount()).isOne();
  }

  /** The body is not in Kafka, so a rejection is a loss unless the broker dead-letters it. */
  @ParameterizedTest
  @CsvSource({"0, false, 0", "0, true, 0", "20, false, 0", "20, true, 1"})
  void aGroupsUnreceivedHeadIsRejectedOnlyIfTheBrokerKeepsIt(int limit, boolean kept, int rejected)
      throws Exception {
    walk.broker.sendInGroup(
        "g", FIRST, reading -> reading.deliveryLimit(limit).keptAtLimit(kept).tooLarge(1 << 30));

    for (int minute = 0; minute < 30; minute++) {
      expect();
      walk.ticker.advance(ofSeconds(60));
    }

    assertThat(walk.broker.rejected).hasSize(rejected);
    assertThat(walk.broker.settled).isEmpty();
    assertThat(walk.broker.unackedCount() + walk.broker.readyCount()).isEqualTo(1 - rejected);
  }

  /** Under exactly-once Connect may never report a filtered record (CONNECT-15). */
  @Test
  void anEndedTransactionAcknowledgesNoRecordThatStillWaitsForAPoll() throws Exception {
    walk.broker.send(FIRST);
    expect(FIRST);
    expect();
    walk.broker.send(SECOND);
    walk.walk();

    walk.handoff.transactionEnded();

    expect(SECOND);
    assertThat(walk.broker.settled).containsExactly(FIRST);
  }

  @Test
  void aQueuesFirstGroupDoesNotSpareAnOvertakingRecordItsSecondWrite() throws Exception {
    walk = EngineWalk.over("kafka.topic", "${meta.queue}", "kafka.topic.allowed", "orders");
    refuseTheFirstOfTwo();
    walk.acknowledge(expect(FIRST));
    // Without polls the stopped queue takes no step, and only late deliveries arrive.
    walk.ticker.advance(RecordHandoff.POLL_LEASE);
    String grouped = TestEnvelopes.identified("grouped", 3);
    walk.broker.sendInGroup("g", grouped, reading -> {});
    walk.broker.bringLate(1);
    walk.walk();

    assertThat(walk.broker.settled).containsExactly(FIRST);
    walk.acknowledge(expect(SECOND));
    expect(grouped);
  }

  @Test
  void aHeldMessageIsRequeuedIfTheHeapRunsOutOverItsDeadLetter() throws Exception {
    walk = EngineWalk.over("max.record.bytes", "2048");
    String large = FIRST + " ".repeat(5_000);
    walk.broker.send(large);
    expect();

    walk.whileMapping =
        () -> {
          throw new OutOfMemoryError();
        };
    walk.ticker.advance(Hold.LONGEST);
    passHold();

    assertThat(walk.broker.released).containsExactly(large);
    assertThat(walk.handoff.hasFailed()).isFalse();
  }

  /** The record fits, but not with the headers of a dead letter. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOverdueHeadIsAcknowledgedOnlyWithAllPartsOfItsDeadLetter(boolean complete)
      throws Exception {
    walk = EngineWalk.over("max.record.bytes", "2048", "message.format", "raw");
    String body = "x".repeat(1_800);
    walk.broker.send(body);
    refuseUntilOverdue(body);
    List<SourceRecord> parts = walk.poll();
    assertThat(parts).hasSizeGreaterThan(1);
    assertThat(String.join("", bodies(parts))).isEqualTo(body);

    walk.acknowledge(parts.subList(1, parts.size()));
    expect();
    assertThat(walk.broker.settled).isEmpty();
    if (complete) {
      walk.acknowledge(parts.subList(0, 1));
    } else {
      walk.refuse(parts.subList(0, 1));
    }
    expect();
    walk.ticker.advance(ofSeconds(60));

    // After an outage the message is still the head, and gets its ordinary record.
    assertThat(bodies(walk.poll())).isEqualTo(complete ? List.of() : List.of(body));
    assertThat(walk.broker.settled).hasSize(complete ? 1 : 0);
  }

  @Test
  void aQueuesFailureLetsWrittenMessagesBeAcknowledgedBeforeTheReconnect() throws Exception {
    List<SourceRecord> records = failAQueueWithTwoInFlight();

    walk.acknowledge(records);
    walk.walk();

    assertThat(walk.broker.settled).containsExactly(FIRST, SECOND);
    assertThat(walk.broker.closes).isOne();
  }

  @Test
  void aQueuesFailureWaitsTenSecondsForKafkaAndLeavesTheRestOnTheQueue() throws Exception {
    List<SourceRecord> records = failAQueueWithTwoInFlight();

    walk.ticker.advance(ofSeconds(10));
    walk.acknowledge(records.subList(0, 1));
    walk.walk();

    assertThat(walk.broker.settled).containsExactly(FIRST);
    assertThat(walk.broker.readyBodies()).containsExactly(SECOND);
  }

  @Test
  void aDeadLetterIsNotAcknowledgedBeforeItsLastPart() throws Exception {
    walk = EngineWalk.over(envelopesOnly("max.record.bytes", "2048"));
    send("x".repeat(5_000), 2, 20);
    List<SourceRecord> parts = walk.poll();

    for (SourceRecord part : parts) {
      assertThat(walk.broker.settled).isEmpty();
      walk.acknowledge(List.of(part));
      walk.settleDue();
    }

    assertThat(walk.broker.settled).hasSize(1);
  }

  @Test
  void anEndedTransactionAcknowledgesNoSecondAttemptThatStillWaitsForAPoll() throws Exception {
    walk.broker.send(POISON);
    walk.refuse(expect(POISON));
    expect();
    passHold();

    walk.handoff.transactionEnded();

    expect(POISON);
    assertThat(walk.broker.settled).isEmpty();
  }

  @Test
  void aLateDropOfAnEarlierAttemptAcknowledgesNothing() throws Exception {
    walk.broker.send(FIRST);
    List<SourceRecord> earlier = expect(FIRST);
    walk.refuse(earlier);
    expect(FIRST);

    walk.drop(earlier);
    walk.settleDue();

    assertThat(walk.broker.settled).isEmpty();
  }

  @Test
  void anOverdueHeadWhoseDeadLetterIsFilteredStaysTheHeadOfItsTopic() throws Exception {
    walk = EngineWalk.over("kafka.topic", "${meta.queue}", "kafka.topic.allowed", "orders");
    walk.broker.send(FIRST);
    refuseUntilOverdue(FIRST);

    walk.drop(expect(FIRST));
    expect();
    walk.ticker.advance(ofSeconds(60));

    assertThat(expect(FIRST)).extracting(SourceRecord::topic).containsExactly("orders");
    assertThat(walk.broker.settled).isEmpty();
  }

  @Test
  void aFilteredReplacementOfARefusedRecordAcknowledgesNothing() throws Exception {
    walk.broker.send(FIRST);
    List<SourceRecord> records = expect(FIRST);
    messageOf(records).replaced = true;

    walk.drop(records);
    passHold();

    expect(FIRST);
    assertThat(walk.broker.settled).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"settle", "reject"})
  void aRecordOfARefusedBatchIsTriedAgainBeforeItIsSettled(String policy) throws Exception {
    walk = EngineWalk.over("dropped.records", policy);
    walk.broker.send(FIRST);
    List<SourceRecord> records = expect(FIRST);
    messageOf(records).drop = WatchedMessage.Drop.BATCH_REFUSED;

    walk.drop(records);

    expect(FIRST);
    assertThat(walk.broker.unackedCount()).isOne();
  }

  /** {@code apply} fails an update by this count. */
  @Test
  void ofTwoRejectedMessagesOnlyTheRefusedOneCountsAsADeadLetter() throws Exception {
    walk = EngineWalk.over("dropped.records", "reject");
    walk.broker.send(FIRST);
    walk.drop(expect(FIRST));
    walk.broker.send(SECOND);
    walk.refuse(expect(SECOND));
    walk.walk();
    walk.settleDue();

    assertThat(walk.broker.rejected).containsExactly(FIRST, SECOND);
    assertThat(walk.metrics.progress().undelivered()).isOne();
  }

  /** Without JMX, a transform may have failed on the record. */
  @Test
  void anUnexplainedDropThatIsRejectedCountsAsADeadLetter() throws Exception {
    walk = EngineWalk.over("dropped.records", "reject");
    walk.broker.send(FIRST);
    List<SourceRecord> records = expect(FIRST);
    messageOf(records).drop = WatchedMessage.Drop.UNKNOWN;

    walk.drop(records);
    walk.walk();
    walk.settleDue();

    TaskProgress progress = walk.metrics.progress();
    assertThat(progress.stage()).isEqualTo(TaskProgress.Stage.DEAD_LETTERED);
    assertThat(progress.undelivered()).isOne();
    assertThat(progress.dropped()).isNegative();
  }

  @Test
  void aRefusalDoesNotReopenAMessageOfALostConnection() throws Exception {
    walk.broker.send(FIRST);
    List<SourceRecord> records = expect(FIRST);
    reconnect();

    walk.refuse(records);
    walk.walk();

    assertThat(messageOf(records).isOpen()).isFalse();
  }

  private static WatchedMessage messageOf(List<SourceRecord> records) {
    return ((BridgeSourceRecord) records.getFirst()).message();
  }

  private List<SourceRecord> failAQueueWithTwoInFlight() throws InterruptedException {
    Map<String, String> settings = TestSourceConfig.settings(envelopesOnly());
    QueueSearch search =
        new QueueSearch(
            QueuePatterns.of(settings, null),
            new QueueSearch.Broker(null, TestSourceConfig::new, probed -> {}),
            new TestSourceConfig(settings),
            found -> {},
            walk.metrics);
    walk =
        new EngineWalk(walk.ticker, walk.broker.withSettlementBatch(10), search, envelopesOnly());
    walk.broker.send(FIRST);
    walk.broker.send(SECOND);
    List<SourceRecord> records = expect(FIRST, SECOND);
    walk.broker.whileReceiving(() -> {
      throw BrokerException.unavailable("another queue's node is down", null);
    });
    expect();
    walk.broker.whileReceiving(() -> {});
    return records;
  }

  private void refuseTheFirstOfTwo() throws InterruptedException {
    walk.broker.send(FIRST);
    walk.broker.send(SECOND);
    List<SourceRecord> records = expect(FIRST, SECOND);
    walk.refuse(records.subList(0, 1));
    walk.acknowledge(records.subList(1, 2));
  }

  /** On a broker that drops the message at its limit. */
  private void send(String body, int deliveries, int limit) {
    walk.broker.sendOdd(body, reading -> reading.deliveryCount(deliveries).deliveryLimit(limit));
  }

  private List<SourceRecord> expect(String... bodies) throws InterruptedException {
    List<SourceRecord> records = walk.poll();
    assertThat(bodies(records)).containsExactly(bodies);
    return records;
  }

  private static Object reasonOf(List<SourceRecord> letter) {
    return letter.getFirst().headers().lastWithName("bq-error-reason").value();
  }

  private void passHold() throws InterruptedException {
    walk.walk();
    walk.ticker.advance(HeldMessages.FIRST_DELAY);
    walk.settleDue();
  }

  private void reconnect() throws InterruptedException {
    walk.broker.loseSession();
    walk.walk();
    walk.ticker.advance(ofSeconds(2));
    walk.walk();
  }

  private void assertFailsAndKeeps(String body, String cause) throws InterruptedException {
    assertThatThrownBy(walk::poll).hasMessageContaining(cause);
    walk.engine.shutDown();
    assertThat(walk.broker.readyBodies()).containsExactly(body);
  }
}
