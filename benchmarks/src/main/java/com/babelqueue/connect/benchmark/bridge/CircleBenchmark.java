package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.results.Failures;
import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Measures a {@link Circle} of each size at each distance on a warm worker, in turns with workers
 * of another build or with other JVM flags. One thread, and one for each start.
 */
@NullMarked
final class CircleBenchmark {
  /** A backlog is more than source and sink have in flight, so that one of them always has work. */
  private static final int MOST_MESSAGES = 30_000;

  private static final int MOST_BYTES = 128_000_000;

  /** After the first size, only some code is compiled again, and the heap finds its new size. */
  private static final int LATER_WARM_UPS = 4;

  private static final String OWN = "this build";
  private static final String OTHER = "the other build";

  private final String broker;
  private final Stage stage;
  private final BenchmarkOptions options;
  private final BiConsumer<Question, Result> results;
  private final Map<String, Map<String, String>> init = new HashMap<>();

  /** How many there were, for the names of topics and queues. */
  private int circles;

  CircleBenchmark(
      String broker, Stage stage, BenchmarkOptions options, BiConsumer<Question, Result> results) {
    this.broker = broker;
    this.stage = stage;
    this.options = options;
    this.results = results;
  }

  /**
   * This build has the stage's worker, so no part should come before a comparison.
   *
   * @param forThePage whether its own figures are kept too
   */
  void run(boolean forThePage) throws Exception {
    for (String direction : List.of("source", "sink")) {
      init.put(
          direction,
          InitSettings.of(stage.distantKafka().server(), broker, direction, Circle.PARTITIONS));
    }
    Map<String, BenchedWorker> workers = new LinkedHashMap<>();
    try {
      workers.put(OWN, stage.worker());
      if (options.hasOther() || (!forThePage && options.flags().isEmpty())) {
        workers.put(OTHER, stage.workerLikeOwn(options.other(), List.of()));
      }
      for (List<String> flags : options.flags()) {
        workers.put(String.join(" ", flags), stage.workerLikeOwn(options.build(), flags));
      }
      if (options.profiles().isPresent()) {
        // A JVM's first recording discards compiled code, so it must not be that of the rounds.
        for (BenchedWorker worker : workers.values()) {
          WorkerFigures.jcmd(worker.pid(), "JFR.start", "settings=profile", "maxsize=16M");
        }
      }
      int limit = options.longestWarmUp();
      for (int bytes : options.bytes()) {
        for (int millis : options.circleDistances(forThePage)) {
          if (millis > 0 && !options.farBytes().contains(bytes)) {
            continue;
          }
          stage.distance(millis);
          Load load = Load.orders(bytes);
          report(measure(workers, load, millis, limit, forThePage), load, millis, forThePage);
          limit = options.longestWarmUp() / LATER_WARM_UPS;
        }
      }
    } finally {
      stage.worker().thaw();
      workers.remove(OWN);
      workers.values().forEach(BenchedWorker::close);
    }
  }

  private List<Contender> measure(
      Map<String, BenchedWorker> workers, Load load, int millis, int limit, boolean forThePage)
      throws Exception {
    int backlog =
        options.messages() > 0
            ? options.messages()
            : Math.min(MOST_MESSAGES, MOST_BYTES / load.bytes());
    long begin = System.nanoTime();
    List<Contender> all = new ArrayList<>();
    for (Map.Entry<String, BenchedWorker> worker : workers.entrySet()) {
      String name = "circle-" + circles++;
      Circle circle = stage.circle(worker.getValue(), name, load, backlog);
      all.add(new Contender(worker.getKey(), worker.getValue(), circle));
    }
    start(all, load, backlog);
    long started = System.nanoTime();
    warmUp(all, limit);
    long warm = System.nanoTime();
    takeTurns(all, load.bytes() + "-" + millis + "ms", forThePage && millis == 0);
    long measured = System.nanoTime();
    all.forEach(one -> one.worker().thaw());
    all.forEach(one -> one.circle().stop());
    Failures failures = new Failures();
    for (Contender one : all) {
      failures.attempt(one.label(), one.circle()::finish);
    }
    failures.check();
    System.out.printf(
        Locale.ROOT,
        "All %d messages are there once. Start %.0f s, warm-up %.0f s, rounds %.0f s, check %.0f s%n",
        backlog,
        (started - begin) / 1e9,
        (warm - started) / 1e9,
        (measured - warm) / 1e9,
        (System.nanoTime() - measured) / 1e9);
    return all;
  }

