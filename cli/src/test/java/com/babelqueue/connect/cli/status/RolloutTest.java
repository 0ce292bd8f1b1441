package com.babelqueue.connect.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.metrics.TaskProgress;
import com.babelqueue.connect.broker.metrics.TaskProgress.Stage;
import com.babelqueue.connect.broker.metrics.TaskState;
import com.babelqueue.connect.broker.metrics.UndeliveredRun.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which first messages fail {@code apply}, for every way to spread a few over two tasks. */
class RolloutTest {
  /** What became of one task's messages. */
  private record Outcomes(int poison, int routed, int filtered) {
    TaskProgress progress() {
      TaskState task = new TaskState(() -> 0) {};
      task.connected(true);
      task.routed.add(routed);
      task.run.addAmong(Outcome.FAILED, poison + routed, 0, 0);
      task.run.update(() -> Long.MAX_VALUE);
      task.filtered(filtered, false);
      return task.progress();
    }
  }

  @ParameterizedTest
  @CsvSource({"created", "updated"})
  void onlyTheSumsOverAllTasksDecide(String change) {
    for (Outcomes first : allOutcomes()) {
      for (Outcomes second : allOutcomes()) {
        int routed = first.routed + second.routed;
        int deadLetters = first.poison + second.poison + routed;
        int strays = change.equals("created") && routed == 0 ? 0 : 2;
        List<TaskProgress> tasks = List.of(first.progress(), second.progress());
        Stage stage = Collections.min(tasks.stream().map(TaskProgress::stage).toList());

        assertThat(RolloutPoll.hasOnlyDeadLetters(change.equals("created"), stage, tasks, true))
            .as("%s and %s", first, second)
            .isEqualTo(deadLetters > strays && deadLetters > first.filtered + second.filtered);
      }
    }
  }

  private static List<Outcomes> allOutcomes() {
    List<Outcomes> all = new ArrayList<>();
    for (int poison = 0; poison <= 3; poison++) {
      for (int routed = 0; routed <= 3; routed++) {
        for (int filtered = 0; filtered <= 4; filtered++) {
          all.add(new Outcomes(poison, routed, filtered));
        }
      }
    }
    return all;
  }
}
