package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.broker.CheckKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.Config;

/**
 * A task's report to the command line's {@code status}, sent as the response to {@link
 * CheckKey#REPORTS}.
 *
 * @param depth the messages that wait in a source task's queues; -1 if unknown
 * @param age the age of a source's latest message when it was received, in seconds; -1 if unknown
 * @param text the explanation for users, which is printed after the task's name
 */
public record TaskReport(int task, Code code, long depth, long age, String text) {

  /**
   * The text for a source that Connect's producer slows down. It is sent with {@link Code#OK},
   * since older command lines show a new code as "unknown".
   */
  public static final String LIMITED = "is limited by Connect's producer";

  private static final Pattern LINE =
      Pattern.compile("(?s)(\\d{1,9}) (\\w+) (-?\\d{1,18}) (-?\\d{1,18}) (.*)");

  /** The kinds of stall, most urgent first. */
  public enum Code {
    NO_CONNECTION,
    DROPPING,
    AWAITS_KAFKA,
    UNREADABLE_QUEUE,
    BLOCKED,
    DELIVERS_NOTHING,
    HELD,
    NOT_RECEIVING,
    /** A code that a later release has added. */
    OTHER,
    OK
  }

  /**
   * Returns the reports and {@link TaskDetails} of this worker's tasks as a validation result;
   * empty unless the settings ask for them.
   */
  public static <T extends TaskState> Optional<Config> asValidation(
      Map<String, String> settings, Class<T> type, BiFunction<Integer, T, TaskReport> reporter) {
    String connector = settings.get(CheckKey.REPORTS.key());
    if (connector == null) {
      return Optional.empty();
    }
    List<String> reports = new ArrayList<>();
    MetricsRegistration.shown(connector, type)
        .forEach(
            (task, state) -> {
              // Skip a failed task's report: its metrics stay here even if it now runs on another
              // worker.
              if (!state.hasFailed()) {
                reports.add(reporter.apply(task, state).line());
                reports.add(state.progress().line());
              }
              reports.addAll(state.details().lines(task));
            });
    return Optional.of(new Config(List.of(CheckKey.REPORTS.answer(reports))));
  }

  /** Whether this report is a warning and not a stall. Older command lines ignore such warnings. */
  public boolean isWarning() {
    return code == Code.OK && !text.isEmpty() && !text.equals(LIMITED);
  }

  private String line() {
    return task + " " + code + " " + depth + " " + age + " " + text;
  }

  /** Parses a line; empty if it is not a report. */
  public static Optional<TaskReport> parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Code code =
        Stream.of(Code.values())
            .filter(known -> known.name().equals(parts.group(2)))
            .findFirst()
            .orElse(Code.OTHER);
    return Optional.of(
        new TaskReport(
            Integer.parseInt(parts.group(1)),
            code,
            Long.parseLong(parts.group(3)),
            Long.parseLong(parts.group(4)),
            parts.group(5)));
  }
}
