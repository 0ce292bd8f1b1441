package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Bound;
import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Compares a connector with more tasks, another format or another build. One thread. */
final class ExampleBenchmark {
  /** A queue is read by one task, so there are as many queues as the most tasks. */
  private static final List<Integer> TASKS = List.of(1, 2, 4);

  private final String name;
  private final Stage stage;
  private final BenchmarkOptions options;
  private final BiConsumer<Question, Result> results;
  private final WarmWorker worker;

  ExampleBenchmark(
      String name,
      Stage stage,
      WarmWorker worker,
      BenchmarkOptions options,
      BiConsumer<Question, Result> results) {
    this.name = name;
    this.stage = stage;
    this.worker = worker;
    this.options = options;
    this.results = results;
  }

  private long endOfMinute() {
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(options.minute());
  }

  private String firstSeconds() {
    return "first " + options.minute() + " s";
  }

  void tasks() throws Exception {
    int messages = worker.warm("source");
    int queues = Collections.max(TASKS);
    Map<Integer, List<Move>> runs = new HashMap<>();
    for (int i = 0; i < options.rounds() * TASKS.size(); i++) {
      int tasks = TASKS.get(Alternation.sideAt(i, TASKS.size()));
      runs.computeIfAbsent(tasks, _ -> new ArrayList<>())
          .add(
              Alternation.run(
                  stage.connectorSource(queues, tasks), "tasks" + tasks + "-" + i, messages));
    }
    for (int tasks : TASKS.subList(1, TASKS.size())) {
      add(
          Question.TASKS,
          new Alternation(runs.get(tasks), runs.get(1)),
          "source",
          queues + " queues, tasks.max=" + tasks,
          "tasks.max=1",
          null);
    }
  }

  void rawFormat(String direction) throws Exception {
    Side raw = stage.connector(direction, stage.worker(), Map.of("message.format", "raw"));
    Side envelopes =
        stage.connector(direction, stage.worker(), Map.of("message.format", "babelqueue"));
    String run = "format-" + direction;
    Pace pace = pace();
    pace.find(raw, run + "-raw", options.warmUp());
    pace.find(envelopes, run + "-envelopes", options.warmUp());
    add(
        Question.RAW_FORMAT,
        Alternation.of(raw, envelopes, options.rounds(), pace.messages(), run),
        direction,
        "raw",
        "babelqueue",
        Bound.atLeast(1));
  }

  /**
   * Both get a new worker and the same runs, so that neither is compiled further than the other.
   */
  void otherBuild(String direction) throws Exception {
    // Every release has this format.
    Map<String, String> format = Map.of("message.format", "babelqueue");
    try (BenchedWorker own = stage.newWorker(UnaryOperator.identity());
        BenchedWorker other = stage.newWorker(options.other(), UnaryOperator.identity())) {
      Side subject = stage.connector(direction, own, format);
      Side reference = stage.connector(direction, other, format);
      Pace pace = pace();
      stage.distance(0);
      firstMinuteCpu(direction, subject, reference, pace);
      for (int millis : options.distances()) {
        stage.distance(millis);
        String run = "build-" + direction + millis;
        Alternation.run(subject, run + "-own", pace.messages());
        pace.step(reference, run + "-other");
        add(
            Question.OTHER_BUILD,
            Alternation.of(subject, reference, options.rounds(), pace.messages(), run),
            direction,
            "round trip " + millis + " ms",
            "the other build",
            null);
      }
    }
  }

  private void firstMinuteCpu(String direction, Side subject, Side reference, Pace pace)
      throws Exception {
    List<Move> own = new ArrayList<>();
    List<Move> other = new ArrayList<>();
    long end = endOfMinute();
    for (int i = 0; i == 0 || System.nanoTime() - end < 0; i++) {
      own.add(Alternation.run(subject, "new-" + direction + i, pace.messages()));
      other.add(pace.step(reference, "new-other-" + direction + i));
    }
    double used = Move.sum(own).cpuMicros();
    double otherUsed = Move.sum(other).cpuMicros();
    results.accept(
        Question.FIRST_MINUTE_CPU,
        new Result(
            name + " " + direction,
            firstSeconds() + ", " + Move.sum(own).messages() + " messages",
            "the other build",
            "µs a message",
            used,
            otherUsed,
            used / otherUsed,
            null,
            Map.of()));
  }

  private Pace pace() {
    return new Pace(options.seconds(), options.messages());
  }

  private void add(
      Question question,
      Alternation runs,
      String direction,
      String condition,
      String reference,
      Bound bound) {
    results.accept(question, runs.withCpu(name + " " + direction, condition, reference, bound));
  }
}
