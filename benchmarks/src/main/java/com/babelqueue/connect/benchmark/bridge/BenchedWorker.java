package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.ConnectorStatus;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.WorkerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A worker in a JVM of its own. One thread, though several may post. */
final class BenchedWorker implements AutoCloseable {
  private static final Pattern OF_THE_EXAMPLE =
      Pattern.compile("(\\w+\\.override|errors|topic\\.creation)\\..*");

  private static final int HEAP_ATTEMPTS = 20;
  private static final int FREEZE_ATTEMPTS = 40;
  private static final int FREEZE_PAUSE_MILLIS = 30;

  private final HeapLog heapLog = HeapLog.create();
  private final ConnectWorkerProcess process;
  private final Map<String, String> asked;
  private final boolean stock;

  /**
   * Starts it.
   *
   * @param jvm more options, which take precedence over the run's
   */
  BenchedWorker(WorkerSettings settings, BenchmarkOptions run, List<String> jvm) {
    asked = run.connectorSettings();
    stock = run.isStock();
    List<String> options = new ArrayList<>(run.jvmOptions());
    options.add(heapLog.option());
    options.addAll(jvm);
    options.add("-XX:+ExitOnOutOfMemoryError");
    process = ConnectWorkerProcess.start(settings, run.heap(), options);
  }

  /** Settings for the plugin jars of a checkout, otherwise as a worker has them by itself. */
  static WorkerSettings settings(KafkaServer kafka, String broker, Path checkout) {
    return WorkerSettings.of(kafka)
        .withLongSession()
        // The harness flushes more often than a worker does by itself.
        .withProperty("offset.flush.interval.ms", "60000")
        .withPlugin(
            jar(checkout.resolve("source-connectors/" + broker)),
            jar(checkout.resolve("sink-connectors/" + broker)));
  }

  static Path jar(Path module) {
    try (Stream<Path> files = Files.list(module.resolve("target"))) {
      return files
          .filter(file -> file.toString().endsWith("-plugin.jar"))
          .findFirst()
          .orElseThrow(
              () -> new IllegalStateException(module + " has no plugin jar; build it first"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What a connector's example sets beside its addresses, names and converters. */
  static Map<String, String> exampleOf(String connectorClass) {
    List<String> words = List.of(connectorClass.split("\\.", -1));
    String file = words.get(words.size() - 2) + "-" + words.get(words.size() - 3) + ".json";
    try {
      Map<String, String> settings = ConnectorExample.read(file).settings();
      settings.keySet().removeIf(OF_THE_EXAMPLE.asMatchPredicate().negate());
      return settings;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The settings of a source that reads these queues into a topic. */
  static Map<String, String> source(
      TestBroker broker, InetSocketAddress address, List<String> queues, String topic) {
    Map<String, String> settings = new HashMap<>(broker.source(String.join(",", queues), address));
    settings.put("kafka.topic", topic);
    return settings;
  }

  /** The settings of a sink from the topic to the queue of one name. */
  static Map<String, String> sink(TestBroker broker, InetSocketAddress address, String name) {
    Map<String, String> settings = new HashMap<>(broker.sink(name, address));
    settings.put("topics", name);
    // The last release, which may be the other build, refuses the value "envelopes".
    settings.replace("redis.frame.enabled", "true");
    return settings;
  }

  long pid() {
    return process.pid();
  }

  URI address() {
    return process.rest().address();
  }

  HeapLog heapLog() {
    return heapLog;
  }

  /** The MiB that a full collection leaves. The JVM skips it while lz4 is at work. */
  double liveHeapMib() throws IOException {
    heapLog.mark();
    for (int attempt = 0; attempt < HEAP_ATTEMPTS; attempt++) {
      WorkerFigures.jcmd(pid(), "GC.class_histogram");
      OptionalDouble mib = heapLog.afterFullCollection();
      if (mib.isPresent()) {
        return mib.getAsDouble();
      }
    }
    throw new IllegalStateException("The worker skipped " + HEAP_ATTEMPTS + " full collections");
  }

  void post(String name, Map<String, String> settings, int tasks) {
    settings.put("tasks.max", Integer.toString(tasks));
    // As in the examples of configurations; the worker's default parses headers and writes them
    // anew.
    settings.put("header.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    if (stock) {
      exampleOf(settings.get("connector.class")).forEach(settings::putIfAbsent);
    }
    settings.putAll(asked);
    process.rest().put(name, settings);
  }

  /**
   * Suspends it, so that it uses no CPU. Where possible not during a collection, after which the
   * JVM would size its heap as if collections took seconds.
   */
  void freeze() throws InterruptedException {
    process.freeze();
    for (int attempt = 0; attempt < FREEZE_ATTEMPTS && heapLog.isCollecting(); attempt++) {
      process.thaw();
      Thread.sleep(FREEZE_PAUSE_MILLIS);
      process.freeze();
    }
  }

  void thaw() {
    process.thaw();
  }

  /** Leaves the others running, and does not wait. */
  void delete(String name) {
    process.rest().delete(name);
  }

  /** Removes the last connector. */
  void remove(String name) throws Exception {
    ConnectRest rest = process.rest();
    rest.delete(name);
    Watch.until("connector " + name + " is gone", () -> rest.connectors().isEmpty());
  }

  /** Removes what a failed run has left. */
  void removeAll() {
    process.rest().connectors().forEach(process.rest()::delete);
  }

  /** Throws when the connector has failed. */
  void checkHealth(String name) {
    check(process.rest().status(name));
  }

  /** The same for all. */
  void checkHealth() {
    process.rest().statuses().values().forEach(BenchedWorker::check);
  }

  private static void check(ConnectorStatus status) {
    Optional<String> failure = status.failure();
    if (failure.isPresent()) {
      throw new IllegalStateException("the connector failed: " + failure.get());
    }
  }

  /**
   * Prints what the worker has warned of: a run that lost its connection measured something else.
   */
  @Override
  public void close() {
    try {
      process.warnings().forEach(System.out::println);
    } finally {
      process.close();
      heapLog.close();
    }
  }
}
