package com.babelqueue.connect.cli.dlq;

import com.babelqueue.connect.cli.console.Times;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select dead letters. */
final class FilterOptions {
  @Option(
      names = "--reason",
      order = 1,
      split = ",",
      paramLabel = "CODE",
      description =
          "Only these reasons, as dlq list shows them, or the broader categories poison and failed.")
  List<String> reasons = new ArrayList<>();

  @Option(
      names = "--urn",
      order = 2,
      split = NameList.SEPARATOR,
      splitSynopsisLabel = ",",
      paramLabel = "URN",
      description = "Only envelopes with these URNs; * is a wildcard.")
  List<String> urns = new ArrayList<>();

  @Option(
      names = "--queue",
      order = 3,
      split = NameList.SEPARATOR,
      splitSynopsisLabel = ",",
      paramLabel = "NAME",
      description =
          "Only dead letters from these queues or topics, such as orders or sqs:orders; * is a wildcard.")
  List<String> queues = new ArrayList<>();

  @Option(
      names = "--since",
      order = 4,
      paramLabel = "TIME",
      description =
          "Only since this time: an age (30m, 2h, 7d), 2026-01-31 or 2026-01-31T08:00; UTC by default.")
  @Nullable String since;

  @Option(
      names = "--until",
      order = 5,
      paramLabel = "TIME",
      description = "Only before this time, written as for --since.")
  @Nullable String until;

  DeadLetterFilter filter(TopicCommand command) {
    Instant from = time(command, "--since", since);
    Instant to = time(command, "--until", until);
    if (from != null && to != null && !from.isBefore(to)) {
      throw command.usage("--since must be earlier than --until");
    }
    return DeadLetterFilter.of(stripped(reasons), stripped(urns), stripped(queues), from, to);
  }

  private static List<String> stripped(List<String> names) {
    return names.stream().map(String::strip).map(NameList::unescape).toList();
  }

  private static @Nullable Instant time(
      TopicCommand command, String option, @Nullable String text) {
    if (text == null) {
      return null;
    }
    Instant time = Times.point(text, command.context.clock());
    if (time == null) {
      throw command.usage(
          option + " takes an age such as 2h, a date, or a time such as 2026-01-31T08:00");
    }
    return time;
  }
}
