package com.babelqueue.connect.benchmark.results;

import com.babelqueue.connect.benchmark.results.Question.Column;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A page with one table for each question that was asked, whichever runs have answered it. */
final class MarkdownTables {
  private static final String INTRODUCTION =
      """
      # Benchmarks

      Use these figures for a first estimate, and then measure your own set-up. The broker, Kafka and the worker shared one machine, and
      SQS and Service Bus were emulators, so a rate is often the broker's limit. For the published page, the brokers and Kafka keep
      their data on a RAM disk, and each median is of two runs of one to four seconds.

      Each figure is a median. A *ratio*, such as 0.80×, compares two set-ups that took turns in one run. *Spread* is the fastest run less
      the slowest, in percent of the median; for a ratio it is the wider of the two sides. A difference within the spread means nothing.
      The [method](../README.md) says more, and how to write this page again.
      """;

  private static final String BARE_LOOP =
      "A *bare loop* is the least code that moves the same messages with the same client libraries, without Connect.\n";

  private static final Map<String, String> BROKERS =
      Map.of(
          "sqs", "SQS",
          "rabbitmq", "RabbitMQ",
          "servicebus", "Service Bus",
          "pulsar", "Pulsar",
          "redis", "Redis",
          "artemis", "Artemis");

  /** More digits than a noisy machine can tell apart would mislead. */
  private static final MathContext DIGITS = new MathContext(2);

  private final JsonNode questions;

  /**
   * @param questions what {@code benchmarks.json} holds
   */
  MarkdownTables(JsonNode questions) {
    this.questions = questions;
  }

  @Override
  public String toString() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    page.append("\nMeasured on ").append(machines()).append(".\n");
    for (Question question : Question.values()) {
      JsonNode runs = questions.path(question.id());
      if (question.isOnThePage() && !runs.isEmpty()) {
        page.append("\n## ").append(question.title()).append("\n\n");
        String explanation =
            question.title().contains("bare loop") ? BARE_LOOP : question.explanation();
        page.append(explanation).append(explanation.isEmpty() ? "" : "\n");
        table(page, question, runs.findParents("subject"));
        page.append("\nMeasured with ").append(releases(runs)).append(".\n");
      }
    }
    return page.toString();
  }

  /** Names the machines, and if there are several, the brokers that each has measured. */
  private String machines() {
    Map<String, Set<String>> brokers = new LinkedHashMap<>();
    for (Question question : Question.values()) {
      for (Map.Entry<String, JsonNode> run : questions.path(question.id()).properties()) {
        if (question.isOnThePage()) {
          brokers
              .computeIfAbsent(machine(run.getValue().path("machine")), text -> new TreeSet<>())
              .add(withBrokersName(run.getKey().split("[ -]", 2)[0]));
        }
      }
    }
    return brokers.entrySet().stream()
        .map(machine ->
            machine.getKey()
                + (brokers.size() > 1 ? " (" + String.join(", ", machine.getValue()) + ")" : ""))
        .collect(Collectors.joining(" and on "));
  }

  private static String machine(JsonNode machine) {
    return "%d cores%s with Java %s, %s"
        .formatted(
            machine.path("cores").asInt(),
            ifKnown(" of ", machine.path("processor").asString()),
            machine.path("java").asString().split("[+-]", 2)[0],
            machine.path("os").asString());
  }

  /** Names the releases and commits that a table's rows are from. */
  private static String releases(JsonNode runs) {
    Map<String, Set<String>> commits = new LinkedHashMap<>();
    for (JsonNode machine : runs.findValues("machine")) {
      commits
          .computeIfAbsent(machine.path("release").asString(), release -> new LinkedHashSet<>())
          .add(machine.path("commit").asString());
    }
    return commits.entrySet().stream()
        .map(release ->
            release.getKey() + ifKnown(", at commit ", String.join(", ", release.getValue())))
        .collect(Collectors.joining(" and "));
  }

  private static String ifKnown(String before, String text) {
    return text.isEmpty() ? "" : before + text;
  }

  private static void table(StringBuilder page, Question question, List<JsonNode> rows) {
    boolean all = question.columns().isEmpty();
    boolean ofBrokers = question == Question.SIZES || question == Question.SIZING;
    List<Column> columns = new ArrayList<>(all ? everyFigure(rows) : question.columns());
    columns.add(0, new Column(all ? "Subject" : ofBrokers ? "Broker" : "Connector", "subject"));
    line(page, columns, Column::heading);
    line(page, columns, column -> figure(rows.getFirst(), column).isNumber() ? "---:" : "---");
    rows.forEach(row -> line(page, columns, column -> cell(row, column)));
  }

  private static List<Column> everyFigure(List<JsonNode> rows) {
    Set<Column> columns =
        new LinkedHashSet<>(
            List.of(
                new Column("Condition", "condition"),
                new Column("Value", "value"),
                new Column("Unit", "unit"),
                new Column("Against", "reference"),
                new Column("Ratio", "ratio"),
                new Column("Target", "bound")));
    for (JsonNode row : rows) {
      row.path("more").propertyNames().forEach(name -> columns.add(new Column(name, name)));
    }
    columns.removeIf(column -> column.field().equals(Question.OTHER_SPREAD));
    return List.copyOf(columns);
  }

  private static void line(
      StringBuilder page, List<Column> columns, Function<Column, String> text) {
    page.append(columns.stream().map(text).collect(Collectors.joining(" | ", "| ", " |\n")));
  }

  private static JsonNode figure(JsonNode row, Column column) {
    String field = column.field();
    JsonNode more = row.path("more");
    if (field.equals(Question.SPREAD)
        && more.path(Question.OTHER_SPREAD).asDouble() > more.path(field).asDouble()) {
      return more.get(Question.OTHER_SPREAD);
    }
    return row.has(field) ? row.get(field) : more.path(field);
  }

  private static String cell(JsonNode row, Column column) {
    JsonNode figure = figure(row, column);
    if (figure.isNumber()) {
      return column.field().endsWith("ratio")
          ? String.format(Locale.ROOT, "%.2f×", figure.asDouble())
          : number(figure.asDouble());
    }
    String text = figure.asString();
    return switch (column.field()) {
      case "subject" -> withBrokersName(text);
      case "bound" ->
          text.isEmpty() ? "" : text + (row.path("met").asBoolean() ? " met" : " **missed**");
      default -> text;
    };
  }

  private static String withBrokersName(String subject) {
    String first = subject.split("[ -]", 2)[0];
    return BROKERS.getOrDefault(first, first) + subject.substring(first.length());
  }

  private static String number(double value) {
    double rounded = BigDecimal.valueOf(value).round(DIGITS).doubleValue();
    return String.format(
        Locale.ROOT,
        rounded == 0 ? "%.0f" : rounded < 1 ? "%.2f" : rounded < 10 ? "%.1f" : "%,.0f",
        rounded);
  }
}
