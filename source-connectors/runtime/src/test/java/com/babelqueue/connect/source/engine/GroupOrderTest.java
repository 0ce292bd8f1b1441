package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestEnvelopes.identified;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.ScriptedStore;
import com.babelqueue.connect.source.TestTicker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A held message holds up its own FIFO group, and no other (SOURCE-6, SOURCE-9, SOURCE-14). */
class GroupOrderTest {
  private static final String LARGE = " ".repeat(3_000);

  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker).withLock(Duration.ofSeconds(30));

  /** The bodies in Kafka; a dead letter, in however many parts, is "dead". */
  private final List<String> topic = new ArrayList<>();

  private Predicate<String> dropped = body -> false;
  private int deliveryLimit = 5;
  private EngineWalk walk;

  @Test
  void followersOfAnOversizedMessageComeAfterItOnceTheLimitIsRaised() throws Exception {
    send("a1", "a2" + LARGE, "a3", "b1", "a4", "b2");
    start("max.record.bytes", "2000");
    run(60);
    assertThat(topic).containsExactly("a1", "b1", "b2");
    assertThat(walk.metrics.getHighestDeliveryCount()).isEqualTo(1);

    walk.engine.shutDown();
    start();
    run(1);

    assertThat(topic).containsExactly("a1", "b1", "b2", "a2", "a3", "a4");
  }

  @Test
  @Tag("slow")
  void followersGoOnWhenTheHeldMessageHasBecomeADeadLetterUpToTheNextHeldOne() throws Exception {
    send("a1" + LARGE, "a2", "a3" + LARGE, "a4");
    start("max.record.bytes", "2000");

    run(610);

    assertThat(topic).containsExactly("dead", "a2");
  }

  @Test
  void aDroppedRecordIsTriedAgainBeforeItsFollowersAndCostsThemNoDelivery() throws Exception {
    send("a1", "a2", "a3", "b1", "b2");
    dropped = "a2"::equals;
    start("dropped.records", "release");
    run(3);
    assertThat(topic).containsExactly("a1", "b1", "b2");

    dropped = body -> false;
    run(10);

    assertThat(topic).containsExactly("a1", "b1", "b2", "a2", "a3");
    assertThat(broker.released).isEmpty();
    assertThat(broker.unackedCount()).isZero();
  }

  @Test
  void attemptsWithoutARequeueCountTowardsTheDeliveryLimit() throws Exception {
    send("a1", "a2");
    dropped = "a1"::equals;
    start("dropped.records", "release");

    run(30);

    assertThat(topic).containsExactly("dead", "a2");
  }

  @Test
  void attemptsWithoutARequeueCountTowardsMaxDeliveries() throws Exception {
    deliveryLimit = 0;
    send("a1", "a2");
    dropped = "a1"::equals;
    start("dropped.records", "release", "max.deliveries", "2");

    run(10);

    assertThat(topic).containsExactly("dead", "a2");
  }

  @Test
  void aBodyThatCannotBeReceivedHoldsUpItsGroupUntilItIsRejected() throws Exception {
    send("a1", reading -> reading.tooLarge(1 << 30));
    send("a2", "b1");
    start();
    run(480);
    assertThat(topic).containsExactly("b1");

    run(360);

    assertThat(topic).containsExactly("b1", "a2");
    assertThat(broker.rejected).containsExactly("a1");
    assertThat(broker.released).isEmpty();
  }

  @Test
  void aMessageOverWhichTheHeapRanOutIsRequeuedWithItsFollowers() throws Exception {
    int[] reads = {0};
    send(
        "a1",
        reading -> {
          if (reads[0]++ == 0) {
            throw new OutOfMemoryError();
          }
        });
    send("a2");
    start();

    run(5);

    assertThat(topic).containsExactly("a1", "a2");
  }

  @Test
  @Tag("slow")
  void followersThatTakeTheLimitsAreRequeuedOnce() throws Exception {
    send("a1" + LARGE, "a2", "a3", "a4", "a5", "b1", "b2");
    start("max.record.bytes", "2000", "max.in.flight.messages", "4");
    run(60);
    assertThat(topic).containsExactly("b1", "b2");

    run(560);

    assertThat(topic).containsExactly("b1", "b2", "dead", "a2", "a3", "a4", "a5");
    assertThat(broker.released).containsExactly("a4", "a3", "a2");
  }

  @Test
  void followersNearTheirDeliveryLimitAreNotRequeued() throws Exception {
    deliveryLimit = 2;
    send("a1" + LARGE, "a2", "a3", "b1");
    start("max.record.bytes", "2000", "max.in.flight.messages", "4");

    run(60);

    assertThat(topic).containsExactly("b1");
    assertThat(broker.released).isEmpty();
  }

  @Test
  void heldMessagesThatTakeTheLimitsAreRequeuedWithTheirFollowers() throws Exception {
    deliveryLimit = 0;
    send("a1", "b1", "c1", "a2", "b2");
    dropped = body -> body.endsWith("1");
    start("dropped.records", "release", "max.in.flight.messages", "5");
    run(20);
    assertThat(topic).isEmpty();
    assertThat(broker.released).contains("a1", "b1", "c1");

    dropped = body -> false;
    run(60);

    assertThat(topic).hasSize(5).containsSubsequence("a1", "a2").containsSubsequence("b1", "b2");
  }

  @Test
  @Tag("slow")
  void aGroupWhoseLocksExpiredIsWrittenOnceAndInOrder() throws Exception {
    deliveryLimit = 0;
    broker.keepEpoch();
    send("a1" + LARGE, "a2", "a3");
    start("max.record.bytes", "2000");
    run(1);

    ticker.advance(Duration.ofSeconds(31));
    run(1);
    assertThat(walk.metrics.getInFlightMessages()).isEqualTo(3);
    run(610);

    assertThat(topic).containsExactly("dead", "a2", "a3");
  }

  @Test
  void aLostConnectionLeavesNoGroupBlocked() throws Exception {
    send("a1", "a2");
    dropped = "a1"::equals;
    start("dropped.records", "release");
    run(1);

    dropped = body -> false;
    broker.loseSession();
    run(5);

    assertThat(topic).containsExactly("a1", "a2");
  }

  @Test
  void followersStayBehindAMessageThatWaitsForAnotherOfItsId() throws Exception {
    broker.sendInGroup("b", identified("X", 1), reading -> {});
    broker.sendInGroup("a", identified("X", 2), reading -> {});
    broker.sendInGroup("a", identified("Y", 3), reading -> {});
    broker.sendInGroup("c", identified("Z", 4), reading -> {});
    dropped = identified("X", 1)::equals;
    walk = new EngineWalk(ticker, broker, new ScriptedStore());

    run(2);

    assertThat(topic).containsExactly(identified("Z", 4), identified("X", 2), identified("Y", 3));
  }

  @Test
  void whereTheBrokerGoesOnDeliveringAGroupTheHoldEndsBeforeFollowersTakeTheLimits()
      throws Exception {
    sendUnlocked("a1" + LARGE, "a2", "b1");
    start("max.record.bytes", "2000", "max.in.flight.messages", "6");
    run(5);
    assertThat(topic).containsExactly("b1");

    sendUnlocked("a3", "a4");
    run(2);

    assertThat(topic).containsExactly("b1", "dead", "a2", "a3", "a4");
    assertThat(broker.released).isEmpty();
  }

  @Test
  void suchAGroupOvertakesADroppedRecordRatherThanHoldingUpOthers() throws Exception {
    deliveryLimit = 0;
    sendUnlocked("a1", "a2", "a3", "a4", "b1");
    dropped = "a1"::equals;
    start("dropped.records", "release", "max.in.flight.messages", "4");

    run(10);

    assertThat(topic)
        .containsExactlyInAnyOrder("a2", "a3", "a4", "b1")
        .containsSubsequence("a2", "a3", "a4");
    assertThat(broker.released).containsOnly("a1");
  }

  @Test
  void aGroupNearItsDeliveryLimitIsNotRequeuedToFreeCapacity() throws Exception {
    deliveryLimit = 2;
    send("a1", reading -> reading.tooLarge(1 << 30));
    start("max.in.flight.messages", "1");
    run(5);

    assertThat(broker.released).isEmpty();
    assertThat(broker.unackedCount()).isOne();
  }

  @Test
  void followersOfAHeldMessageWhoseLockIsLostAreNotWritten() throws Exception {
    send("a1" + LARGE, "a2");
    start("max.record.bytes", "2000");
    run(1);
    ticker.advance(Duration.ofSeconds(31));
    walk.pass(Duration.ofSeconds(30), Duration.ofSeconds(10));

    assertThat(walk.metrics.getInFlightMessages()).isZero();
    assertThat(walk.handoff.size()).isZero();
    assertThat(broker.readyCount()).isEqualTo(2);
  }

  @Test
  void aSessionWhoseFollowersTakeTheLimitsIsReleasedWhole() throws Exception {
    send("a1" + LARGE, "a2", "a3", "a4", "b1");

    assertReleased("a1", "a2", "a3", "a4");
  }

  @Test
  void aSessionWhoseHeadNeedsARedeliveryIsReleasedWhole() throws Exception {
    send(
        "a1",
        reading -> {
          throw new OutOfMemoryError();
        });
    send("a2", "b1");

    assertReleased("a1", "a2");
  }

  /** Another task may have the session now, so this one neither writes nor settles its messages. */
  private void assertReleased(String... session) throws InterruptedException {
    broker.releasesGroups = true;
    start("max.record.bytes", "2000", "max.in.flight.messages", "5");
    run(5);

    assertThat(broker.leftToOthers).containsExactly(session);
    assertThat(topic).containsExactly("b1");
    assertThat(walk.metrics.getInFlightMessages()).isZero();
    assertThat(walk.metrics.getSettlementFailures()).isZero();
  }

  private void sendUnlocked(String... bodies) {
    for (String body : bodies) {
      broker.sendOdd(body, reading -> reading.orderedGroup(body.substring(0, 1)));
    }
  }

  /** The first letter names the group. */
  private void send(String... bodies) {
    for (String body : bodies) {
      send(body, reading -> {});
    }
  }

  private void send(String body, Consumer<DeliveryBuilder> oddity) {
    broker.sendInGroup(
        body.substring(0, 1),
        body,
        reading -> oddity.accept(reading.deliveryLimit(deliveryLimit).keptAtLimit(true)));
  }

  private void start(String... settings) {
    List<String> all = new ArrayList<>(List.of("message.format", "raw"));
    all.addAll(List.of(settings));
    walk = new EngineWalk(ticker, broker, all.toArray(String[]::new));
  }

  private void run(int seconds) throws InterruptedException {
    for (int i = 0; i < 2 * seconds; i++) {
      for (SourceRecord record : walk.poll()) {
        boolean dead = !record.topic().equals("orders");
        String body = dead ? "dead" : EngineWalk.bodies(List.of(record)).getFirst().strip();
        if (dropped.test(body)) {
          walk.drop(List.of(record));
          continue;
        }
        walk.acknowledge(List.of(record));
        if (!dead || topic.isEmpty() || !topic.getLast().equals(body)) {
          topic.add(body);
        }
      }
      ticker.advance(Duration.ofMillis(500));
    }
  }
}
