package com.babelqueue.connect.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The progress that a task reports, and how other releases of the command line read it. */
class TaskProgressTest {
  /** The stages that 1.7.0's command line knows. It takes a task without one as delivering. */
  private static final String RELEASED =
      "(?s)progress (DELIVERED|REFUSED|DEAD_LETTERED|FILTERED|PENDING|NO_MESSAGE) .*";

  @ParameterizedTest
  @CsvSource({
    // delivered, dead letters, those of a transform, filtered, in flight, stage, count, 1.7.0 reads
    "0, 0, 0,   0, 0, NO_MESSAGE,    0, true",
    "0, 0, 0,   0, 1, PENDING,       0, true",
    "1, 9, 0,   0, 0, DELIVERED,     0, true",
    "0, 1, 0,   0, 0, DEAD_LETTERED, 1, true",
    "0, 1, 0,   0, 7, PENDING,       0, true",
    "0, 3, 0,   0, 7, DEAD_LETTERED, 3, true",
    "0, 2, 2,   0, 0, ROUTED,        2, false",
    "0, 2, 1,   0, 0, ROUTED,        2, false",
    "0, 2, 0,   0, 0, DEAD_LETTERED, 2, true",
    "0, 3, 3,   0, 0, ROUTED,        3, false",
    "0, 0, 0, 400, 1, FILTERED,      0, true",
    "0, 1, 0, 400, 0, FILTERED,      1, true",
    "0, 1, 1, 400, 0, ROUTED,        1, false",
    "0, 3, 3, 400, 0, ROUTED,        3, false",
    "0, 8, 0,   1, 0, DEAD_LETTERED, 8, true"
  })
  void reportsTheFirstOutcomes(
      long delivered,
      long deadLetters,
      long routed,
      long filtered,
      long inFlight,
      TaskProgress.Stage stage,
      long count,
      boolean isReadByRelease) {
    TaskState task = new TaskState(() -> 0);
    task.connected(true);
    task.routed.add(routed);
    task.outcomes(delivered, deadLetters);
    task.filtered(filtered, delivered > 0);
    task.inFlightMessages.set(inFlight);

    String line = task.progress().line();

    TaskProgress read = TaskProgress.parse(line).orElseThrow();
    assertThat(read.stage()).isEqualTo(stage);
    assertThat(read.undelivered()).isEqualTo(count);
    assertThat(read.dropped()).isEqualTo(filtered);
    assertThat(line.matches(RELEASED)).isEqualTo(isReadByRelease);
    assertThat(TaskReport.parse(line)).isEmpty();
  }

  /** The last row shows a moment at which the broker has not yet confirmed the rejections. */
  @ParameterizedTest
  @CsvSource({
    "6, 5, FILTERED, 1",
    "3, 1, DEAD_LETTERED, 2",
    "5, 5, FILTERED, 0",
    "0, 5, FILTERED, 0"
  })
  void aFilteredMessageIsNoDeadLetterEvenIfItIsRejected(
      long rejected, long filtered, TaskProgress.Stage stage, long count) {
    TaskState task = new TaskState(() -> 0);
    task.connected(true);
    task.outcomes(0, rejected);
    task.filtered(filtered, false);
    task.filterRejections.add(filtered);

    assertThat(task.progress().stage()).isEqualTo(stage);
    assertThat(task.progress().undelivered()).isEqualTo(count);
    assertThat(task.progress().dropped()).isEqualTo(filtered);
    assertThat(task.progress().mayHideDrops()).isFalse();
  }

  /** The earlier counts are those before a delivery. A count of -1 drops is unknown. */
  @ParameterizedTest
  @CsvSource({
    // earlier routed, earlier filtered, poison, routed, filtered, stalls
    "  0,   0,  0, 10,   0, true",
    "  0,   0,  0, 10, 400, false",
    "  0,   0,  8,  2,   8, false",
    "  0,   0,  0, 20,  10, true",
    "  0,   0, 10,  0, 400, true",
    "  0,   0,  9,  0,  -1, false",
    "  0, 400,  0, 10,   0, true",
    "400,   0, 10,  0, 400, true"
  })
  void aFilteredMessageMakesUpForARoutedOneSinceTheLastDelivery(
      long routedEarlier,
      long filteredEarlier,
      long poison,
      long routed,
      long filtered,
      boolean stalls) {
    TaskState task = new TaskState(() -> 0);
    task.routed.add(routedEarlier);
    task.filtered(filteredEarlier, false);
    task.outcomes(1, routedEarlier);

    task.routed.add(routed);
    task.outcomes(1, routedEarlier + poison + routed);
    task.filtered(filteredEarlier + filtered, true);

    assertThat(task.stall().code())
        .isEqualTo(stalls ? TaskReport.Code.DELIVERS_NOTHING : TaskReport.Code.OK);
  }

  @Test
  void aTaskThatCannotCountDropsDoesNotClaimToAllowForThem() {
    TaskState task = new TaskState(() -> 0);
    task.outcomes(0, 3);
    task.filtered(-1, true);

    assertThat(task.progress().undelivered()).isEqualTo(3);
    assertThat(task.progress().dropped()).isZero();
    assertThat(task.progress().mayHideDrops()).isTrue();
  }

  @Test
  void readsTheCountFromALineOfTheReleasedPlugins() {
    String line =
        "progress DEAD_LETTERED has delivered no message, and has dead-lettered or skipped 6; check"
            + " the converters and transforms, and see dlq list or the log";

    TaskProgress released = TaskProgress.parse(line).orElseThrow();

    assertThat(released.undelivered()).isEqualTo(6);
    assertThat(released.dropped()).isZero();
    assertThat(released.mayHideDrops()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"FILTERED, true", "PENDING, false", "NO_MESSAGE, false"})
  void onlyATaskWithAnOutcomeMayHideDrops(TaskProgress.Stage stage, boolean expected) {
    assertThat(new TaskProgress(stage, "").mayHideDrops()).isEqualTo(expected);
  }
}
