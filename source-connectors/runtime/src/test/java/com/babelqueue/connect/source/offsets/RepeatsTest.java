package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.offsets.QueueMessage.withId;
import static com.babelqueue.connect.source.offsets.QueueMessage.withTimestamp;
import static com.babelqueue.connect.source.offsets.QueueMessage.withoutId;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** How a task notices that a queue has equal messages, after which it assumes no redelivery. */
class RepeatsTest extends SkipRulesFixture {
  static List<QueueMessage> kinds() {
    return List.of(withoutId("a"), withId("a"), withTimestamp("a"));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void writesAFlaggedCopyOnceProducersHaveRepeatedAMessage(QueueMessage message) {
    write(message);
    crash();

    assertWrites(withId("twice"), withId("twice"), withoutId("twice"), withoutId("twice"));
    assertWrites(message.flagged());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void theNextTaskKnowsOfARepeat(QueueMessage message) {
    settle(withId("twice"), withId("twice"), withoutId("twice"), withoutId("twice"));
    crash();
    write(message);
    crash();

    assertWrites(message.flagged());
  }

  @Test
  void repeatedBodiesSayNothingOfIds() {
    write(withoutId("twice"), withoutId("twice"), withId("a"));
    crash();

    assertSkips(withId("a").flagged());
  }

  @Test
  void repeatedIdsSayNothingOfMessagesWithoutIds() {
    write(withId("twice"), withId("twice"), withoutId("a"));
    crash();

    assertSkips(withoutId("a").flagged());
  }

  @Test
  void aCopyOfASkippedMessageIsARepeat() {
    write(withId("a"), withId("b"));
    crash();

    assertSkips(withId("a").flagged());
    assertWrites(withId("a"), withId("b").flagged());
  }

  @Test
  void noticesARepeatThousandsOfMessagesApart() {
    configure("max.in.flight.messages", "10");
    settle(withId("twice"));
    settle(many(2_000, QueueMessage::withId));
    write(withId("twice"), withId("a"));
    crash();

    assertWrites(withId("a").flagged());
  }

  @Test
  void noticesARepeatAcrossAReconnectThatLeftNothingInDoubt() {
    settle(withId("twice"));
    reconnect();
    write(withId("twice"), withId("a"));
    crash();

    assertWrites(withId("a").flagged());
  }

  @Test
  void aMessageThatMayBeARedeliveryIsNoRepeat() {
    settle(withId("twice"));
    loseConnection();
    write(withId("twice"), withId("a"));
    crash();

    assertSkips(withId("a").flagged());
  }

  @Test
  void aMessageThatIsMappedTwiceIsNoRepeat() {
    Received retried = receive(withId("a"));
    task.record(retried, "");
    write(retried);
    crash();

    assertSkips(withId("a").flagged());
  }

  /** The messages that wait behind a small sample may all be equal. */
  @ParameterizedTest
  @CsvSource({"7, false", "8, true"})
  void inABacklogMessagesWithoutIdsCountAsUniqueFromTheEighthOn(int received, boolean skipped) {
    List<Received> sample =
        Stream.of(many(received, QueueMessage::withoutId)).map(this::poll).toList();
    assertThat(task.needsSample()).as("waits for more").isEqualTo(!skipped);
    task.sampleTaken(false);
    assertThat(task.needsSample()).as("waits again").isFalse();
    commit(sample.get(received - 1));
    crash();

    assertThat(receive(withoutId("m0").flagged()).skipped).isEqualTo(skipped);
  }

  @Test
  void aSmallSampleStopsMatteringAtTheEighthMessage() {
    receive(withoutId("first"));
    task.sampleTaken(false);
    write(many(7, QueueMessage::withoutId));
    crash();

    assertSkips(withoutId("m0").flagged());
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aSilentQueueCountsAsEmptyOnlyWhileItsConnectionWorks(boolean lost, boolean skipped) {
    Received first = receive(withoutId("a"));
    task.mayDeliver(queue -> true);
    task.mayDeliver(queue -> true);
    if (lost) {
      task.connectionLost();
    }
    task.sampleTaken(true);
    write(first);
    crash();

    assertThat(receive(withoutId("a").flagged()).skipped).isEqualTo(skipped);
  }

  @Test
  void waitsForNoSampleOnceItHasSeenARepeat() {
    assertWrites(withoutId("twice"), withoutId("twice"));

    assertThat(task.needsSample()).isFalse();
  }

  @Test
  void mayDuplicateSkipsNothingAfterACrash() {
    write(withId("a"), withoutId("b"));
    configure("identical.messages", "may-duplicate");

    assertWrites(withId("a").flagged(), withoutId("b").flagged());
    assertThat(task.needsSample()).isFalse();
  }
}
