package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.offsets.QueueMessage.numbered;
import static com.babelqueue.connect.source.offsets.QueueMessage.withId;
import static com.babelqueue.connect.source.offsets.QueueMessage.withTimestamp;
import static com.babelqueue.connect.source.offsets.QueueMessage.withoutId;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Which deliveries a task skips by their content after a worker's crash. It knows only the stored
 * offsets, so each skip is an assumption.
 */
class SkipAfterCrashTest extends SkipRulesFixture {
  @Test
  void skipsFlaggedRedeliveriesThatComeInOrder() {
    write(withId("a"), withoutId("b"), withTimestamp("c"));
    crash();

    assertSkips(withId("a").flagged(), withoutId("b").flagged(), withTimestamp("c").flagged());
  }

  @Test
  void acknowledgesASkippedMessageAndCountsItAsAssumed() {
    write(withId("a"));
    crash();

    Received again = receive(withId("a").flagged());

    assertThat(again.acknowledged).isTrue();
    assertThat(again.isSkippedOnAssumption()).isTrue();
    assertThat(receive(withId("new")).isSkippedOnAssumption()).isFalse();
  }

  @Test
  void skipsOnlyOneCopyOfAMessage() {
    write(withId("a"));
    crash();

    assertSkips(withId("a").flagged());
    assertWrites(withId("a").flagged());
  }

  @Test
  void writesMessagesThatCameAfterTheCommittedOne() {
    Received committed = poll(withId("a"));
    poll(withId("b"));
    poll(withId("c"));
    receive(withId("d"));
    commit(committed);
    crash();

    assertWrites(withId("d").flagged());
    crash();
    assertWrites(withId("c").flagged());
  }

  @Test
  void writesAMessageWhoseRecordMayBeGarbled() {
    Received garbled = poll(withId("a"));
    Received numbered = poll(numbered("b"));
    task.unverified(garbled);
    task.unverified(numbered);
    write(withId("c"));
    crash();

    assertWrites(withId("a").flagged(), numbered("b").flagged());
  }

  @Test
  void writesAMessageOfWhichOnlySomePartsAreInKafka() {
    Received whole = poll(withId("a"));
    commit(whole);
    kafka.abort(List.of(recordOf(receive(withId("b")), false)));
    kafka.abort(List.of(recordOf(receive(numbered("c")), false)));
    crash();

    assertSkips(withId("a").flagged());
    assertWrites(withId("b").flagged(), numbered("c").flagged());
  }

  @Test
  void writesAnUnflaggedMessageThatReusesAnIdAndABody() {
    write(withId("a"));
    crash();

    assertWrites(withId("a"));
  }

  /** Artemis loses the flag in a crash, and no sender reuses an id within a millisecond. */
  @Test
  void skipsAnUnflaggedMessageWithTheSameIdAndTimestamp() {
    write(withTimestamp("a"));
    crash();

    assertSkips(withTimestamp("a"));
  }

  /** The unwritten message is still on the queue, so a new copy would come behind it. */
  @Test
  void skipsUnflaggedMessagesAheadOfAnUnwrittenOne() {
    writeAheadOf(withId("unwritten"), withId("a"), withId("b"));
    crash();

    assertSkips(withId("a"), withId("b"));
  }

  @Test
  void neverSkipsAnUnflaggedMessageWithoutAnId() {
    writeAheadOf(withId("unwritten"), withoutId("a"));
    crash();

    assertWrites(withoutId("a"));
  }

  @Test
  void writesAnUnflaggedCopyBehindANewId() {
    writeAheadOf(withId("unwritten"), withId("a"));
    crash();

    assertWrites(withId("unwritten"), withoutId("new"), withId("a"));
  }

  /** Offsets may omit messages without an id, so this one may be a redelivery too. */
  @Test
  void skipsAnUnflaggedMessageBehindOneWithoutAnId() {
    writeAheadOf(withId("unwritten"), withId("a"));
    crash();

    assertWrites(withoutId("unknown"));
    assertSkips(withId("a"));
  }

  static List<QueueMessage> unreliableFollowers() {
    return List.of(withoutId("unwritten"), withId("unwritten").flagged());
  }

  @ParameterizedTest
  @MethodSource("unreliableFollowers")
  void doesNotRelyOnAnUnwrittenMessageThatIsFlaggedOrHasNoId(QueueMessage follower) {
    writeAheadOf(follower, withId("a"));
    crash();

    assertWrites(withId("a"));
  }

  @Test
  void doesNotRelyOnAnUnwrittenMessageThatMayStillBeRejected() {
    Received first = poll(withId("a"));
    receive(withId("not polled"));
    commit(first);
    crash();

    assertWrites(withId("a"));
  }

