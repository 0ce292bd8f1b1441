package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the example with the settings of {@code init}, at several distances from Kafka and with
 * several socket buffers on its broker. One thread.
 */
@NullMarked
record DistantKafkaBenchmark(
    String broker,
    Stage stage,
    WarmWorker worker,
    BenchmarkOptions options,
    BiConsumer<Question, Result> results) {
  private static final String EXAMPLE = "the example";
  private static final String INIT = "`init`";
  private static final String FETCH = "consumer.override.max.partition.fetch.bytes";
  private static final String DEFAULT_FETCH = "1048576";

  /** Kafka's producer underfills its first 150 batches, while it learns how well they compress. */
  private static final int LEARNING_BYTES = 300_000_000;

  /** About the bytes that a round trip carries, which size the first run of a set-up. */
  static final int OF_EXAMPLE = 120_000;

  private static final int OF_FIXED_BUFFER = 200_000;
  private static final int OF_GROWING_BUFFER = 1_000_000;

  void run(String direction) throws Exception {
    Map<String, Map<String, String>> settings = settings(direction);
    for (int bytes : options.bytesOr(20_000)) {
      Load load = Load.orders(bytes);
      String run = "kafka-" + direction + bytes;
      Side nearby = worker.with(direction, load, settings.getOrDefault(INIT, Map.of()));
      worker.warm(direction);
      double rate = pace(load).find(nearby, run + "-warm", options.warmUp() / 4.0).rate();
      for (String buffers : options.buffers()) {
        stage.distantKafka().useBuffers(buffers);
        List<DistantSetup> setups = new ArrayList<>();
        for (int millis : options.tunedDistances()) {
          // The broker's buffers make no difference nearby.
          if (millis > 0 || buffers.equals(options.buffers().getFirst())) {
            settings.forEach((label, own) -> {
              int untimed = untimedBytes(direction, label, own, millis, buffers) / bytes;
              Pace pace = pace(load);
              pace.expect(Math.min(rate, carried(label, buffers) * 1e3 / millis / bytes));
              setups.add(
                  new DistantSetup(
                      label, millis, side(direction, load, millis, own, untimed), pace));
            });
          }
        }
        DistantSetup.takeTurns(setups, options.rounds(), run + "-" + buffers);
        for (int i = 0; i < setups.size(); i += settings.size()) {
          report(direction, load, buffers, setups.subList(i, i + settings.size()));
        }
      }
    }
  }

  /** By label, the example's first. */
  private Map<String, Map<String, String>> settings(String direction)
      throws IOException, InterruptedException {
    Map<String, String> init = InitSettings.of(stage.distantKafka().server(), broker, direction, 1);
    init.keySet().removeIf(key -> !key.contains(".override."));
    Map<String, Map<String, String>> settings = new LinkedHashMap<>();
    settings.put(EXAMPLE, Map.of());
    settings.put(INIT, init);
    if (direction.equals("source")) {
      for (Map<String, String> changes : options.producers()) {
        Map<String, String> other = new HashMap<>(init);
        changes.forEach((key, value) -> other.put("producer.override." + key, value));
        settings.put(DistantSetup.labelOf(changes), other);
      }
    }
    return settings;
  }

  private Pace pace(Load load) {
    return new Pace(options.seconds(), options.messages(), load.bytes());
  }

  private static int carried(String label, String buffers) {
    if (label.equals(EXAMPLE)) {
      return OF_EXAMPLE;
    }
    return buffers.equals(DistantKafka.DEFAULT_BUFFERS) ? OF_FIXED_BUFFER : OF_GROWING_BUFFER;
  }

  /** What passes before the clock starts. */
  private int untimedBytes(
      String direction, String label, Map<String, String> own, int millis, String buffers) {
    if (options.messages() > 0) {
      return 0;
    }
    if (direction.equals("sink")) {
      return firstFetchBytes(own);
    }
    // The size of a batch is the limit only where a round trip can carry a large one.
    return millis > 0 && carried(label, buffers) == OF_GROWING_BUFFER ? LEARNING_BYTES : 0;
  }

  /** What has crossed the link to a sink before its first message arrives. */
  static int firstFetchBytes(Map<String, String> sink) {
    return Integer.parseInt(sink.getOrDefault(FETCH, DEFAULT_FETCH)) / 10 * 9;
  }

  private Side side(String direction, Load load, int millis, Map<String, String> own, int untimed) {
    Map<String, String> settings = new HashMap<>(stage.distantKafka().overrides(millis));
    settings.putAll(own);
    Side side = worker.with(direction, load, settings, all -> all.after(untimed));
    return (run, messages) -> side.move(run, untimed + messages);
  }

  /** The set-ups of one distance, the example's first. */
  private void report(String direction, Load load, String buffers, List<DistantSetup> setups) {
    for (DistantSetup setup : setups.subList(1, setups.size())) {
      String condition =
          String.join(", ", load.size(), setup.distance(), buffers)
              + (setup.label().equals(INIT) ? "" : ", with " + setup.label());
      results.accept(
          direction.equals("source") ? Question.PRODUCER : Question.KAFKA_DISTANCE,
          new Alternation(setup.moves(), setups.getFirst().moves())
              .withCpu(options.run(broker) + " " + direction, condition, EXAMPLE, null));
    }
  }
}
