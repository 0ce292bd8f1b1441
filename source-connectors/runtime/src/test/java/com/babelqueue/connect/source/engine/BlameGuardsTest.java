package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.engine.EngineWalk.bodies;
import static com.babelqueue.connect.source.engine.RefusalSimulation.records;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import com.babelqueue.connect.source.watch.WatchedMessage.Drop;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** A stopped queue dead-letters no good message on evidence that does not prove it bad. */
class BlameGuardsTest {
  private static final String FIRST = TestEnvelopes.identified("first", 1);
  private static final String SECOND = TestEnvelopes.identified("second", 2);
  private static final String THIRD = TestEnvelopes.identified("third", 3);

  private final EngineWalk walk = EngineWalk.over();

  /** Another queue's record may have been the reason for which Kafka refused the batch. */
  @Test
  void aHeadThatWasRefusedInASharedBatchIsRetriedAlone() throws Exception {
    List<SourceRecord> records = sendAndPoll(FIRST, SECOND);
    walk.refuse(records.subList(0, 1));
    walk.acknowledge(records.subList(1, 2));
    List<SourceRecord> retry = expectOrdinary(FIRST);

    ((BridgeSourceRecord) retry.getFirst()).message().drop = Drop.BATCH_REFUSED;
    walk.drop(retry);

    assertDeliveredInOrder(FIRST, SECOND);
  }

  /** The earlier record was sent before the outage began, although Connect reports it later. */
  @Test
  void anEarlierRecordDoesNotProveThatTheTopicWorks() throws Exception {
    List<SourceRecord> records = sendAndPoll(FIRST, SECOND);
    walk.refuse(records.subList(1, 2));
    walk.acknowledge(records.subList(0, 1));

    walk.refuse(expectOrdinary(SECOND));

    passBackoff();
    walk.acknowledge(expectOrdinary(SECOND));
    walk.settleDue();
    assertThat(walk.broker.settled).containsExactly(FIRST, SECOND);
  }

  /** The third record got through in a short break of the outage. */
  @Test
  void aProbeThatIsDueIsSentAlthoughKafkaTookALaterRecordBefore() throws Exception {
    List<SourceRecord> records = sendAndPoll(FIRST, SECOND, THIRD);
    walk.refuse(records.subList(0, 2));
    walk.acknowledge(records.subList(2, 3));

    walk.refuse(expectOrdinary(FIRST));
    walk.refuse(expectOrdinary(THIRD));

    passBackoff();
    assertDeliveredInOrder(FIRST, SECOND, THIRD);
  }

  @Test
  void aHeadThatUsedUpMaxDeliveriesLeavesAnotherTopicsMessageItsRetries() throws Exception {
    RefusalSimulation task = new RefusalSimulation("max.deliveries", "3");
    task.router = message -> "topic-" + message.number;
    task.converterRefuses = records(number -> true);
    task.send("a", 2);
    task.runUntil(() -> !task.letters.isEmpty(), ofMinutes(1));

    task.run(ofMillis(500));
    task.converterRefuses = records(number -> false);
    task.runUntil(task.broker.messages::isEmpty, ofMinutes(1));

    assertThat(task.letters).containsExactly(task.sent.get(0));
    assertThat(task.records).containsExactly(task.sent.get(1));
  }

  private List<SourceRecord> sendAndPoll(String... bodies) throws InterruptedException {
    List.of(bodies).forEach(walk.broker::send);
    return expectOrdinary(bodies);
  }

  private List<SourceRecord> expectOrdinary(String... bodies) throws InterruptedException {
    List<SourceRecord> records = walk.poll();
    assertThat(records).extracting(SourceRecord::topic).noneMatch(topic -> topic.endsWith(".dlq"));
    assertThat(bodies(records)).containsExactly(bodies);
    return records;
  }

  private void passBackoff() throws InterruptedException {
    expectOrdinary();
    walk.ticker.advance(HeldMessages.FIRST_DELAY);
  }

  /** Kafka takes the head, which goes first, and then the rest together. */
  private void assertDeliveredInOrder(String head, String... rest) throws InterruptedException {
    walk.acknowledge(expectOrdinary(head));
    walk.acknowledge(expectOrdinary(rest));
    walk.settleDue();
    assertThat(walk.broker.settled)
        .containsExactlyElementsOf(Stream.concat(Stream.of(head), Stream.of(rest)).toList());
  }
}
