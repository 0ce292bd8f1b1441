package com.babelqueue.connect.broker.metrics;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The losses and skipped queues that a task reports to {@code status} beside its {@link
 * TaskReport}, whether or not it stalls. The command line ignored these details before 1.6.0.
 *
 * @param losses the messages lost since the task started, counted by kind; kinds without a loss are
 *     omitted
 */
public record TaskDetails(Map<Loss, Long> losses, List<SkippedMatches> skipped) {
  public static final TaskDetails NONE = new TaskDetails(Map.of(), List.of());

  /**
   * Matches a line with these parts: "lost" or "skipped", the task number, the {@link Loss} or
   * {@link SkipReason}, the count, and for "skipped" one queue name.
   */
  private static final Pattern LINE =
      Pattern.compile("(?s)(lost|skipped) (\\d{1,9}) (\\w+) (\\d{1,15})(?: (.*))?");

  List<String> lines(int task) {
    List<String> lines = new ArrayList<>();
    losses.forEach((loss, count) -> lines.add("lost " + task + " " + loss + " " + count));
    for (SkippedMatches matches : skipped) {
      String start = "skipped " + task + " " + matches.reason() + " " + matches.count() + " ";
      matches.names().forEach(name -> lines.add(start + name));
    }
    return lines;
  }

  /** Parses the details of each task, ignoring all other lines. */
  public static Map<Integer, TaskDetails> parse(List<String> lines) {
    Map<Integer, TaskDetails> tasks = new TreeMap<>();
    String previous = "";
    for (String line : lines) {
      Matcher parts = LINE.matcher(line);
      if (parts.matches()) {
        // Lines with the same reason are consecutive and repeat the same count, so it is added only
        // once.
        String start = line.substring(0, parts.end(4));
        long count = start.equals(previous) ? 0 : Long.parseLong(parts.group(4));
        previous = start;
        tasks.merge(Integer.valueOf(parts.group(2)), of(parts, count), TaskDetails::plus);
      }
    }
    return tasks;
  }

  private static TaskDetails of(Matcher parts, long count) {
    if (parts.group(1).equals("lost")) {
      return new TaskDetails(Map.of(named(parts.group(3), Loss.OTHER), count), List.of());
    }
    SkipReason reason = named(parts.group(3), SkipReason.OTHER);
    List<String> names = Stream.ofNullable(parts.group(5)).toList();
    return new TaskDetails(Map.of(), List.of(new SkippedMatches(reason, count, names)));
  }

  private static <E extends Enum<E>> E named(String name, E unknown) {
    return Stream.of(unknown.getDeclaringClass().getEnumConstants())
        .filter(constant -> constant.name().equals(name))
        .findFirst()
        .orElse(unknown);
  }

  public TaskDetails plus(TaskDetails other) {
    Map<Loss, Long> sum = new EnumMap<>(Loss.class);
    sum.putAll(losses);
    other.losses.forEach((loss, count) -> sum.merge(loss, count, Long::sum));
    return new TaskDetails(
        sum, SkippedMatches.sum(Stream.concat(skipped.stream(), other.skipped.stream()).toList()));
  }
}
