package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestEnvelopes.identified;
import static com.babelqueue.connect.source.engine.EngineWalk.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.ScriptedStore;
import com.babelqueue.connect.source.TestTicker;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** What bypasses deduplication, and what a waiting duplicate does to the messages behind it. */
class DeduplicationGuardsTest {
  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker);
  private final ScriptedStore store = new ScriptedStore();
  private final EngineWalk walk = new EngineWalk(ticker, broker, store);

  @Test
  void onlyTheReplayHeaderWithAValueBypassesTheStore() throws Exception {
    store.remembered.add("A");
    broker.send(identified("A", 1), new NativeHeader("other", "1"));
    broker.send(identified("A", 2), new NativeHeader("bq-replay-bypass", null));

    assertThat(walk.poll()).isEmpty();
    walk.settleDue();

    assertThat(broker.settled).containsExactly(identified("A", 1), identified("A", 2));
  }

  @Test
  void aGroupGoesOnOnceItsWaitingMessageIsADuplicate() throws Exception {
    List<SourceRecord> first = pollWithAWaitingGroup();

    walk.acknowledge(first);

    assertThat(bodies(walk.poll())).containsExactly(identified("B", 3));
  }

  @Test
  void aGroupKeepsItsOrderIfItsWaitingMessageHasToBeWritten() throws Exception {
    List<SourceRecord> first = pollWithAWaitingGroup();

    walk.drop(first);

    assertThat(bodies(walk.poll())).containsExactly(identified("A", 2), identified("B", 3));
  }

  @Test
  void aGroupKeepsItsMessagesWhileItsReplayWaitsASecondTime() throws Exception {
    List<NativeHeader> replay = List.of(new NativeHeader("bq-replay-bypass", "1"));
    broker.send(identified("A", 1));
    broker.sendOdd(identified("A", 2), reading -> reading.headers(replay));
    broker.sendOdd(identified("A", 3), reading -> reading.headers(replay).orderedGroup("g"));
    broker.sendOdd(identified("B", 4), reading -> reading.orderedGroup("g"));

    walk.acknowledge(walk.poll());
    walk.acknowledge(walk.poll());

    assertThat(bodies(walk.poll())).containsExactly(identified("A", 3), identified("B", 4));
  }

  @Test
  void aGroupThatWaitedOnALostConnectionIsWrittenOnce() throws Exception {
    List<SourceRecord> first = pollWithAWaitingGroup();
    broker.loseSession();
    walk.poll();
    ticker.advance(Duration.ofSeconds(1));
    assertThat(walk.poll()).isEmpty();

    walk.acknowledge(first);

    assertThat(bodies(walk.poll())).containsExactly(identified("B", 3));
  }

  @Test
  void storesIdsOnceTheStoreIsBackAlthoughNoMessageFollows() throws Exception {
    broker.send(identified("A", 1));
    List<SourceRecord> records = walk.poll();
    store.failure = BrokerException.outage("down", null);
    walk.acknowledge(records);
    walk.settleDue();
    assertThat(store.remembered).isEmpty();

    store.failure = null;
    walk.pass(Duration.ofSeconds(10), Duration.ofSeconds(1));

    assertThat(store.remembered).containsExactly("A");
  }

  /** Polls a message, behind which its duplicate holds up a new message of the same group. */
  private List<SourceRecord> pollWithAWaitingGroup() throws InterruptedException {
    broker.send(identified("A", 1));
    broker.sendOdd(identified("A", 2), reading -> reading.orderedGroup("g"));
    broker.sendOdd(identified("B", 3), reading -> reading.orderedGroup("g"));
    List<SourceRecord> first = walk.poll();
    assertThat(bodies(first)).containsExactly(identified("A", 1));
    return first;
  }
}
