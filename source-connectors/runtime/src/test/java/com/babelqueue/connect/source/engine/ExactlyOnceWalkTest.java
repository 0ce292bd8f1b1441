package com.babelqueue.connect.source.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.MessageIdentity;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * SOURCE-10 over random histories: whatever crashes and whenever, Kafka has each message once. Each
 * history follows from its seed.
 */
class ExactlyOnceWalkTest {
  private static final int HISTORIES = 60;
  private static final int STEPS = 120;
  private static final int DRAINING = 200;
  private static final AtomicInteger WORKERS = new AtomicInteger();

  @Test
  @Tag("slow")
  @SystemTest
  void onABrokerThatNumbersMessages() throws Exception {
    for (int seed = 0; seed < HISTORIES; seed++) {
      new History(seed, true, false).check();
    }
  }

  /** Sometimes a message is settled before a crash or an outage, and nobody has heard of it. */
  @Test
  @Tag("slow")
  @SystemTest
  void whereSettlementsAreAnsweredLater() throws Exception {
    for (int seed = 0; seed < HISTORIES; seed++) {
      History history = new History(seed, seed % 2 == 0, seed % 4 == 0);
      history.broker.withSettlementThreads(2);
      history.check();
    }
  }

  /** As on SQS, where what was received becomes visible again while its handle is in use. */
  @Test
  @Tag("slow")
  @SystemTest
  void whereHandlesOutliveSessions() throws Exception {
    for (int seed = 0; seed < HISTORIES; seed++) {
      new History(seed, true, true).check();
    }
  }

  /**
   * As on RabbitMQ. In half of the histories a message is sent a second time, once nobody needs to
   * know of the first.
   */
  @Test
  @Tag("slow")
  @SystemTest
  void onABrokerThatNumbersNothing() throws Exception {
    for (int seed = 0; seed < HISTORIES; seed++) {
      new History(seed, false, false).check();
    }
  }

  /** As on Redis, where only what stays in the task's hand is known to come again. */
  @Test
  @Tag("slow")
  @SystemTest
  void whereOnlyWhatIsNotHandedBackIsMarked() throws Exception {
    for (int seed = 0; seed < HISTORIES; seed++) {
      History history = new History(seed, false, false);
      history.broker.queue.pulledAhead = 3;
      history.check();
    }
  }

  /** It comes when the offset that names the first is stored, and the first is not settled yet. */
  @Test
  void aCopyThatComesDuringTheCommitSurvivesACrash() throws Exception {
    History history = new History(0, false, false);
    String body = TestEnvelopes.numbered(0);
    history.send(body);
    List<SourceRecord> first = history.walk.poll();
    history.kafka.commit(first);
    history.send(body);
    assertThat(history.walk.poll()).hasSize(1);
    history.walk.acknowledge(first);
    history.walk.settleDue();

    history.broker.loseSession();
    history.start();
    history.drain();

    assertThat(history.kafka.records).containsExactly(body, body);
  }

  /** Kafka has a, b and c, and a quorum queue has requeued what follows twice. */
  @ParameterizedTest
  @CsvSource({"x y b c z, x y z", "x b y c, x b y c", "x c b, x c b", "x b, x b"})
  void behindNewMessagesARedeliveryTakesTwoInARow(String queue, String written) throws Exception {
    TestTicker ticker = new TestTicker();
    ScriptedBroker broker = new ScriptedBroker(ticker);
    TransactionsOfConnect kafka = new TransactionsOfConnect();
    broker.numberNothing();
    List.of("a", "b", "c").forEach(broker::send);
    kafka.commit(new EngineWalk(ticker, broker, kafka, "message.format", "raw").poll());
    broker = new ScriptedBroker(ticker);
    broker.numberNothing();
    for (String body : queue.split(" ", -1)) {
      broker.sendOdd(body, reading -> reading.redelivered(true).deliveryCount(3));
    }
    EngineWalk walk = new EngineWalk(ticker, broker, kafka, "message.format", "raw");

    List<SourceRecord> records = new ArrayList<>(walk.poll());
    ticker.advance(Duration.ofMinutes(1));
    records.addAll(walk.poll());

    assertThat(String.join(" ", EngineWalk.bodies(records))).isEqualTo(written);
  }

