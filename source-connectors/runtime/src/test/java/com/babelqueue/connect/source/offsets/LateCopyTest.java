package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.offsets.QueueMessage.numbered;
import static com.babelqueue.connect.source.offsets.QueueMessage.withId;
import static com.babelqueue.connect.source.offsets.QueueMessage.withTimestamp;
import static com.babelqueue.connect.source.offsets.QueueMessage.withoutId;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * A copy arrives while the stored offset lists its original. If the original left the queue and the
 * worker crashed, the next task would skip the copy, so the original's acknowledgement waits.
 */
class LateCopyTest extends SkipRulesFixture {
  private static final QueueMessage A = withId("a");

  @Test
  void acknowledgesTheOriginalOnlyOnceItsCopyIsInKafka() {
    Received original = commit(receive(A));
    Received copy = receive(A);

    assertThat(report(original).acknowledged).isFalse();
    write(copy);
    assertThat(original.acknowledged).isTrue();
    assertThat(copy.acknowledged).isTrue();
  }

  @Test
  void holdsTheOriginalOfEachLaterCopyToo() {
    Received first = poll(withoutId("first"));
    Received original = poll(A);
    commit(original);
    Received firstCopy = receive(withoutId("first"));
    report(first);
    write(firstCopy);

    receive(A);

    assertThat(report(original).acknowledged).isFalse();
  }

  @Test
  void acknowledgesOtherMessagesAtOnce() {
    Received other = poll(withId("other"));
    commit(receive(A));
    receive(A);

    assertThat(report(other).acknowledged).isTrue();
  }

  /** The first copy separates later ones from the listed messages. */
  @Test
  void waitsOnlyForTheFirstCopy() {
    Received original = poll(A);
    Received other = commit(receive(withId("other")));
    receive(A);
    receive(withId("other"));

    assertThat(report(original).acknowledged).isFalse();
    assertThat(report(other).acknowledged).isTrue();
  }

  @Test
  void doesNotWaitIfAnotherRecordSeparatesTheTwo() {
    Received original = poll(A);
    poll(withId("between"));
    commit(original);
    receive(A);

    assertThat(report(original).acknowledged).isTrue();
  }

  @Test
  void doesNotWaitForACopyThatWasRejected() {
    Received original = commit(receive(A));
    receive(A).close();

    assertThat(report(original).acknowledged).isTrue();
  }

  /** Without flags the next task skips neither, so the wait would only duplicate the original. */
  @Test
  void stopsWaitingIfTheBrokerWillFlagNeither() {
    Received original = commit(receive(A));
    receive(A);
    report(original);

    task.awaitNoRedeliveryFlag();

    assertThat(original.acknowledged).isTrue();
  }

  @Test
  void keepsWaitingForACopyThatWouldBeSkippedWithoutAFlag() {
    Received original = commit(receive(withTimestamp("a")));
    receive(withTimestamp("a"));
    report(original);

    task.awaitNoRedeliveryFlag();

    assertThat(original.acknowledged).isFalse();
  }

  /** The engine then hands the copy to Connect without the usual wait. */
  @Test
  void marksACopyOfAMessageThatAnOffsetLists() {
    write(withId("earlier task"));
    crash();
    write(A);

    assertThat(receive(withId("new")).equalsNamedMessage()).isFalse();
    assertThat(receive(withId("earlier task")).equalsNamedMessage()).isTrue();
    assertThat(receive(A).equalsNamedMessage()).isTrue();
  }

  /** A message that is prefetched in a pause and then requeued would look like a redelivery. */
  @Test
  void tellsTheEngineWhenMessagesAreRecognizedByContent() {
    receive(numbered("1"));
    assertThat(task.recognizesContent()).isFalse();

    receive(A);

    assertThat(task.recognizesContent()).isTrue();
  }
}
