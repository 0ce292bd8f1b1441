package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import com.babelqueue.connect.harness.TempDirectory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Compares an example with itself under other conditions: a new worker, TLS, many partitions, Avro,
 * a deep backlog. One thread.
 */
@NullMarked
final class ConditionsBenchmark {

  private static final int DEEPER = 10;
  private static final int PARTITIONS = 200;

  private final String name;
  private final Stage stage;
  private final WarmWorker worker;
  private final BenchmarkOptions options;
  private final BiConsumer<Question, Result> results;

  /** By direction, the runs of the worker's first minute. */
  private final Map<String, List<Move>> cold = new HashMap<>();

  ConditionsBenchmark(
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

  /** The directions take turns. The minute also passes while queues and topics are filled. */
  void firstMinute() throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.minute());
    for (int i = 0; i == 0 || System.nanoTime() - end < 0; i++) {
      for (String direction : options.directions()) {
        cold.computeIfAbsent(direction, _ -> new ArrayList<>())
            .add(worker.step(direction, "cold-" + direction + i));
      }
    }
  }

  void steadyState(String direction) throws Exception {
    List<Move> steady = new ArrayList<>();
    for (int i = 0; i < options.rounds(); i++) {
      steady.add(worker.step(direction, "steady-" + direction + i));
    }
    Move first = Move.sum(cold.getOrDefault(direction, List.of()));
    results.accept(
        Question.FIRST_MINUTE,
        new Alternation(List.of(first), steady)
            .withCpu(subject(direction), "first " + options.minute() + " s", "steady state", null));
  }

  /** Both sides pass a proxy, so that they differ in the encryption alone. */
  void tls(String direction) throws Exception {
    Side encrypted = worker.with(direction, Load.ORDERS, stage.encrypted());
    compare(
        Question.TLS,
        direction,
        "TLS",
        encrypted,
        "no TLS",
        worker.with(direction, Load.ORDERS, stage.proxied()));
  }

  void partitions(String direction) throws Exception {
    Load load = Load.ORDERS.onPartitions(PARTITIONS);
    Side spread = worker.with(direction, load, load.spreadingKey(direction));
    compare(
        Question.PARTITIONS,
        direction,
        PARTITIONS + " partitions",
        spread,
        "one partition",
        worker.usual(direction));
  }

  /** With the settings of docs/avro.md. */
  void avro(String direction) throws Exception {
    try (TempDirectory files = TempDirectory.create("avro")) {
      Map<String, String> sink = new HashMap<>();
      sink.put("message.format", "raw");
      sink.put("value.converter", "io.apicurio.registry.utils.converter.AvroConverter");
      sink.put("value.converter.apicurio.registry.url", options.registry());
      Map<String, String> source = new HashMap<>(sink);
      source.put("value.converter.apicurio.registry.auto-register", "true");
      source.put("transforms", "json");
      source.put("transforms.json.type", "com.babelqueue.connect.transforms.ParseJson");
      source.put(
          "transforms.json.schema.file", files.write("order.json", Load.ORDER_SCHEMA).toString());
      source.put("transforms.json.schema.types", "full");
      source.put("transforms.json.unknown.members", "drop");
      sink.put("json.style", "plain");
      Side avro =
          direction.equals("source")
              ? worker.with(direction, Load.ORDERS, source)
              : stage.sinkAfterSource(source, sink, Load.ORDERS);
      compare(Question.AVRO, direction, "Avro", avro, "bytes", worker.usual(direction));
    }
  }

  /** A usual run is too short to be timed after its heap was read, so another one tells that. */
  void backlog(String direction) throws Exception {
    int usual = worker.warm(direction);
    int messages = options.messages() == 0 ? usual / 2 : usual;
    Map<String, Double> heaps = new TreeMap<>();
    double shallowHeap = worker.heap(direction, Load.ORDERS, messages);
    Side deep =
        worker.withHeap(
            direction,
            Load.ORDERS,
            mib -> heaps.merge(Question.HEAP_RATIO, mib / shallowHeap, Math::max));
    Alternation runs =
        Alternation.of(
            (run, few) -> deep.move(run, DEEPER * few),
            worker.usual(direction),
            options.rounds(),
            messages,
            "deep-" + direction);
    heaps.putAll(runs.cpu());
    results.accept(
        Question.BACKLOG,
        runs.result(
            subject(direction),
            DEEPER * messages + " messages",
            messages + " messages",
            null,
            heaps));
  }

  /**
   * Each side moves as many messages as take it the usual time, since their rates differ widely.
   */
  private void compare(
      Question question, String direction, String condition, Side side, String against, Side usual)
      throws Exception {
    int messages = worker.warm(direction);
    String run = question.name() + "-" + direction;
    Pace pace = new Pace(options.seconds(), options.messages());
    pace.expect(messages / 8.0 / options.seconds());
    pace.find(side, run + "-warm", options.warmUp() / 2.0);
    Alternation runs = new Alternation(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < options.rounds() * 2; i++) {
      if (Alternation.sideAt(i, 2) == 0) {
        runs.subject().add(pace.step(side, run + "-" + i));
      } else {
        runs.reference().add(worker.pace(direction).step(usual, run + "-usual" + i));
      }
    }
    results.accept(question, runs.withCpu(subject(direction), condition, against, null));
  }

  private String subject(String direction) {
    return name + " " + direction;
  }
}
