package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.retry.Reconnector;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.source.TestEnvelopes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** The task does not spend a message's deliveries (SOURCE-14, SOURCE-15). */
class DeliveryCountTest {
  private static final String GOOD = TestEnvelopes.numbered(1);
  private static final int LIMIT = 8;
  private static final Duration STEP = Duration.ofSeconds(10);

  @Test
  void aDroppedRecordBecomesADeadLetterBeforeItsMessageReachesTheLimit() throws Exception {
    EngineWalk walk = EngineWalk.over("dropped.records", "release");
    walk.broker.sendOdd(GOOD, reading -> reading.deliveryLimit(LIMIT));

    List<SourceRecord> letters = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      List<SourceRecord> records = walk.poll();
      letters.addAll(records.stream().filter(one -> one.topic().equals("orders.dlq")).toList());
      // The first dead letter is dropped too.
      if (letters.size() > 1) {
        walk.acknowledge(records);
      } else {
        walk.drop(records);
      }
      walk.pass(STEP, STEP.dividedBy(2));
    }

    assertThat(EngineWalk.bodies(letters)).containsExactly(GOOD, GOOD);
    assertThat(letters.get(1).headers().lastWithName(DeadLetterHeaders.REASON).value())
        .isEqualTo("delivery_limit");
    assertThat(walk.broker.settled).containsExactly(GOOD);
    assertThat(walk.metrics.getHighestDeliveryCount()).isEqualTo(6);
    assertThat(walk.metrics.getCausedRedeliveries()).isEqualTo(5);
  }

  @Test
  void whatCannotBeWrittenIsRequeuedOnlyWhereTheBrokerKeepsIt() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendOdd("dropped", reading -> reading.deliveryLimit(LIMIT).tooLarge(1 << 30));
    walk.broker.sendOdd(
        "kept", reading -> reading.deliveryLimit(LIMIT).keptAtLimit(true).tooLarge(1 << 30));

    for (int i = 0; i < 200; i++) {
      assertThat(walk.poll()).isEmpty();
      walk.pass(STEP, STEP.dividedBy(2));
    }

    assertThat(walk.broker.released).containsOnly("kept");
    assertThat(walk.broker.settled).isEmpty();
  }

  @Test
  void anOversizeMessageIsHeldOnceWhereDeliveriesAreLimited() throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly("max.record.bytes", "2048"));
    walk.broker.sendOdd("x".repeat(5_000), reading -> reading.deliveryLimit(LIMIT));
    assertThat(walk.poll()).isEmpty();

    walk.broker.loseSession();
    walk.poll();
    walk.ticker.advance(Duration.ofSeconds(1));

    assertThat(String.join("", EngineWalk.bodies(walk.poll()))).isEqualTo("x".repeat(5_000));
  }

  /** As RabbitMQ's consumer timeout does, each half hour. */
  @Test
  void nothingIsReceivedAgainWhileKafkaStaysSilent() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.send(GOOD);
    List<SourceRecord> first = walk.poll();

    for (int i = 0; i < 5; i++) {
      walk.pass(Duration.ofMinutes(30), Duration.ofMinutes(1));
      walk.broker.loseSession();
      walk.poll();
      walk.ticker.advance(STEP);
      assertThat(walk.poll()).isEmpty();
    }
    assertThat(walk.metrics.getHighestDeliveryCount()).isOne();

    walk.acknowledge(first);
    walk.poll();
    walk.ticker.advance(STEP);
    assertThat(EngineWalk.bodies(walk.poll())).containsExactly(GOOD);
  }

  @Test
  void aReconnectAfterAnOverflowWaitsForKafkaHoweverLongItTakes() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(3);
    List<SourceRecord> kept = walk.poll();

    walk.broker.overflowed = true;
    walk.broker.send(GOOD);
    walk.pass(Duration.ofMinutes(10), STEP);
    assertThat(walk.poll()).isEmpty();
    assertThat(walk.broker.opens).isOne();
    walk.acknowledge(kept);

    assertThat(EngineWalk.bodies(walk.poll())).containsExactly(GOOD);
    assertThat(walk.broker.opens).isEqualTo(2);
    assertThat(walk.broker.settled).hasSize(3);
    assertThat(walk.metrics.getHighestDeliveryCount()).isOne();
  }

  /** The same messages come with each connection, and their acknowledgements are swallowed. */
  @Test
  void aConnectionThatKeepsDyingNarrowsToOneMessageAndWidensAgain() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(30);
    walk.broker.swallowsAcknowledgements = true;
    for (int i = 0; i < 4; i++) {
      List<SourceRecord> records = walk.poll();
      assertThat(records).hasSize(30);
      walk.acknowledge(records);
      walk.walk();
      reconnect(walk);
    }
    walk.broker.swallowsAcknowledgements = false;

    assertThat(walk.broker.isolated).isTrue();
    for (int i = 0; i < 10; i++) {
      List<SourceRecord> records = walk.poll();
      assertThat(records).hasSize(1);
      walk.acknowledge(records);
    }
    walk.ticker.advance(Reconnector.LASTING);
    assertThat(walk.poll()).hasSize(20);
    assertThat(walk.broker.isolated).isFalse();

    reconnect(walk);
    assertThat(walk.poll()).as("the culprit was still ahead").hasSize(1);
  }

  @Test
  void newMessagesOfOtherQueuesDoNotHideAConnectionThatKeepsDying() throws Exception {
    EngineWalk walk = EngineWalk.over();
    for (int i = 0; i < 5; i++) {
      assertThat(walk.broker.isolated).isFalse();
      walk.broker.send(GOOD);
      walk.acknowledge(walk.poll());
      walk.walk();
      reconnect(walk);
    }
    assertThat(walk.broker.isolated).isTrue();
  }

  private static void reconnect(EngineWalk walk) throws InterruptedException {
    walk.broker.loseSession();
    walk.poll();
    walk.ticker.advance(Duration.ofSeconds(1));
  }
}
