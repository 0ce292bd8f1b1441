package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.offsets.QueueMessage.withId;
import static com.babelqueue.connect.source.offsets.QueueMessage.withTimestamp;
import static com.babelqueue.connect.source.offsets.QueueMessage.withoutId;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Which deliveries a task skips by their content after it has lost or replaced its connection. It
 * knows which messages it never acknowledged: the broker <i>owes</i> it those.
 */
class SkipAfterReconnectTest extends SkipRulesFixture {
  private static final QueueMessage TICK = withoutId("tick");

  @Test
  void skipsAsManyEqualMessagesAsTheBrokerOwes() {
    poll(TICK);
    poll(TICK);
    poll(TICK);
    loseConnection();

    assertSkips(TICK.flagged(), TICK.flagged(), TICK.flagged());
    assertWrites(TICK.flagged());
  }

  @Test
  void acknowledgesAnOwedMessageOnlyOnceItsRecordIsInKafka() {
    Received first = poll(TICK);
    loseConnection();

    Received again = receive(TICK.flagged());

    assertThat(again.skipped).isTrue();
    assertThat(again.isSkippedOnAssumption()).isFalse();
    assertThat(again.acknowledged).isFalse();
    write(first);
    assertThat(again.acknowledged).isTrue();
  }

  @Test
  void aMessageThatIsCommittedAfterItsConnectionEndedIsStillOwed() {
    settle(TICK, TICK);
    Received late = poll(TICK);
    late.close();
    write(late);
    loseConnection();

    assertSkips(TICK.flagged());
  }

  @Test
  void anOffsetBetweenTwoConnectionsKeepsWhatTheBrokerOwes() {
    Received first = poll(withId("a"));
    poll(TICK).close();
    commit(first);
    loseConnection();

    assertSkips(TICK.flagged());
  }

  @Test
  void writesAnUnflaggedCopyOfAnOwedMessage() {
    poll(TICK);
    loseConnection();

    assertWrites(TICK);
  }

  @Test
  void writesAMessageWhoseRecordConnectNeverGot() {
    receive(TICK);
    loseConnection();

    assertWrites(TICK.flagged());
  }

  @Test
  void skipsAnOwedMessageButNotTheUnwrittenCopyBehindIt() {
    poll(TICK);
    receive(TICK);
    loseConnection();

    assertSkips(TICK.flagged());
    assertWrites(TICK.flagged());
  }

  /** The broker may have got the acknowledgements, so the flagged message may be a third one. */
  @Test
  void writesACopyOfEqualMessagesThatWereAcknowledged() {
    write(TICK, TICK);
    loseConnection();

    assertWrites(TICK.flagged());
  }

  @Test
  void amongEqualMessagesCountsOnlyThoseThatAreOwed() {
    write(TICK, TICK);
    poll(TICK);
    write(TICK);
    loseConnection();

    assertSkips(TICK.flagged());
    assertWrites(TICK.flagged());
  }

  /** On Redis lists a delivery outlives its connection, so the broker does not repeat it. */
  @Test
  void writesACopyOfAMessageThatIsStillInFlight() {
    poll(TICK);
    task.sessionOver(queue -> false);

    assertWrites(TICK.flagged());
  }

  @Test
  void messagesStayOwedBehindNewMessagesAndCopies() {
    write(withoutId("acknowledged"));
    poll(TICK);
    loseConnection();

    assertWrites(withoutId("acknowledged"), withId("unknown").flagged(), withId("new"));
    assertSkips(TICK.flagged());
  }

  @Test
  void messagesStayOwedOverConnectionsThatDeliverNothing() {
    poll(TICK);
    poll(TICK);
    loseConnection();
    loseConnection();

    assertSkips(TICK.flagged(), TICK.flagged());
  }

