package com.babelqueue.connect.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentRulesTest {
  private final QueueSurvey survey = new QueueSurvey();

  private List<Finding> notes(String key) {
    var source =
        new ConnectorSettings(Map.of("connector.class", "RabbitMqSource", "kafka.key", key));
    return ArgumentRules.of(source, survey.result());
  }

  @ParameterizedTest
  @CsvSource({
    "PRIORITIES, queue, no priorities",
    "TIME_TO_LIVE, queue, does not expire",
    "LAST_VALUE, queue, would have replaced",
    "QUEUE_ORDER, '', set kafka.key=queue",
    "QUEUE_ORDER, group, set kafka.key=queue",
    "QUEUE_ORDER, queue,",
    "GROUP_ORDER, none, set kafka.key=group",
    "GROUP_ORDER, group,",
    "GROUP_ORDER, queue,"
  })
  void notesAnEffectUnlessTheKeyKeepsIt(Effect effect, String key, String expected) {
    survey.update("jobs", queue -> queue.addArgument(effect, "x=1"));

    assertThat(notes(key))
        .hasSize(expected == null ? 0 : 1)
        .allSatisfy(note ->
            assertThat(note.kind() + " " + note.line())
                .startsWith("note jobs has x=1. ")
                .contains(expected));
  }

  @Test
  void manyQueuesShareOneNote() {
    for (int i = 0; i < 7; i++) {
      survey.update("q" + i, queue -> queue.addArgument(Effect.PRIORITIES, "x=1"));
    }

    assertThat(notes(""))
        .singleElement()
        .satisfies(
            note -> assertThat(note.cause()).contains("q4 has x=1, and likewise 2 more queues."));
  }
}
