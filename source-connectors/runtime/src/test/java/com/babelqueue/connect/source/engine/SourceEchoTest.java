package com.babelqueue.connect.source.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.Fingerprint;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A source acknowledges what its bridge's sink wrote, and other messages notice nothing. */
class SourceEchoTest {
  private static final String ECHO = TestEnvelopes.numbered(0);
  private static final String FIRST = TestEnvelopes.numbered(1);
  private static final String SECOND = TestEnvelopes.numbered(2);

  private static final NativeHeader MARK =
      new NativeHeader(
          BridgeMark.HEADER,
          BridgeMark.after(
                  List.of(),
                  "move",
                  Fingerprint.ofMessage(List.of("q"), false, ECHO.getBytes(UTF_8), null, null))
              .text());

  @ParameterizedTest
  @CsvSource({"dropped.records, reject", "dropped.records, release", "headers.exclude, *"})
  void acknowledgesAnEchoWithoutARecord(String key, String value) throws Exception {
    EngineWalk walk = EngineWalk.over("bridge.name", "move", key, value);
    walk.broker.send(ECHO, MARK);
    walk.broker.send(FIRST, MARK);

    List<SourceRecord> records = walk.poll();
    walk.settleDue();

    assertThat(EngineWalk.bodies(records)).containsExactly(FIRST);
    assertThat(walk.broker.settled).containsExactly(ECHO);
    assertThat(walk.metrics.getEchoesSkipped()).isEqualTo(1);
    assertThat(walk.metrics.getQueueEchoes()).containsEntry("q", 1L);
    assertThat(walk.metrics.getQueueDropped()).containsEntry("q", 0L);
  }

  @Test
  void theTotalsCountAnEchoAsNothingElse() throws Exception {
    EngineWalk walk = EngineWalk.over("bridge.name", "move");
    walk.broker.send(ECHO, MARK);
    walk.poll();

    try (LogCapture log = LogCapture.of("Totals of task")) {
      walk.engine.logTotals();

      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("0 dropped, 0 repeated, 1 echoes, 0 returned");
    }
  }

  @Test
  void skipsNothingWithoutTheSetting() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.send(ECHO, MARK);

    List<SourceRecord> records = walk.poll();

    assertThat(records.getFirst().headers().lastWithName(BridgeMark.HEADER).value())
        .isEqualTo(MARK.value());
  }

  @Test
  void anEchoKeepsTheOrderOfItsGroup() throws Exception {
    EngineWalk walk = EngineWalk.over("bridge.name", "move", "dropped.records", "release");
    walk.broker.sendInGroup("g", FIRST, reading -> {});
    walk.broker.sendInGroup("g", ECHO, reading -> reading.headers(List.of(MARK)));
    walk.broker.sendInGroup("g", SECOND, reading -> {});

    for (String body : List.of(FIRST, SECOND)) {
      List<SourceRecord> records = walk.poll();
      assertThat(EngineWalk.bodies(records)).containsExactly(body);
      walk.acknowledge(records);
      walk.settleDue();
    }

    assertThat(walk.broker.settled).containsExactlyInAnyOrder(FIRST, ECHO, SECOND);
  }

  @Test
  void anEchoAmongRedeliveriesCausesNoDuplicate() throws Exception {
    TestTicker ticker = new TestTicker();
    TransactionsOfConnect kafka = new TransactionsOfConnect();
    ScriptedBroker broker = new ScriptedBroker(ticker).withSettlementThreads(1);
    broker.numberNothing();
    broker.send(ECHO, MARK);
    broker.send(FIRST);
    broker.send(SECOND);
    String[] settings = {"bridge.name", "move", "identical.messages", "may-lose"};
    // The worker crashes after the commit, before any acknowledgement has reached the broker.
    kafka.commit(new EngineWalk(ticker, broker, kafka, settings).poll());
    broker.close();

    EngineWalk next = new EngineWalk(ticker, broker.withSettlementThreads(0), kafka, settings);
    assertThat(next.poll()).isEmpty();
    next.settleDue();

    assertThat(kafka.records).containsExactly(FIRST, SECOND);
    assertThat(broker.settled).containsExactly(ECHO, FIRST, SECOND);
  }
}
