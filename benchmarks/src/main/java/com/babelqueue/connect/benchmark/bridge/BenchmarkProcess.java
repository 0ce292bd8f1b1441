package com.babelqueue.connect.benchmark.bridge;

import java.util.List;

/** Runs a benchmark that starts servers as the only job of its JVM. Stateless. */
public final class BenchmarkProcess {
  /** A benchmark, which gets the first argument and the options that follow. */
  @FunctionalInterface
  public interface Benchmark {
    void measure(String first, BenchmarkOptions options) throws Exception;
  }

  private BenchmarkProcess() {}

  /** Runs the benchmark, and exits with 1 if it has failed. */
  public static void run(String[] args, Benchmark benchmark) {
    int status = 0;
    try {
      BenchmarkOptions options = new BenchmarkOptions(List.of(args).subList(1, args.length));
      if (!options.folder().isEmpty()) {
        System.setProperty("java.io.tmpdir", options.folder());
      }
      benchmark.measure(args[0], options);
    } catch (Exception e) {
      e.printStackTrace();
      status = 1;
    }
    // Kafka and brokers leave threads behind that would keep this JVM alive.
    System.exit(status);
  }
}