  /** No record is in flight when the broker crashes, and it has saved no acknowledgement. */
  @ParameterizedTest
  @CsvSource({"3, true", "30, false", "30, true"})
  void whatABrokerForgetsOfATrickleIsNotDuplicated(int seconds, boolean workerCrashes)
      throws Exception {
    History history = new History(0, false, false);
    for (int i = 0; i < seconds; i++) {
      history.send(TestEnvelopes.numbered(10 * i));
      history.transfer(history.walk.poll());
      history.walk.settleDue();
      history.ticker.advance(Duration.ofSeconds(1));
    }

    history.broker.loseSession();
    history.broker.queue.recover(true);
    history.broker.failOpen(BrokerException.outage("the broker is starting", null));
    history.transfer(history.walk.poll());
    if (workerCrashes) {
      history.broker.loseSession();
      history.start();
    }
    assertThat(history.broker.readyCount()).isEqualTo(seconds);
    history.drain();

    assertThat(history.kafka.records).isEqualTo(history.sent);
  }

  /** Else a copy that comes later would be lost to a pause and a restart of the worker. */
  @Test
  void anOffsetNamesNothingASecondAfterATrickle() throws Exception {
    History history = new History(0, false, false);
    for (int i = 0; i < 15; i++) {
      history.send(TestEnvelopes.numbered(10 * i));
      history.transfer(history.walk.poll());
      history.walk.settleDue();
      history.transfer(history.walk.poll());
    }
    assertThat(history.kafka.named()).as("after too many corrections").isNotEmpty();

    history.ticker.advance(Duration.ofSeconds(1));
    history.transfer(history.walk.poll());

    assertThat(history.kafka.named()).isEmpty();
  }

  /** What the broker pushes during a pause comes again flagged, and may equal what Kafka has. */
  @Test
  void aPauseStopsTheBrokerAtOnceWhereContentCounts() throws Exception {
    History history = new History(0, false, false);
    history.send(TestEnvelopes.numbered(0));
    history.transfer(history.walk.poll());
    history.walk.handoff.transactionEnded();
    history.walk.settleDue();
    int suspends = history.broker.suspends;

    history.walk.pass(RecordHandoff.SHORT_LEASE, RecordHandoff.SHORT_LEASE);

    assertThat(history.broker.suspends).isEqualTo(suspends + 1);
  }

  private static final class History {
    private final int seed;
    private final boolean numbered;
    private final Random random;
    private final TestTicker ticker = new TestTicker();
    private final ScriptedBroker broker = new ScriptedBroker(ticker).withSettlementBatch(4);
    private final TransactionsOfConnect kafka = new TransactionsOfConnect();
    private final List<String> sent = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private EngineWalk walk;

    History(int seed, boolean numbered, boolean handlesOutliveSessions) {
      this.seed = seed;
      this.numbered = numbered;
      this.random = new Random(seed);
      if (!numbered) {
        broker.numberNothing();
      }
      if (handlesOutliveSessions) {
        broker.withLock(Duration.ofSeconds(30)).keepEpoch();
      }
      start();
    }

    private void start() {
      // Each start is on another worker, which knows nothing but the offsets.
      walk =
          new EngineWalk(
              ticker,
              broker,
              kafka,
              "name",
              "on-" + WORKERS.incrementAndGet(),
              "transforms",
              "filter");
    }

    void check() throws Exception {
      for (int step = 0; step < STEPS; step++) {
        live(random.nextInt(12));
      }
      drain();
      Map<String, Long> expected = counts(sent.stream().filter(body -> !isFiltered(body)).toList());
      Map<String, Long> found = counts(kafka.records);
      if (!numbered && counts(sent).size() < sent.size()) {
        // A queue that has repeated a message may repeat any: a duplicate is better than a loss.
        found.replaceAll((body, count) -> Math.min(count, expected.getOrDefault(body, 1L)));
      }
      assertThat(found).as("records of each message, %s", this).isEqualTo(expected);
    }