  /** At the same time, since one that circled during the others' start would be warmer. */
  private void start(List<Contender> all, Load load, int backlog) throws Exception {
    List<Future<?>> starts = new ArrayList<>();
    for (Contender one : all) {
      Map<String, String> source = settings("source", one.circle().name(), load, backlog);
      Map<String, String> sink = settings("sink", one.circle().name(), load, backlog);
      starts.add(
          CompletableFuture.runAsync(
              () -> one.circle().start(source, sink), start -> new Thread(start).start()));
    }
    for (Future<?> start : starts) {
      start.get(Watch.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    for (Contender one : all) {
      one.circle().awaitFlow();
    }
  }

  private Map<String, String> settings(String direction, String name, Load load, int backlog) {
    Map<String, String> settings = new HashMap<>(init.get(direction));
    settings.putAll(stage.settings(direction, name));
    // The other build may have other defaults.
    settings.putAll(load.settings());
    if (broker.equals("redis")) {
      String type = options.connectorSettings().getOrDefault("redis.queue.type", "stream");
      settings.put("redis.queue.type", type);
      if (type.equals("stream") && direction.equals("sink")) {
        // A stream keeps what was read. No more than the backlog can be unread.
        settings.put("redis.stream.max.length", Integer.toString(2 * backlog));
      }
    }
    return settings;
  }

  /** All run for equally long, until each has been steady or has had so many seconds. */
  private void warmUp(List<Contender> all, int limit) throws Exception {
    Set<String> steady = new HashSet<>();
    int seconds = options.circleSeconds();
    all.forEach(one -> WorkerFigures.prioritizeCompilers(one.worker().pid()));
    for (int run = 0; run < limit && steady.size() < all.size(); run += 2 * seconds) {
      for (Contender one : all) {
        giveTurn(all, one);
        Interval first = watch(one, "warm-up");
        if (Steadiness.isReached(first, watch(one, "warm-up"))) {
          steady.add(one.label());
        }
      }
    }
    for (Contender one : all) {
      if (!steady.contains(one.label())) {
        System.out.printf("NOT STEADY within %d s: %s. Raise steady=%n", limit, one.label());
      }
    }
  }

  private void takeTurns(List<Contender> all, String condition, boolean withHeap) throws Exception {
    Optional<Path> profiles = options.profiles();
    for (int turn = 0; turn < options.rounds() * all.size(); turn++) {
      int side = Alternation.sideAt(turn, all.size());
      Contender one = all.get(side);
      giveTurn(all, one);
      if (one.rounds() == 0 && profiles.isPresent()) {
        WorkerFigures.jcmd(one.worker().pid(), "JFR.start", "name=rounds", "settings=profile");
      }
      one.add(watch(one, "round " + (one.rounds() + 1)));
      if (one.rounds() == options.rounds() && profiles.isPresent()) {
        Path file =
            Files.createDirectories(profiles.get())
                .resolve(broker + "-" + condition + "-" + side + ".jfr");
        WorkerFigures.jcmd(one.worker().pid(), "JFR.stop", "name=rounds", "filename=" + file);
        System.out.println("The profile of " + one.label() + " is " + file);
      }
      if (one.rounds() == options.rounds() && withHeap) {
        one.measureHeap();
      }
    }
  }

  private static void giveTurn(List<Contender> all, Contender next) throws InterruptedException {
    for (Contender one : all) {
      if (!one.equals(next)) {
        one.circle().rest();
      }
    }
    next.circle().resume();
  }

  private Interval watch(Contender one, String what) throws Exception {
    Interval interval = one.circle().watch(options.circleSeconds());
    System.out.printf(
        Locale.ROOT,
        "  %s, %s: %.0f a second, %.1f us each, collector %.0f%%, compiler %.0f%% of a core%n",
        what,
        one.label(),
        interval.rate(),
        interval.cpuMicros(),
        interval.collectorPercent(),
        interval.compilerPercent());
    return interval;
  }

  private void report(List<Contender> all, Load load, int millis, boolean forThePage) {
    String name = options.run(broker);
    String condition = load.size() + (millis == 0 ? "" : ", round trip " + millis + " ms");
    Contender own = all.getFirst();
    if (forThePage) {
      double rate = own.median(Interval::rate);
      Map<String, Double> more = own.figures();
      more.put(Question.MEGABYTES, rate * load.bytes() / 1e6);
      results.accept(
          millis == 0 ? Question.SIZES : Question.DISTANT_SIZES,
          new Result(name, condition, "itself", "messages/s", rate, rate, 1, null, more));
    }
    for (Contender one : all.subList(1, all.size())) {
      if (one.label().equals(OTHER)) {
        results.accept(Question.OTHER_SIZES, compare(own, one, name, condition));
      } else {
        results.accept(Question.FLAGS, compare(one, own, name, condition + ", " + one.label()));
      }
    }
    all.forEach(one -> System.out.println("= " + name + ", " + condition + ", " + one.summary()));
    for (Contender one : all.subList(1, all.size())) {
      String ratios = one.label().equals(OTHER) ? own.against(one) : one.against(own);
      System.out.println("= " + name + ", " + condition + ", " + ratios);
    }
  }

  private static Result compare(
      Contender subject, Contender reference, String name, String condition) {
    Alternation both = new Alternation(subject.moves(), reference.moves());
    Map<String, Double> more = subject.figures();
    reference.figures().forEach((figure, value) -> more.put("the other's " + figure, value));
    more.putAll(both.cpu());
    return both.result(name, condition, reference.label(), null, more);
  }
}
