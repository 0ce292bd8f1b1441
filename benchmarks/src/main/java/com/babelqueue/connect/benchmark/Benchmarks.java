package com.babelqueue.connect.benchmark;

import com.babelqueue.connect.benchmark.bridge.BenchmarkOptions;
import com.babelqueue.connect.benchmark.bridge.BridgeBenchmark;
import com.babelqueue.connect.benchmark.bridge.GrowthBenchmark;
import com.babelqueue.connect.benchmark.bridge.PacketDelay;
import com.babelqueue.connect.benchmark.growth.TransformGrowth;
import com.babelqueue.connect.benchmark.results.Failures;
import com.babelqueue.connect.benchmark.results.ResultsFolder;
import com.babelqueue.connect.benchmark.transforms.TransformBenchmarks;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Where all benchmarks begin. Each broker is measured in a JVM of its own, which has the class path
 * that the build of the broker's module has written: two brokers' clients never share one.
 */
public final class Benchmarks {
  /** What can be measured. */
  static final List<String> ALL =
      List.of("transforms", "sqs", "rabbitmq", "servicebus", "pulsar", "redis", "artemis");

  /** Asks for the benchmark of growth, in place of names. */
  private static final String GROWTH = "growth";

  private static final String ROOT = "babelqueue.root";
  private static final int REASON_LINES = 6;

  private Benchmarks() {}

  /**
   * Measures what is named, or everything.
   *
   * @param args the folder to write to; then names, with commas between them, or {@code page} or
   *     {@code growth}; then options, which are JMH's for the transforms
   */
  public static void main(String[] args) throws Exception {
    List<String> words = List.of(args);
    List<String> names = words.size() < 2 ? ALL : List.of(words.get(1).split(",", -1));
    List<String> options = new ArrayList<>(words.subList(Math.min(2, words.size()), words.size()));
    Path folder = Path.of(words.get(0));
    if (names.equals(List.of(GROWTH))) {
      growth(options);
      return;
    }
    if (names.equals(List.of(BenchmarkOptions.PAGE))) {
      names = ALL.subList(1, ALL.size());
      options.add(0, "parts=" + BenchmarkOptions.PAGE);
      new ResultsFolder(folder).clear();
    }
    for (String name : names) {
      if (!ALL.contains(name)) {
        throw new IllegalArgumentException("no such benchmark: " + name + "; there are " + ALL);
      }
    }
    Failures failures = new Failures();
    for (String name : names) {
      failures.attempt(
          name,
          () -> {
            if (name.equals("transforms")) {
              TransformBenchmarks.run(folder, options);
            } else {
              measure(name, folder, options);
            }
          });
    }
    failures.check();
  }

  /** Prints how costs grow, for the parts in {@code parts=} or for all. */
  static void growth(List<String> options) throws InterruptedException {
    List<String> all = new ArrayList<>(ALL);
    all.add(1, GrowthBenchmark.COMMANDS);
    List<String> parts = all;
    for (String option : options) {
      if (option.startsWith("parts=")) {
        parts = List.of(option.substring("parts=".length()).split(",", -1));
      }
    }
    if (!all.containsAll(parts)) {
      throw new IllegalArgumentException("no such part in " + parts + "; there are " + all);
    }
    Failures failures = new Failures();
    for (String part : parts) {
      String broker = part.equals(GrowthBenchmark.COMMANDS) ? "redis" : part;
      failures.attempt(
          part,
          part.equals("transforms")
              ? TransformGrowth::run
              : () -> launch(List.of(), GrowthBenchmark.class, broker, part, options));
    }
    failures.check();
  }

  /**
   * Measures one broker's connectors.
   *
   * @throws IllegalStateException when that fails, with the end of what it said on its standard
   *     error
   */
  public static void measure(String broker, Path folder, List<String> options)
      throws IOException, InterruptedException {
    launch(
        PacketDelay.launcher(root(), broker, options),
        BridgeBenchmark.class,
        broker,
        folder.toString(),
        options);
  }

  private static Path root() {
    return Path.of(System.getProperty(ROOT, ""));
  }

  private static void launch(
      List<String> launcher, Class<?> main, String broker, String argument, List<String> options)
      throws IOException, InterruptedException {
    Path root = root();
    List<String> command = new ArrayList<>(launcher);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx8g", "-Xms1g", "-Xmn512m", "-D" + ROOT + "=" + root));
    // The benchmark of growth is too short for the second compiler to pay.
    command.addAll(
        main == GrowthBenchmark.class
            ? List.of(GrowthBenchmark.FIRST_COMPILER)
            : BridgeBenchmark.jvmOptions(options));
    command.addAll(List.of(main.getName(), argument));
    command.addAll(options);
    ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(Redirect.INHERIT);
    builder.environment().putAll(Map.of("CLASSPATH", classPath(root, broker)));
    Process process = builder.start();
    try (BufferedReader errors = process.errorReader()) {
      Deque<String> last = new ArrayDeque<>();
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        System.err.println(line);
        if (!line.startsWith("\t")) {
          last.add(line);
        }
        if (last.size() > REASON_LINES) {
          last.remove();
        }
      }
      if (process.waitFor() != 0) {
        throw new IllegalStateException(
            "the benchmark of " + broker + " failed:\n" + String.join("\n", last));
      }
    } finally {
      process.destroy();
    }
  }

  private static String classPath(Path root, String broker) throws IOException {
    Path built = root.resolve("conformance/brokers").resolve(broker).resolve("target");
    return String.join(
        File.pathSeparator,
        root.resolve("benchmarks/target/classes").toString(),
        // PluginVersion names the release of a result.
        root.resolve("core/target/classes").toString(),
        built.resolve("classes").toString(),
        Files.readString(built.resolve("runtime.classpath")).strip());
  }
}