  /** The second connection may have prefetched a copy, which now comes flagged too. */
  @Test
  void nothingIsOwedOnceALaterConnectionHasEndedToo() {
    poll(TICK);
    poll(TICK);
    loseConnection();
    receive(withId("other"));
    loseConnection();

    assertWrites(TICK.flagged());
  }

  @Test
  void nothingIsOwedAfterThreeMinutesOfNewMessages() {
    poll(TICK);
    loseConnection();
    assertWrites(withId("unknown").flagged(), withId("new"));

    pass(Duration.ofMinutes(3));

    assertWrites(withId("newer"), TICK.flagged());
    assertThat(task.inDoubt()).isZero();
  }

  @Test
  void mayDuplicateSkipsOnlyOwedMessagesWithAnId() {
    configure("identical.messages", "may-duplicate");
    write(withId("acknowledged"));
    poll(withId("owed"));
    poll(TICK);
    loseConnection();

    assertWrites(withId("acknowledged").flagged());
    assertSkips(withId("owed").flagged());
    assertWrites(TICK.flagged());
  }

  /** A crash of Redis or Artemis loses the flag. */
  @Test
  void skipsAnUnflaggedMessageWithAnIdThatWasNotSettled() {
    write(withId("a"), withoutId("b"));
    loseConnection();

    assertSkips(withId("a"));
    assertWrites(withoutId("b"));
  }

  @Test
  void writesAnUnflaggedCopyOfASettledMessage() {
    List<Received> both = write(withId("settled"), withId("unsettled"));
    confirm(both.getFirst());
    loseConnection();

    assertSkips(withId("unsettled").flagged());
    assertWrites(withId("settled"));
  }

  @Test
  void skipsUnflaggedMessagesOnceASettledOneHasComeBack() {
    settle(withId("a"), withId("b"));
    loseConnection();

    assertSkips(withId("a").flagged(), withId("b"));
  }

  @Test
  void skipsUnflaggedMessagesOfAnyAgeAfterARollback() {
    settle(withId("a"), withId("b"));
    pass(Duration.ofHours(1));
    rollBack();

    assertSkips(withId("a"), withId("b"));
  }

  @Test
  void writesACopyOfASettledMessageAfterAnOrderlyReconnect() {
    settle(withId("a"));
    reconnect();

    assertWrites(withId("a").flagged());
  }

  @Test
  void writesACopyOfAMessageThatWasSettledLongBeforeTheConnectionFailed() {
    settle(withId("old"));
    pass(Duration.ofSeconds(11));
    settle(withId("recent"));
    pass(Duration.ofSeconds(10));
    loseConnection();

    assertSkips(withId("recent").flagged());
    assertWrites(withId("old").flagged());
  }

  /**
   * A half-open connection is noticed late, and the broker may have crashed when it went silent.
   */
  @Test
  void skipsTheLastSettledMessagesHoweverLateAFailureIsNoticed() {
    settle(withId("a"));
    receive(withId("in flight"));
    pass(Duration.ofMinutes(1));
    loseConnection();

    assertSkips(withId("a").flagged());
  }

  @Test
  void onABusyQueueDoubtsTheAcknowledgementsOfTheLastTenSeconds() {
    settle(withId("old"));
    pass(Duration.ofSeconds(8));
    settle(withId("recent"));
    pass(Duration.ofSeconds(8));
    settle(many(5_000, QueueMessage::withId));
    loseConnection();

    assertSkips(withId("recent").flagged());
    assertWrites(withId("old").flagged());
  }

  @Test
  void aSecondFailureOfTheConnectionKeepsTheDoubtOfTheFirst() {
    settle(withId("a"));
    task.connectionLost();
    pass(Duration.ofMinutes(1));
    loseConnection();

    assertSkips(withId("a").flagged());
  }

  @Test
  void writesAnUnwrittenCopyOfASettledMessageAfterASecondFailure() {
    settle(withId("a"));
    loseConnection();
    assertWrites(withId("a"));
    loseConnection();

    assertWrites(withId("a").flagged());
  }