    void drain() throws Exception {
      answerAll();
      walk.answersAtOnce = true;
      for (int i = 0; i < DRAINING && broker.readyCount() + broker.unackedCount() > 0; i++) {
        transfer(walk.poll());
        walk.pass(Duration.ofSeconds(20), Duration.ofSeconds(1));
      }
      assertThat(broker.readyCount() + broker.unackedCount()).as("left, %s", this).isZero();
    }

    private static Map<String, Long> counts(List<String> bodies) {
      return bodies.stream()
          .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    private void live(int what) throws Exception {
      story.add(Integer.toString(what));
      if (random.nextBoolean()) {
        answerAll();
      }
      switch (what) {
        case 0, 1, 2 -> {
          for (int more = random.nextInt(6); more >= 0; more--) {
            send(TestEnvelopes.numbered(sent.size()));
          }
        }
        case 3, 4, 5 -> transfer(walk.poll());
        case 6 -> walk.settleDue();
        case 7 -> {
          broker.loseSession();
          answerAll();
          walk.pass(Duration.ofSeconds(12), Duration.ofMillis(500));
        }
        case 8 -> {
          broker.failCall(BrokerException.outage("lost", null));
          walk.settleDue();
          answerAll();
          walk.pass(Duration.ofSeconds(12), Duration.ofMillis(500));
        }
        case 9 -> crash(walk.poll());
        case 10 -> {
          answerAll();
          walk.answersAtOnce = true;
          walk.engine.shutDown();
          start();
        }
        default -> sendAgain();
      }
    }

    /** All or none, since a reconnect waits for what is under way. */
    private void answerAll() {
      walk.answer(walk.settlers.size());
    }

    private void send(String body) {
      broker.send(body);
      sent.add(body);
    }

    /** Only where the last offset that was stored does not name it any more. */
    private void sendAgain() {
      if (sent.isEmpty() || (!numbered && seed % 4 >= 2)) {
        return;
      }
      String body = sent.get(random.nextInt(sent.size()));
      Delivery alike = Deliveries.of("q", body.getBytes(ISO_8859_1), 0, 0).build();
      boolean isForgotten =
          kafka.records.contains(body) && !kafka.named().contains(MessageIdentity.of(alike));
      if (numbered || isForgotten) {
        send(body);
      }
    }

    /** A worker sends a batch, commits it, and reports what it sent and what was filtered. */
    private void transfer(List<SourceRecord> records) throws InterruptedException {
      if (records.isEmpty()) {
        kafka.abort(walk.corrections());
      }
      kafka.commit(unfiltered(records));
      for (SourceRecord record : records) {
        if (isFiltered(body(record))) {
          walk.drop(List.of(record));
        } else {
          walk.acknowledge(List.of(record));
        }
      }
      walk.walk();
    }

    private void crash(List<SourceRecord> records) throws InterruptedException {
      switch (random.nextInt(4)) {
        case 0 -> {
          // Before the commit.
        }
        case 1 -> kafka.commit(unfiltered(records));
        // A stop finds a worker that waits to send the rest again.
        case 2 -> kafka.commit(unfiltered(records.subList(0, records.size() / 2)));
        default -> transfer(records);
      }
      broker.loseSession();
      start();
    }

    private static List<SourceRecord> unfiltered(List<SourceRecord> records) {
      return records.stream().filter(record -> !isFiltered(body(record))).toList();
    }

    private static String body(SourceRecord record) {
      return EngineWalk.bodies(List.of(record)).getFirst();
    }

    private static boolean isFiltered(String body) {
      return body.contains("7}");
    }

    @Override
    public String toString() {
      return "seed " + seed + ": " + String.join(" ", story);
    }
  }
}