  @Test
  void doesNotRelyOnAnUnwrittenMessageOnceAnotherTaskHasRun() {
    writeAheadOf(withId("unwritten"), withId("a"));
    crash();
    write(withoutId("other"));
    crash();

    assertWrites(withId("a"));
  }

  /** Either task may acknowledge the unwritten message without storing an offset. */
  @ParameterizedTest
  @CsvSource({
    "transforms, filter, ''",
    "transforms, '', filter",
    "idempotency.store, memory, none",
    "idempotency.store, none, memory"
  })
  void doesNotRelyOnAnUnwrittenMessageThatMayBeDropped(String key, String writer, String reader) {
    configure(key, writer);
    writeAheadOf(withId("unwritten"), withId("a"));
    configure(key, reader);

    assertWrites(withId("a"));
  }

  @Test
  void writesAFlaggedCopyBehindAnUnknownRedelivery() {
    write(withId("a"), withoutId("b"));
    crash();

    assertWrites(withId("unknown").flagged(), withoutId("unknown").flagged());
    assertWrites(withId("a").flagged(), withoutId("b").flagged());
  }

  @Test
  void anUnknownRedeliveryWithoutAnIdSaysNothingOfMessagesWithIds() {
    write(withId("a"), withoutId("b"));
    crash();

    assertWrites(withoutId("unknown").flagged());
    assertSkips(withId("a").flagged());
    assertWrites(withoutId("b").flagged());
  }

  /** The broker requeues a dead connection's messages only when it notices the death. */
  @Test
  void skipsRedeliveriesThatComeBehindNewMessages() {
    write(withId("a"), withoutId("b"));
    crash();

    assertWrites(withId("new"), withoutId("new"));
    assertSkips(withId("a").flagged(), withoutId("b").flagged());
  }

  @Test
  void skipsARedeliveryWithATimestampInAnyOrder() {
    write(withTimestamp("a"));
    crash();

    assertWrites(withId("unknown").flagged(), withId("new"));
    assertSkips(withTimestamp("a").flagged());
  }

  @Test
  void expectsNoMoreRedeliveriesOnceANewMessageFollowsAnUnknownOne() {
    write(withId("a"), withTimestamp("b"));
    crash();

    assertWrites(withoutId("unknown").flagged(), withoutId("new"));
    assertWrites(withId("a").flagged(), withTimestamp("b"));
  }

  /** The queue evidently has copies, so the other listed messages may have copies too. */
  @Test
  void aNewCopyEndsTheSkippingOfItsKindOfMessage() {
    write(withId("a"), withId("b"), withoutId("c"));
    crash();

    assertWrites(withId("a"));
    assertSkips(withoutId("c").flagged());
    assertWrites(withId("b").flagged());
  }

  @Test
  void skipsWhatAnySurvivingOffsetLists() {
    write(withId("a"));
    crash();
    write(withId("b"));
    crash();

    assertThat(task.inDoubt()).isEqualTo(2);
    assertSkips(withId("b").flagged(), withId("a").flagged());
  }

  @Test
  void listsASkippedMessageUntilItIsSettled() {
    write(withId("a"), withId("b"));
    crash();
    confirm(receive(withId("a").flagged()));
    assertSkips(withId("b").flagged());
    write(withId("c"));
    crash();

    assertSkips(withId("b").flagged());
    assertWrites(withId("a").flagged());
  }

  @Test
  void waitsThreeMinutesOfNewMessagesForARedelivery() {
    write(withId("a"), withId("b"), withTimestamp("c"));
    crash();

    pass(Duration.ofMinutes(2));
    assertWrites(withId("new"));
    assertSkips(withId("a").flagged());
    pass(Duration.ofMinutes(1));
    assertWrites(withId("newer"));
    assertSkips(withTimestamp("c").flagged());
    assertWrites(withId("b").flagged());
  }

  @Test
  void waitsLongerForARedeliveryWhileNothingNewArrives() {
    write(withId("a"));
    crash();

    pass(Duration.ofHours(1));

    assertSkips(withId("a").flagged());
  }

  @Test
  void ignoresAnOffsetThatIsOverTwoWeeksOld() {
    write(withId("a"));
    pass(Duration.ofDays(15));
    crash();

    assertWrites(withId("a").flagged());
  }

  /** A busy queue's offsets also list settled messages, in case the broker crashes too. */
  @Test
  void aCorrectionRemovesTheSettledMessagesOfABusyQueue() {
    settle(many(600, QueueMessage::withId));
    settle(withId("last"));

    correctOffset();
    crash();

    assertWrites(withId("m599").flagged());
  }