  @Test
  void anOffsetOmitsASettledMessageWhoseCopyIsNext() {
    settle(withId("a"));
    loseConnection();
    Received other = poll(withId("b"));
    assertWrites(withId("a"));
    write(other);
    crash();

    assertSkips(withId("b").flagged());
    assertWrites(withId("a").flagged());
  }

  @Test
  void offsetsListWhatAnEarlierConnectionLeftUnsettled() {
    write(withId("a"));
    reconnect();
    write(withId("b"));
    assertThat(task.inDoubt()).isEqualTo(1);
    crash();

    assertSkips(withId("a").flagged());
  }

  @Test
  void offsetsListASkippedMessageWhoseConnectionHasEndedToo() {
    settle(withId("a"));
    loseConnection();
    Received other = poll(withId("b"));
    Received again = receive(withId("a").flagged());
    pass(Duration.ofMinutes(1));
    again.close();
    commit(other);
    reconnect();
    write(withId("c"));
    crash();

    assertSkips(withId("a").flagged());
  }

  @Test
  void offsetsStopListingAMessageOnceItsRedeliveryIsSettled() {
    write(withId("a"));
    reconnect();
    confirm(receive(withId("a").flagged()));
    write(withId("b"));
    crash();

    assertWrites(withId("a").flagged());
  }

  @Test
  void offsetsStopListingASettledMessageThatTheBrokerDidNotBringBack() {
    settle(withId("a"));
    loseConnection();
    pass(Duration.ofSeconds(10));
    write(withId("b"));
    crash();

    assertWrites(withId("a").flagged());
  }

  @Test
  void correctsTheOffsetOnceAfterALostConnectionInCaseTheWorkerCrashesToo() {
    settle(withId("a"));
    assertThat(correctOffset()).isTrue();
    loseConnection();

    assertThat(correctOffset()).isTrue();
    assertThat(correctOffset()).as("again").isFalse();
    crash();
    assertSkips(withId("a").flagged());
  }

  @Test
  void aStopIsNotCleanWhileAnEarlierConnectionsMessageIsMissing() {
    write(withId("a"));
    reconnect();
    restart();

    assertSkips(withId("a").flagged());
  }

  @Test
  void aStopIsNotCleanSoonAfterALostConnection() {
    settle(withId("a"));
    loseConnection();
    restart();

    assertSkips(withId("a").flagged());
  }

  @Test
  void aStopIsCleanAlthoughItRequeuesMessagesWithoutRecords() {
    settle(withId("a"));
    receive(withId("a"));
    restart();

    assertWrites(withId("a").flagged());
  }

  /** An offset lists 2,000 messages beyond those in flight. */
  @Test
  void forgetsTheOldestConnectionsMessagesOnlyBeyondTheLimit() {
    configure("max.in.flight.messages", "10");
    write(withId("earlier task"));
    crash();
    write(withId("oldest"));
    reconnect();
    write(many(2_009, QueueMessage::withId));
    reconnect();
    assertThat(forgotten.sum()).isZero();

    write(withId("newest"));
    reconnect();

    assertThat(forgotten.sum()).isEqualTo(1);
    assertSkips(withId("earlier task").flagged(), withId("m0").flagged());
    assertWrites(withId("oldest").flagged());
  }

  /** A requeue may not set the flag, without which the redelivery would be written again. */
  @Test
  void leavesAMessageThatMayBeInKafkaUnsettledUntilItsConnectionCloses() {
    assertThat(task.needsRedeliveryFlag(poll(withId("polled")))).isTrue();
    assertThat(task.needsRedeliveryFlag(receive(withId("again").flagged()))).isTrue();
    assertThat(task.needsRedeliveryFlag(receive(withId("not polled")))).isFalse();
    assertThat(task.needsRedeliveryFlag(poll(withTimestamp("a")))).isFalse();
  }
}
