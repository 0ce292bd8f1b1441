package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestEnvelopes.identified;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.ScriptedStore;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which outcome a delivery counts as. {@link EngineWalk#walk} checks that none is left out. */
class QueueTotalsTest {
  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker);

  @Test
  void countsEachQueuesOutcomesOnceKafkaOrTheBrokerConfirms() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker, "message.format", "babelqueue");
    broker.sendMany(3);
    broker.send("no envelope");
    List<SourceRecord> first = walk.poll();
    broker.nameEnd = "2";
    broker.send(TestEnvelopes.numbered(9));
    List<SourceRecord> second = walk.poll();
    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 4L));

    walk.drop(first.subList(0, 1));
    walk.acknowledge(first.subList(1, 4));
    walk.acknowledge(second);
    walk.settleDue();

    assertThat(counts(walk, "q"))
        .isEqualTo(Map.of("received", 4L, "written", 2L, "dead-lettered", 1L, "dropped", 1L));
    assertThat(counts(walk, "q2")).isEqualTo(Map.of("received", 1L, "written", 1L));
  }

  @Test
  void aRejectedMessageIsDropped() throws Exception {
    EngineWalk walk =
        new EngineWalk(ticker, broker, "message.format", "babelqueue", "poison.policy", "reject");
    broker.send("no envelope");
    walk.poll();
    walk.settleDue();

    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 1L, "dropped", 1L));
  }

  @Test
  void aFilteredMessageThatTheBrokerKeepsIsReturned() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.send("kept");
    broker.refuse("kept");
    walk.drop(walk.poll());
    walk.settleDue();

    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 1L, "returned", 1L));
  }

  @Test
  void aDuplicateIsRepeated() throws Exception {
    EngineWalk walk =
        new EngineWalk(ticker, broker, new ScriptedStore(), "message.format", "babelqueue");
    broker.send(identified("A", 1));
    broker.send(identified("A", 2));
    walk.acknowledge(walk.poll());
    walk.settleDue();

    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 2L, "written", 1L, "repeated", 1L));
  }

  @Test
  void aLostDeliveryCountsAsWrittenIfKafkaStillGetsItsRecord() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.sendMany(2);
    List<SourceRecord> lost = walk.poll();
    reconnect(walk);
    List<SourceRecord> again = walk.poll();
    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 4L));

    walk.acknowledge(lost.subList(0, 1));
    walk.drop(lost.subList(1, 2));
    walk.acknowledge(again);
    walk.settleDue();

    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 4L, "written", 3L, "returned", 1L));
  }

  @Test
  void exactlyOnceCountsARedeliveryAsRepeated() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker, new TransactionsOfConnect());
    broker.sendMany(2);
    List<SourceRecord> lost = walk.poll();
    reconnect(walk);
    assertThat(walk.poll()).isEmpty();

    walk.acknowledge(lost);
    walk.settleDue();

    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 4L, "written", 2L, "repeated", 2L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void exactlyOnceCountsAFilteredMessageAsDroppedThoughItComesAgain(boolean filteredFirst)
      throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker, new TransactionsOfConnect());
    broker.sendMany(1);
    List<SourceRecord> lost = walk.poll();
    if (filteredFirst) {
      broker.loseSession();
      walk.drop(lost);
      walk.settleDue();
      ticker.advance(Duration.ofSeconds(1));
    } else {
      reconnect(walk);
    }
    assertThat(walk.poll()).isEmpty();
    if (!filteredFirst) {
      walk.drop(lost);
    }
    walk.settleDue();

    assertThat(counts(walk, "q")).isEqualTo(Map.of("received", 2L, "dropped", 1L, "repeated", 1L));
  }

  @Test
  void aThousandQueuesShareABoundedNumberOfRows() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    for (int i = 0; i < 1_000; i++) {
      broker.nameEnd = "-" + i;
      broker.sendMany(1);
      walk.acknowledge(walk.poll());
      walk.settleDue();
    }

    assertThat(walk.metrics.getQueueReceived())
        .hasSize(101)
        .containsEntry("q-0", 1L)
        .containsEntry("(others)", 900L)
        .isEqualTo(walk.metrics.getQueueWritten());
  }

  private void reconnect(EngineWalk walk) throws InterruptedException {
    broker.loseSession();
    walk.poll();
    ticker.advance(Duration.ofSeconds(1));
  }

  /** A queue's counts that are not zero. */
  private static Map<String, Long> counts(EngineWalk walk, String queue) {
    SourceMetrics metrics = walk.metrics;
    Map<String, Long> counts =
        new TreeMap<>(
            Map.of(
                "received", metrics.getQueueReceived().get(queue),
                "written", metrics.getQueueWritten().get(queue),
                "dead-lettered", metrics.getQueueDeadLettered().get(queue),
                "dropped", metrics.getQueueDropped().get(queue),
                "repeated", metrics.getQueueRepeated().get(queue),
                "returned", metrics.getQueueReturned().get(queue)));
    counts.values().removeIf(count -> count == 0);
    return counts;
  }
}
