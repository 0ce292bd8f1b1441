package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the task's thread takes while the engine's adds to it. */
class RecordHandoffTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final RecordHandoff queue =
      new RecordHandoff(
          DeliveryTracking.of(
              new TestSourceConfig(TestSourceConfig.settings()), null, null, Clock.systemUTC()),
          System::nanoTime);

  /** So that a transaction holds more than what came first. */
  @Test
  @Timeout(60)
  void aBatchIsGatheredUntilItIsFull() throws Exception {
    List<String> bodies = List.of("a", "b", "c");
    Thread engine = new Thread(() -> bodies.forEach(body -> queue.add(List.of(message(body)))));
    engine.start();

    queue.gather(3, LONG, LONG);

    assertThat(EngineWalk.bodies(queue.take(3, Duration.ZERO))).isEqualTo(bodies);
  }

  @Test
  @Timeout(60)
  void aFailureIsNotWaitedFor() throws Exception {
    queue.fail(new IllegalStateException());

    queue.gather(1, LONG, LONG);

    assertThat(queue.hasFailed()).isTrue();
  }

  /** A FIFO group gives nothing more until its messages are settled. */
  @Test
  @Timeout(60)
  void aBatchThatDoesNotGrowIsNotWaitedFor() throws Exception {
    queue.gather(3, LONG, Duration.ofMillis(1));

    assertThat(queue.size()).isZero();
  }

  /** Each moment before its commit is one in which a crash could lose it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(10)
  void aCopyOfWhatAnOffsetNamesDoesNotLinger(boolean ofAnEarlierStart) throws Exception {
    TestTicker ticker = new TestTicker();
    ScriptedBroker broker = new ScriptedBroker(ticker);
    TransactionsOfConnect kafka = new TransactionsOfConnect();
    broker.numberNothing();
    broker.send("a");
    EngineWalk walk = new EngineWalk(ticker, broker, kafka, "message.format", "raw");
    List<SourceRecord> first = walk.poll();
    assertThat(((BridgeSourceRecord) first.getFirst()).message().equalsNamedMessage()).isFalse();
    kafka.commit(first);
    walk.acknowledge(first);
    walk.settleDue();
    if (ofAnEarlierStart) {
      broker.loseSession();
      walk = new EngineWalk(ticker, broker, kafka, "message.format", "raw");
    }
    broker.send("a");
    walk.handoff.pollBegins();
    walk.walk();

    walk.handoff.linger(3, LONG, LONG);

    assertThat(EngineWalk.bodies(walk.handoff.take(3, Duration.ZERO))).containsExactly("a");
  }

  static InFlightMessage message(String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    InFlightMessage message = new InFlightMessage(Deliveries.of("q", bytes, 0, 0).build(), 0, 0);
    message.mapped(List.of(new SourceRecord(null, null, "orders", null, bytes)), "");
    return message;
  }
}
