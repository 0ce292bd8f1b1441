package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import com.babelqueue.connect.harness.TestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;

/**
 * Measures a worker with many connectors and little traffic. They come in pairs: a sink carries a
 * topic to a queue, and a source that queue to the topic of arrivals. They stay until the worker
 * ends. One thread, and a pool that posts and sends.
 */
@NullMarked
final class SizingBenchmark {
  private static final String ARRIVALS = "sizing-arrivals";
  private static final int PER_SECOND = 5;

  /** Connectors that are posted together share a rebalance. */
  private static final int POSTED_TOGETHER = 16;

  private final TestBroker broker;
  private final BenchedTopics topics;
  private final BenchedWorker worker;
  private final Map<String, String> connection;
  private final BenchmarkOptions options;
  private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(POSTED_TOGETHER);
  private final AtomicInteger sent = new AtomicInteger();

  SizingBenchmark(
      TestBroker broker,
      BenchedTopics topics,
      BenchedWorker worker,
      Map<String, String> connection,
      BenchmarkOptions options) {
    this.broker = broker;
    this.topics = topics;
    this.worker = worker;
    this.connection = connection;
    this.options = options;
  }

  void run(String name, Consumer<Result> results) throws Exception {
    topics.create(ARRIVALS);
    try (Producer<byte[], byte[]> producer = topics.producer()) {
      int running = 0;
      for (int connectors : options.connectors()) {
        int pairs = (connectors + 1) / 2;
        add(IntStream.range(running, pairs).mapToObj(SizingBenchmark::pair).toList());
        running = pairs;
        // A message through each pair shows that all have started.
        IntStream.range(0, pairs).forEach(_ -> send(producer, pairs));
        topics.arrivals(ARRIVALS, sent.get()).watch(worker.pid(), worker::checkHealth);
        // Pools keep the threads of a start for half a minute.
        results.accept(row(name, pairs, "idle", options.minute() / 2, options.minute() / 2));

        Future<?> traffic =
            pool.scheduleAtFixedRate(
                () -> send(producer, pairs),
                0,
                TimeUnit.SECONDS.toNanos(1) / PER_SECOND / pairs,
                TimeUnit.NANOSECONDS);
        results.accept(
            row(name, pairs, "with traffic", options.minute() / 6, options.minute() / 4));
        traffic.cancel(false);
      }
    } finally {
      pool.shutdownNow();
    }
  }

  private static String pair(int number) {
    return "sizing-" + number;
  }

  private void add(List<String> pairs) throws Exception {
    topics.create(pairs, 1);
    List<Future<?>> posts = new ArrayList<>();
    for (String pair : pairs) {
      broker.createQueue(pair);
      posts.add(post(pair + "-sink", BenchedWorker.sink(broker, broker.address(), pair)));
      posts.add(
          post(
              pair + "-source",
              BenchedWorker.source(broker, broker.address(), List.of(pair), ARRIVALS)));
    }
    for (Future<?> post : posts) {
      post.get(Watch.STALL.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private Future<?> post(String name, Map<String, String> settings) {
    settings.putAll(Load.ORDERS.settings());
    settings.putAll(connection);
    return pool.submit(() -> worker.post(name, settings, 1));
  }

  /** To each pair in turn. */
  private void send(Producer<byte[], byte[]> producer, int pairs) {
    int number = sent.getAndIncrement();
    var _ =
        producer.send(
            new ProducerRecord<>(
                pair(number % pairs), Load.ORDERS.body().apply(number).getBytes(UTF_8)));
  }

  private Result row(String name, int pairs, String traffic, int settleSeconds, int seconds)
      throws Exception {
    TimeUnit.SECONDS.sleep(settleSeconds);
    long pid = worker.pid();
    long before = topics.size(ARRIVALS);
    long begin = System.nanoTime();
    double cpu = WorkerFigures.percentOfCore(pid, Math.max(1, seconds));
    double moved = (topics.size(ARRIVALS) - before) * 1e9 / (System.nanoTime() - begin) / pairs;
    Map<String, Double> more =
        Map.of(
            Question.MOVED,
            moved,
            Question.THREADS,
            (double) WorkerFigures.threads(pid),
            Question.CONNECTIONS,
            (double) WorkerFigures.connections(pid),
            Question.HEAP,
            WorkerFigures.liveHeapMib(pid));
    worker.checkHealth();
    return new Result(
        name, 2 * pairs + ", " + traffic, "itself", "% of a core", cpu, cpu, 1, null, more);
  }
}
