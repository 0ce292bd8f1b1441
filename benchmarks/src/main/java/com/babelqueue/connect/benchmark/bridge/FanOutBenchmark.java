package com.babelqueue.connect.benchmark.bridge;

import static java.util.stream.Collectors.joining;

import com.babelqueue.connect.benchmark.results.Bound;
import com.babelqueue.connect.benchmark.results.Result;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares the example's producer overrides with none, for a source that writes many partitions at
 * once. Each of them takes a whole batch from the producer's buffer, so large batches run out. One
 * thread.
 */
final class FanOutBenchmark {
  private static final int PARTITIONS = 200;
  private static final int TOPICS = 300;

  /** A run that is sized by time would consist of the producer's first request for each topic. */
  private static final int MESSAGES = 40_000;

  private static final String OVERRIDE = "producer.override.";
  private static final String EXAMPLE = "the example";
  private static final String NONE = "no overrides";

  private final TestBroker broker;
  private final BenchedTopics topics;
  private final BenchedQueues queues;
  private final BenchedWorker worker;
  private final BenchmarkOptions options;

  /** Where records go, and the settings that send them there. */
  private record Target(
      String name, List<TopicPartition> partitions, Map<String, String> routing) {}

  FanOutBenchmark(
      TestBroker broker,
      BenchedTopics topics,
      BenchedQueues queues,
      BenchedWorker worker,
      BenchmarkOptions options) {
    this.broker = broker;
    this.topics = topics;
    this.queues = queues;
    this.worker = worker;
    this.options = options;
  }

  void run(String name, Consumer<Result> results) throws Exception {
    List<Target> targets =
        List.of(
            new Target(
                PARTITIONS + " keyed partitions",
                topics.create(List.of("keyed"), PARTITIONS),
                Map.of("kafka.topic", "keyed", "kafka.key", "id")),
            new Target(
                TOPICS + " topics",
                topics.create(IntStream.range(0, TOPICS).mapToObj(i -> "order-" + i).toList(), 1),
                Map.of(
                    "kafka.topic",
                    "order-${body.data.order_id}",
                    "kafka.topic.allowed",
                    "order-*")));
    for (Target target : targets) {
      Await.until(
          "Kafka leads " + target.name(),
          Duration.ofMinutes(2),
          () -> topics.size(target.partitions()) == 0);
      compare(name, target, results);
    }
  }

  private void compare(String name, Target target, Consumer<Result> results) throws Exception {
    Map<String, Map<String, String>> overrides = overrides();
    List<String> sides = List.copyOf(overrides.keySet());
    String run = target.name().replace(' ', '-');
    Pace pace =
        new Pace(options.seconds(), options.messages() == 0 ? MESSAGES : options.messages());
    pace.find(side(target, overrides.get(NONE)), run + "-warm", options.warmUp());
    Map<String, List<Move>> moves = new HashMap<>();
    for (int i = 0; i < options.rounds() * sides.size(); i++) {
      String side = sides.get(Alternation.sideAt(i, sides.size()));
      moves
          .computeIfAbsent(side, _ -> new ArrayList<>())
          .add(Alternation.run(side(target, overrides.get(side)), run + "-" + i, pace.messages()));
    }
    for (String side : sides.subList(1, sides.size())) {
      results.accept(
          new Alternation(moves.get(side), moves.get(NONE))
              .result(
                  name + " source",
                  target.name() + ", " + side,
                  NONE,
                  side.equals(EXAMPLE) ? Bound.atLeast(1) : null,
                  Map.of()));
    }
  }

  /**
   * By their label, {@link #NONE} first. It names Kafka's defaults, or the example's would apply.
   */
  private Map<String, Map<String, String>> overrides() {
    Map<String, String> example =
        BenchedWorker.exampleOf(broker.source("any", broker.address()).get("connector.class"));
    Map<String, String> defaults = new HashMap<>(example);
    ProducerConfig.configDef()
        .defaultValues()
        .forEach((key, value) -> defaults.replace(OVERRIDE + key, String.valueOf(value)));
    Map<String, Map<String, String>> overrides = new LinkedHashMap<>();
    overrides.put(NONE, defaults);
    overrides.put(EXAMPLE, example);
    for (Map<String, String> producer : options.producers()) {
      Map<String, String> other = new HashMap<>(defaults);
      producer.forEach((key, value) -> other.put(OVERRIDE + key, value));
      overrides.put(producer.entrySet().stream().map(String::valueOf).collect(joining(" ")), other);
    }
    return overrides;
  }

  private Side side(Target target, Map<String, String> overrides) {
    return (run, messages) -> {
      List<String> queue = List.of(run);
      broker.createQueue(run);
      queues.fill(queue, messages, number -> Envelopes.ofOrder(number, number % TOPICS));
      long before = topics.size(target.partitions());
      WorkerFigures.awaitRest();
      Map<String, String> settings = new HashMap<>(broker.source(run, broker.address()));
      settings.putAll(target.routing());
      settings.putAll(overrides);
      worker.post(run, settings, 1);
      Move move =
          Crossing.of(messages, () -> topics.size(target.partitions()) - before)
              .watch(worker.pid(), () -> worker.checkHealth(run));
      queues.awaitSettled(queue);
      worker.remove(run);
      return move;
    };
  }
}
