package com.babelqueue.connect.broker.metrics;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The losses, skipped queues and other consumers in a {@link TaskReport}.
 *
 * @param losses the messages lost since the task started, counted by kind; kinds without a loss are
 *     omitted
 */
public record TaskDetails(
    Map<Loss, Long> losses, List<SkippedMatches> skipped, OtherConsumers otherConsumers) {
  public static final TaskDetails NONE = new TaskDetails(Map.of(), List.of(), OtherConsumers.NONE);

  public TaskDetails plus(TaskDetails other) {
    Map<Loss, Long> sum = new EnumMap<>(Loss.class);
    sum.putAll(losses);
    other.losses.forEach((loss, count) -> sum.merge(loss, count, Long::sum));
    return new TaskDetails(
        sum,
        SkippedMatches.sum(Stream.concat(skipped.stream(), other.skipped.stream()).toList()),
        otherConsumers.plus(other.otherConsumers));
  }
}
