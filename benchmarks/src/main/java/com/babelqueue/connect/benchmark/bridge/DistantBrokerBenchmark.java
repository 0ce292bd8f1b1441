package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Compares an example at each distance from its broker with the nearest one. One thread. */
@NullMarked
record DistantBrokerBenchmark(
    String name, Stage stage, BenchmarkOptions options, BiConsumer<Question, Result> results) {
  private static final String EXAMPLE = "the example";

  void run(String direction) throws Exception {
    List<Integer> distances = options.distances();
    List<Map<String, String>> variants = new ArrayList<>(List.of(Map.of()));
    variants.addAll(options.variants());
    for (int bytes : options.distantBytes()) {
      Load load = Load.orders(bytes);
      String run = "distance-" + direction + bytes;
      double rate =
          pace(load)
              .find(side(direction, load, 0, Map.of()), run + "-warm", options.warmUp())
              .rate();
      List<DistantSetup> setups = new ArrayList<>();
      for (Map<String, String> settings : variants) {
        for (int millis : distances) {
          Pace pace = pace(load);
          // A variant may be many times slower at a distance. Its second run has the right length.
          pace.expect(settings.isEmpty() || millis == 0 ? rate : rate / 10);
          String label = settings.isEmpty() ? EXAMPLE : DistantSetup.labelOf(settings);
          setups.add(
              new DistantSetup(label, millis, side(direction, load, millis, settings), pace));
        }
      }
      DistantSetup.takeTurns(setups, options.rounds(), run);
      for (int i = 0; i < setups.size(); i++) {
        DistantSetup setup = setups.get(i);
        DistantSetup nearest = setups.get(i - i % distances.size());
        if (setup.millis() > nearest.millis()) {
          String condition = load.size() + ", " + setup.distance() + ", " + setup.label();
          results.accept(
              Question.BROKER_DISTANCE,
              new Alternation(setup.moves(), nearest.moves())
                  .withCpu(name + " " + direction, condition, nearest.distance(), null));
        }
      }
    }
  }

  private Pace pace(Load load) {
    return new Pace(options.seconds(), options.messages(), load.bytes());
  }

  private Side side(String direction, Load load, int millis, Map<String, String> settings) {
    Side side =
        stage.connector(direction, stage.worker(), settings, load, UnaryOperator.identity());
    return (run, messages) -> {
      stage.distance(millis);
      return side.move(run, messages);
    };
  }
}
