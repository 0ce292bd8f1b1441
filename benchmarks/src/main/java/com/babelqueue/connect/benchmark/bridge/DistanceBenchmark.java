package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Times an example for each size of body: nearby, with a distant Kafka, and with a distant broker.
 * One thread.
 */
@NullMarked
record DistanceBenchmark(
    String name,
    Stage stage,
    WarmWorker worker,
    BenchmarkOptions options,
    BiConsumer<Question, Result> results) {

  /** About the bytes that cost a connector as much as one more message does. */
  private static final int MESSAGE_COST_BYTES = 3_000;

  /** The round trips to Kafka and to the broker, in milliseconds. At most one is above 0. */
  private record Links(int kafka, int broker) {
    String label() {
      return kafka > 0
          ? Question.kafkaAt(kafka)
          : broker > 0 ? Question.brokerAt(broker) : "nearby";
    }
  }

  void run(String direction) throws Exception {
    double usualRate = (double) worker.warm(direction) / options.seconds();
    for (int bytes : options.bytesOr(330, 2_000, 20_000)) {
      Load load = Load.orders(bytes).onPartitions(options.partitions());
      double rate = usualRate / (1 + (double) bytes / MESSAGE_COST_BYTES);
      List<Map<String, String>> variants = new ArrayList<>(List.of(Map.of()));
      variants.addAll(options.variants());
      List<Links> links = links();
      List<DistantSetup> setups = new ArrayList<>();
      for (Map<String, String> variant : variants) {
        for (Links link : links) {
          Pace pace = new Pace(options.seconds(), options.messages(), bytes);
          pace.expect(
              Math.min(rate, DistantKafkaBenchmark.OF_EXAMPLE * 1e3 / link.kafka() / bytes));
          setups.add(
              new DistantSetup(
                  link.label(),
                  link.kafka() + link.broker(),
                  side(direction, load, link, variant),
                  pace));
        }
      }
      DistantSetup.takeTurns(setups, options.rounds(), "distance-" + direction + bytes);
      for (int i = 0; i < variants.size(); i++) {
        String condition =
            load.size() + (i == 0 ? "" : ", with " + DistantSetup.labelOf(variants.get(i)));
        report(direction, condition, setups.subList(i * links.size(), (i + 1) * links.size()));
      }
    }
  }

  /** The nearby set-up comes first. */
  private List<Links> links() {
    List<Links> links = new ArrayList<>(List.of(new Links(0, 0)));
    options.kafkaDistances().forEach(millis -> links.add(new Links(millis, 0)));
    options.distances().forEach(millis -> links.add(new Links(0, millis)));
    return links.stream().distinct().toList();
  }

  private Side side(String direction, Load load, Links link, Map<String, String> variant) {
    Map<String, String> settings = new HashMap<>(stage.distantKafka().overrides(link.kafka()));
    settings.putAll(load.spreadingKey(direction));
    settings.putAll(variant);
    int untimed =
        direction.equals("sink") && link.kafka() > 0 && options.messages() == 0
            ? DistantKafkaBenchmark.firstFetchBytes(settings) / load.bytes()
            : 0;
    Side side =
        stage.connector(direction, stage.worker(), settings, load, all -> all.after(untimed));
    return (run, messages) -> {
      stage.distance(link.broker());
      return side.move(run, untimed + messages);
    };
  }

  private void report(String direction, String condition, List<DistantSetup> setups) {
    Map<String, Double> more = new TreeMap<>();
    for (DistantSetup setup : setups) {
      more.put(setup.label(), Alternation.median(setup.moves(), Move::rate));
      Alternation.spreads(setup.moves(), List.of(), Move::rate)
          .forEach((column, spread) -> more.merge(column, spread, Math::max));
    }
    List<Move> nearby = setups.getFirst().moves();
    more.put(Question.CPU, Alternation.median(nearby, Move::cpuMicros));
    double rate = Alternation.median(nearby, Move::rate);
    results.accept(
        Question.DISTANCE,
        new Result(
            name + " " + direction, condition, "itself", "messages/s", rate, rate, 1, null, more));
  }
}
