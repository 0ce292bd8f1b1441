package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Question;
import java.io.IOException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** One side of {@link CircleBenchmark}: a worker's circle and its measured rounds. One thread. */
@NullMarked
final class Contender {
  private final String label;
  private final BenchedWorker worker;
  private final Circle circle;
  private final List<Interval> rounds = new ArrayList<>();
  private OptionalDouble heapMib = OptionalDouble.empty();
  private double residentMib;

  Contender(String label, BenchedWorker worker, Circle circle) {
    this.label = label;
    this.worker = worker;
    this.circle = circle;
  }

  String label() {
    return label;
  }

  BenchedWorker worker() {
    return worker;
  }

  Circle circle() {
    return circle;
  }

  int rounds() {
    return rounds.size();
  }

  /** Keeps a round that has just ended. */
  void add(Interval round) {
    if (round.move().messages() == 0) {
      throw new IllegalStateException("No message came round with " + label + ". Raise seconds=");
    }
    rounds.add(round);
    residentMib = WorkerFigures.residentMib(worker.pid());
  }

  /** After the last round, since a full collection also shrinks the heap. */
  void measureHeap() throws IOException {
    heapMib = OptionalDouble.of(worker.liveHeapMib());
  }

  List<Move> moves() {
    return rounds.stream().map(Interval::move).toList();
  }

  double median(ToDoubleFunction<Interval> figure) {
    return Alternation.median(rounds, figure);
  }

  /** All beside the rate, by column. */
  Map<String, Double> figures() {
    Map<String, Double> figures =
        new TreeMap<>(Alternation.spreads(rounds, List.of(), Interval::rate));
    figures.put(Question.CPU, median(Interval::cpuMicros));
    figures.put(Question.COLLECTOR, median(Interval::collectorPercent));
    figures.put("compiler, % of a core", median(Interval::compilerPercent));
    heapMib.ifPresent(mib -> figures.put(Question.HEAP, mib));
    figures.put("resident, MiB", residentMib);
    return figures;
  }

  String summary() {
    return String.format(
        Locale.ROOT,
        "%s: %.0f a second (spread %.0f%%), CPU %.1f us (spread %.0f%%), collector %.0f%%,"
            + " compiler %.0f%% of a core, resident %.0f MiB%s",
        label,
        median(Interval::rate),
        Alternation.spread(rounds, Interval::rate),
        median(Interval::cpuMicros),
        Alternation.spread(rounds, Interval::cpuMicros),
        median(Interval::collectorPercent),
        median(Interval::compilerPercent),
        residentMib,
        heapMib.isEmpty() ? "" : ", live heap " + Math.round(heapMib.getAsDouble()) + " MiB");
  }

  /** The ratios of the medians, each with the lowest and the highest ratio of a round. */
  String against(Contender other) {
    return "%s against %s: rate %s, CPU %s"
        .formatted(
            label, other.label, ratio(other, Interval::rate), ratio(other, Interval::cpuMicros));
  }

  private String ratio(Contender other, ToDoubleFunction<Interval> figure) {
    DoubleSummaryStatistics ratios =
        IntStream.range(0, rounds.size())
            .mapToDouble(i ->
                figure.applyAsDouble(rounds.get(i)) / figure.applyAsDouble(other.rounds.get(i)))
            .summaryStatistics();
    return String.format(
        Locale.ROOT,
        "%.2f (%.2f to %.2f)",
        median(figure) / other.median(figure),
        ratios.getMin(),
        ratios.getMax());
  }
}
