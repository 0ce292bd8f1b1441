package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Bound;
import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Two sides that ran in turn, so that what slows the machine down slows both.
 *
 * @param subject the subject's runs
 * @param reference the reference's runs
 */
record Alternation(List<Move> subject, List<Move> reference) {
  /** Runs each side so many times; neither is always the one that comes after the other. */
  static Alternation of(Side subject, Side reference, int rounds, int messages, String name)
      throws Exception {
    List<Move> a = new ArrayList<>();
    List<Move> b = new ArrayList<>();
    for (int turn = 0; turn < 2 * rounds; turn++) {
      if (sideAt(turn, 2) == 0) {
        a.add(run(subject, name + "-a" + a.size(), messages));
      } else {
        b.add(run(reference, name + "-b" + b.size(), messages));
      }
    }
    return new Alternation(a, b);
  }

  /**
   * Which of several sides takes this turn, both counted from 0. Each round begins with another.
   */
  static int sideAt(int turn, int sides) {
    return (turn + turn / sides) % sides;
  }

  /** Runs one side once and says what it took. */
  static Move run(Side side, String name, int messages) throws Exception {
    Move move = side.move(name, messages);
    System.out.printf(
        Locale.ROOT,
        "%s: %d messages in %.2f s, %.0f a second, %.2f s of processor time%n",
        name,
        move.messages(),
        move.seconds(),
        move.rate(),
        move.cpu().toMillis() / 1e3);
    return move;
  }

  /** How far the runs lie apart: the highest figure less the lowest, in percent of the median. */
  static <T> double spread(List<T> runs, ToDoubleFunction<T> figure) {
    DoubleSummaryStatistics all = runs.stream().mapToDouble(figure).summaryStatistics();
    return 100 * (all.getMax() - all.getMin()) / median(runs, figure);
  }

  /** The spread of each side that ran more than once, by its column. */
  static <T> Map<String, Double> spreads(
      List<T> subject, List<T> reference, ToDoubleFunction<T> figure) {
    Map<String, Double> spreads = new TreeMap<>();
    if (subject.size() > 1) {
      spreads.put(Question.SPREAD, spread(subject, figure));
    }
    if (reference.size() > 1) {
      spreads.put(Question.OTHER_SPREAD, spread(reference, figure));
    }
    return spreads;
  }

  /** The two median rates as a row, with the spread of each side where it ran more than once. */
  Result result(
      String name, String condition, String against, Bound bound, Map<String, Double> more) {
    double rate = median(subject, Move::rate);
    double referenceRate = median(reference, Move::rate);
    Map<String, Double> all = new TreeMap<>(more);
    all.putAll(spreads(subject, reference, Move::rate));
    return new Result(
        name,
        condition,
        against,
        "messages/s",
        rate,
        referenceRate,
        rate / referenceRate,
        bound,
        all);
  }

  /** The same with {@link #cpu} beside the rates. */
  Result withCpu(String name, String condition, String against, @Nullable Bound bound) {
    return result(name, condition, against, bound, cpu());
  }

  /** The CPU a message of both sides, and its ratio, by column. */
  Map<String, Double> cpu() {
    double own = median(subject, Move::cpuMicros);
    double other = median(reference, Move::cpuMicros);
    return Map.of(Question.CPU, own, "CPU of the other", other, Question.CPU_RATIO, own / other);
  }

  /** The median of a figure. */
  static <T> double median(List<T> runs, ToDoubleFunction<T> figure) {
    double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
