package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.cli.console.Terminal;
import java.util.ArrayList;
import java.util.List;

/** Notes what the workers of a source's queues lose when they read Kafka instead. Stateless. */
final class ArgumentRules {
  private static final int MAX_NAMED = 5;

  private ArgumentRules() {}

  /** Returns one note for each effect of the queues' arguments, however many queues have it. */
  static List<Finding> of(ConnectorSettings source, SurveyResult queues) {
    List<Finding> notes = new ArrayList<>();
    for (Effect effect : Effect.values()) {
      List<String> seen =
          queues
              .used()
              .flatMap(queue ->
                  queue
                      .knownArguments()
                      .filter(argument -> argument.effect() == effect)
                      .map(argument -> queue.name + " has " + argument.setting()))
              .sorted()
              .toList();
      if (!seen.isEmpty() && !isKeptByKey(source, effect)) {
        int more = seen.size() - MAX_NAMED;
        notes.add(
            note(
                source,
                effect,
                String.join(", ", seen.stream().limit(MAX_NAMED).toList())
                    + (more > 0 ? ", and likewise " + Terminal.count(more, "more queue") : "")));
      }
    }
    return notes;
  }

  private static boolean isKeptByKey(ConnectorSettings source, Effect effect) {
    return switch (effect) {
      case QUEUE_ORDER -> source.is(Keys.KAFKA_KEY, Keys.QUEUE_AS_KEY);
      case GROUP_ORDER -> source.is(Keys.KAFKA_KEY, Keys.QUEUE_AS_KEY, Keys.GROUP_AS_KEY);
      case PRIORITIES, TIME_TO_LIVE, LAST_VALUE -> false;
    };
  }

  private static Finding note(ConnectorSettings source, Effect effect, String seen) {
    String queues = source.broker().queuesKey();
    return switch (effect) {
      case PRIORITIES ->
          Finding.note(
              queues,
              seen + ". Kafka has no priorities, so an urgent job waits behind earlier ones",
              "If that matters, give urgent jobs their own topic and workers.");
      case TIME_TO_LIVE ->
          Finding.note(
              queues,
              seen
                  + ". In Kafka a job does not expire, so workers get it until the topic's retention ends",
              "If that matters, let the workers skip old records.");
      case QUEUE_ORDER ->
          Finding.note(
              Keys.KAFKA_KEY,
              seen
                  + ". Kafka keeps the order only within a partition, and workers read the partitions in parallel",
              "To keep the queue's order, set kafka.key=queue and use a consumer group, not a share group.");
      case GROUP_ORDER ->
          Finding.note(
              Keys.KAFKA_KEY,
              seen + ". In Kafka the messages of one group can land in different partitions",
              "To keep each group's order, set kafka.key=group and use a consumer group, not a share group.");
      case LAST_VALUE ->
          Finding.note(
              queues,
              seen
                  + ". In Kafka workers also get the messages that a later one would have replaced",
              "If that matters, let the workers skip outdated records.");
    };
  }
}
