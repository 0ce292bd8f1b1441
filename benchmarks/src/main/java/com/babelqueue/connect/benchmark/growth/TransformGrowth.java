package com.babelqueue.connect.benchmark.growth;

import com.babelqueue.connect.benchmark.growth.Growth.Need;
import com.babelqueue.connect.benchmark.growth.TransformCases.Case;
import com.babelqueue.connect.benchmark.growth.TransformCases.Input;
import com.babelqueue.connect.benchmark.results.Failures;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.transforms.ParseJson;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** Times the {@link TransformCases} in the thread's CPU time. One thread. */
public final class TransformGrowth {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final Duration ROUND = Duration.ofMillis(15);
  private static final int ROUNDS = 6;

  /** Written so that the compiler cannot remove a job. */
  @SuppressWarnings("unused")
  private static volatile Object result;

  private TransformGrowth() {}

  /** Prints a row for each case, and one more for the start of a transform that has a schema. */
  public static void run() throws InterruptedException {
    Failures failures = new Failures();
    for (Case each : TransformCases.all()) {
      failures.attempt(
          each.subject() + ", " + each.dimension(),
          () -> measure(each, ROUNDS, ROUND).forEach(Growth::print));
    }
    failures.check();
  }

  static List<Growth> measure(Case each, int rounds, Duration round) throws Exception {
    List<Callable<?>> records = new ArrayList<>();
    List<Callable<?>> starts = new ArrayList<>();
    try (TempDirectory folder = TempDirectory.create("growth")) {
      for (int size : Growth.sizes(each.usual())) {
        Input input = each.input().apply(size);
        Callable<Configurable> start = start(each, input, folder.path().resolve("size" + size));
        records.add(job(start.call(), Inputs.record(input.body(), input.headers())));
        starts.add(start);
      }
      String subject = each.subject().replaceFirst("^(\\S+( \\S+)?).*", "$1");
      List<Growth> rows = new ArrayList<>();
      rows.add(
          new Growth(
              subject,
              each.dimension(),
              each.need(),
              each.usual(),
              micros(records, rounds, round)));
      if (!each.input().apply(1).schema().equals(each.input().apply(2).schema())) {
        rows.add(
            new Growth(
                subject + ", start",
                each.dimension(),
                Need.LINEAR,
                each.usual(),
                micros(starts, rounds, round)));
      }
      return rows;
    }
  }

  /** Returns what creates and configures the case's transform. */
  private static Callable<Configurable> start(Case each, Input input, Path folder)
      throws IOException, ClassNotFoundException {
    String[] words = (each.subject() + " " + input.setting()).strip().split(" ", -1);
    Map<String, String> settings = new HashMap<>();
    Arrays.stream(words, 1, words.length)
        .map(word -> word.split("=", 2))
        .forEach(pair -> settings.put(pair[0], pair[1]));
    Class<?> type = Class.forName(ParseJson.class.getPackageName() + "." + words[0]);
    if (!input.schema().isEmpty()) {
      Path file = Files.createDirectory(folder).resolve(Inputs.URN.replace(":", "%3A") + ".json");
      Files.writeString(file, Inputs.json(input.schema()));
      settings.putAll(
          type == ParseJson.class
              ? Map.of("schema.file", file.toString())
              : Map.of("schemas.directory", folder.toString()));
    }
    return () -> {
      Configurable plugin = (Configurable) type.getConstructor().newInstance();
      plugin.configure(settings);
      return plugin;
    };
  }

  @SuppressWarnings("unchecked")
  private static Callable<?> job(Configurable plugin, SinkRecord record) {
    return plugin instanceof Predicate<?>
        ? () -> ((Predicate<SinkRecord>) plugin).test(record)
        : () -> ((Transformation<SinkRecord>) plugin).apply(record);
  }

  /** Returns each job's best round. The jobs take turns, so that all get the same compiled code. */
  private static List<Double> micros(List<Callable<?>> jobs, int rounds, Duration round)
      throws Exception {
    Double[] best = new Double[jobs.size()];
    Arrays.fill(best, Double.MAX_VALUE);
    for (int turn = 0; turn < rounds * jobs.size(); turn++) {
      int job = turn % jobs.size();
      long start = THREADS.getCurrentThreadCpuTime();
      long calls = 0;
      long nanos;
      do {
        // Reading the clock can take longer than a job.
        for (long more = calls / 2 + 1; more > 0; more--, calls++) {
          result = jobs.get(job).call();
        }
        nanos = THREADS.getCurrentThreadCpuTime() - start;
      } while (nanos < round.toNanos());
      best[job] = Math.min(best[job], nanos / 1e3 / calls);
    }
    return List.of(best);
  }
}
