package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.offsets.QueueMessage.numbered;
import static com.babelqueue.connect.source.offsets.QueueMessage.withTimestamp;
import static com.babelqueue.connect.source.offsets.QueueMessage.withoutId;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which deliveries a task skips by a unique broker id, as on SQS, Service Bus and Pulsar. */
class SkipByBrokerIdTest extends SkipRulesFixture {
  @Test
  void acknowledgesRedeliveriesOnlyOnceTheRecordIsInKafka() {
    Received first = poll(numbered("1"));
    Received second = receive(numbered("1"));
    Received third = receive(numbered("1"));
    assertThat(List.of(second, third)).allMatch(again -> again.skipped && !again.acknowledged);

    write(first);

    assertThat(List.of(first, second, third)).allMatch(delivery -> delivery.acknowledged);
  }

  @Test
  void writesAMessageWhoseRecordEndedWithItsConnection() {
    receive(numbered("1"));
    poll(numbered("2"));
    loseConnection();

    assertWrites(numbered("1"));
    assertSkips(numbered("2"));
  }

  /** On SQS a delivery outlives its connection, and its record is still written. */
  @Test
  void skipsARedeliveryOfAMessageThatOutlivedItsConnection() {
    receive(numbered("1"));
    task.sessionOver(queue -> false);

    assertSkips(numbered("1"));
  }

  @Test
  void skipsAnUnflaggedRedeliveryInAnyOrder() {
    write(numbered("1"), numbered("2"));
    crash();

    assertWrites(numbered("3"));
    assertSkips(numbered("2"), numbered("1"));
  }

  @Test
  void skipsWhatAnEarlierTaskLeftUntilItIsSettled() {
    write(numbered("1"), numbered("2"));
    crash();
    confirm(receive(numbered("1")));
    write(numbered("3"));
    crash();
    assertThat(task.inDoubt()).isEqualTo(3);

    Stream.of("1", "2", "3").forEach(id -> confirm(receive(numbered(id))));
    write(numbered("4"));
    crash();

    assertThat(task.inDoubt()).isEqualTo(1);
  }

  /** Redis may reuse the ids of entries that it lost in a crash. */
  @Test
  void anOffsetOmitsAnIdThatAnUnwrittenMessageHasTakenOver() {
    write(numbered("1"));
    QueueMessage other = withoutId("other body").and("as 1", reading -> reading.identity("1"));
    Received next = poll(numbered("2"));
    assertWrites(other);
    write(next);
    crash();

    assertWrites(other);
  }

  @Test
  void remembersAnUnsettledMessageForTwoWeeks() {
    write(numbered("1"), numbered("2"));
    loseConnection();

    pass(Duration.ofDays(14).minusMinutes(1));
    assertSkips(numbered("1"));
    pass(Duration.ofMinutes(1));
    assertWrites(numbered("2"));
    assertSkips(numbered("1"));
  }

  @Test
  void neverForgetsAMessageWhoseRecordMayStillBeWritten() {
    configure("max.in.flight.messages", "10");
    poll(numbered("undecided"));
    loseConnection();
    write(many(2_020, QueueMessage::numbered));
    loseConnection();
    pass(Duration.ofDays(14));

    assertSkips(numbered("undecided"));
  }

  /** An offset lists 2,000 messages beyond those in flight. */
  @Test
  void forgetsOnlyTheOldestMessagesBeyondTheLimit() {
    configure("max.in.flight.messages", "10");
    write(many(2_012, QueueMessage::numbered));
    loseConnection();

    assertThat(forgotten.sum()).isEqualTo(2);
    assertSkips(numbered("m2"));
    assertWrites(numbered("m1"));
  }

  @Test
  void neverForgetsAMessageThatIsInFlight() {
    configure("max.in.flight.messages", "10");
    write(many(2_012, QueueMessage::numbered));
    task.sessionOver(queue -> false);

    assertThat(forgotten.sum()).isZero();
  }

  /** A broker that crashes may forget acknowledgements. */
  @Test
  void remembersTheLast20000SettledMessages() {
    settle(many(20_001, QueueMessage::numbered));

    assertSkips(numbered("m1"));
    assertWrites(numbered("m0"));
  }

  /** A message whose lock expired may be delivered again while its acknowledgement is in flight. */
  @Test
  void remembersAHundredMoreThanTheLimitWhereABrokerForgetsNothing() {
    configure("scripted.keeps.acknowledgements", "true");
    configure("max.in.flight.messages", "10");
    settle(many(111, QueueMessage::numbered));

    assertSkips(numbered("m1"));
    assertWrites(numbered("m0"));
  }

  @Test
  void skipsSettledMessagesAfterACrashOfBrokerAndWorker() {
    settle(numbered("1"));
    loseConnection();
    pass(Duration.ofSeconds(9));
    write(numbered("2"));
    crash();

    assertSkips(numbered("1"));
  }

  /**
   * Release 1.0.0 stored an Artemis message's id and timestamp as if the broker had chosen them.
   */
  @Test
  void skipsOneFlaggedRedeliveryThatTheFirstReleaseListedByItsSendersId() {
    write(withoutId("a").and("as 1.0.0 knew it", reading -> reading.identity("a@1")));
    crash();

    assertWrites(withTimestamp("a"), withTimestamp("other").flagged());
    Received again = receive(withTimestamp("a").flagged());
    assertThat(again.skipped).isTrue();
    assertWrites(withTimestamp("a").flagged());
    confirm(again);
    assertWrites(withTimestamp("a").flagged());
  }

  @Test
  void numbersATaskAfterTheLatestOffsetAlthoughTheirKeysWrapAround() {
    for (int start = 1; start <= StoredOffset.STARTS + 2; start++) {
      write(numbered("m" + start));
      crash();
    }

    assertSkips(numbered("m" + (StoredOffset.STARTS + 2)), numbered("m" + StoredOffset.STARTS));
  }
}