  @Test
  void waitsTwoWeeksForARedeliveryWithATimestamp() {
    write(withTimestamp("a"));
    crash();

    pass(Duration.ofDays(14));

    assertWrites(withId("new"), withTimestamp("a").flagged());
  }

  /** After a second crash, a quorum queue delivers requeued messages behind newer ones. */
  @Test
  void aThirdDeliveryBehindAnUnknownRedeliveryWaitsForTheNextOne() {
    write(withId("a"), withId("b"));
    crash();
    assertThat(waitsForNext(delivery(3, "a"))).as("in order").isFalse();

    assertWrites(withId("unknown").flagged());

    assertThat(waitsForNext(delivery(3, "a"))).isTrue();
    assertThat(waitsForNext(delivery(2, "a"))).as("second delivery").isFalse();
    assertThat(waitsForNext(delivery(3, "b"))).as("last of the offset").isFalse();
    assertThat(waitsForNext(delivery(3, "other"))).as("not listed").isFalse();
    assertThat(waitsForNext(withId("a").and("#3", reading -> reading.deliveryCount(3))))
        .as("unflagged")
        .isFalse();
  }

  @Test
  void skipsTwoThirdDeliveriesInTheirStoredOrder() {
    crashBehindAnUnknownRedelivery();

    compare(delivery(3, "a"), delivery(3, "b"));

    assertSkips(delivery(3, "a"), delivery(3, "b"));
  }

  static List<QueueMessage> wrongSuccessors() {
    return List.of(delivery(3, "c"), delivery(3, "other"), withId("b"));
  }

  @ParameterizedTest
  @MethodSource("wrongSuccessors")
  void writesAThirdDeliveryThatItsSuccessorDoesNotFollow(QueueMessage next) {
    crashBehindAnUnknownRedelivery();

    compare(delivery(3, "a"), next);

    assertWrites(delivery(3, "a"));
  }

  @Test
  void twoSecondDeliveriesInTheirStoredOrderProveNothing() {
    crashBehindAnUnknownRedelivery();

    compare(delivery(2, "a"), delivery(2, "b"));

    assertWrites(delivery(2, "a"));
  }

  /** With {@code poll}, no correction replaces the offset once the message is settled. */
  @Test
  void withPollBoundariesWritesALoneMessageWithoutAnIdAgain() {
    configure("transaction.boundary", "poll");
    Received first = poll(withoutId("a"));
    receive(withoutId("not polled"));
    commit(first);
    crash();

    assertWrites(withoutId("a").flagged());
  }

  @Test
  void withPollBoundariesSkipsAMessageWithoutAnIdThatAnotherRecordFollows() {
    configure("transaction.boundary", "poll");
    Received first = poll(withoutId("a"));
    poll(withoutId("unwritten"));
    receive(withoutId("not polled"));
    commit(first);
    crash();

    assertSkips(withoutId("a").flagged());
  }

  @Test
  void withPollBoundariesDoesNotRelyOnARecordThatATransformMayDrop() {
    configure("transaction.boundary", "poll");
    configure("transforms", "filter");
    writeAheadOf(withoutId("unwritten"), withoutId("a"));
    crash();

    assertWrites(withoutId("a").flagged());
  }

  @Test
  void anEnvelopesIdCountsAsAnId() {
    configure("transaction.boundary", "poll");
    write(receive(withoutId("a"), "envelope-1"));
    crash();

    assertSkips(withoutId("a").flagged());
  }

  @Test
  void writesACopyOfWhatACleanStopHasSettled() {
    settle(withId("a"));
    restart();

    assertWrites(withId("a").flagged());
  }

  @Test
  void skipsWhatAStopHasLeftUnsettled() {
    write(withId("a"));
    restart();

    assertSkips(withId("a").flagged());
  }

  @Test
  void aCleanStopSaysNothingOfALaterOffset() {
    settle(withId("a"));
    restart();
    write(withId("a"));
    crash();

    assertSkips(withId("a").flagged());
  }

  /** Commits the messages while Connect already has the record of a later one. */
  private void writeAheadOf(QueueMessage unwritten, QueueMessage... messages) {
    List<Received> written = Stream.of(messages).map(this::poll).toList();
    poll(unwritten);
    commit(written.getLast());
  }

  private void crashBehindAnUnknownRedelivery() {
    write(withId("a"), withId("b"), withId("c"));
    crash();
    assertWrites(withId("unknown").flagged());
  }

  private static QueueMessage delivery(int count, String body) {
    return withId(body).flagged().and("#" + count, reading -> reading.deliveryCount(count));
  }
}
