package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.WorkerSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Kafka in this JVM, a broker, a worker and the bare loops in JVMs of their own. Both sides of a
 * comparison are watched from here, by the same looks at the broker and at Kafka. One thread.
 */
final class Stage implements AutoCloseable {
  /** As long as a long poll of SQS. */
  private static final int IDLE_SECONDS = 20;

  /** Pools keep the threads that a start needed for a minute; they are counted after both. */
  private static final int REST_SECONDS = 45;

  private final TestBroker broker;
  private final BenchmarkOptions options;
  private final BenchedQueues queues;
  private final Set<String> learned = new HashSet<>();

  // Null until started; owned by the one thread.
  private BenchedTopics topics;
  private BenchedWorker worker;
  private ExactlyOnceRuns exactlyOnce;
  private BareProcess bare;
  private DistantKafka distant;
  private KafkaServer kafka;
  private TcpProxy proxy;
  private Encryption encryption;

  /** The worker's threads before it had any connector. */
  private long ownThreads;

  /** Where connectors and bare loops find the broker. */
  private InetSocketAddress address;

  private Stage(TestBroker broker, BenchmarkOptions options) {
    this.broker = broker;
    this.options = options;
    this.queues = new BenchedQueues(broker);
    this.address = broker.address();
  }

  /** Starts everything but the broker, which runs. */
  static Stage open(TestBroker broker, BenchmarkOptions options) {
    Stage stage = new Stage(broker, options);
    try {
      stage.start();
      return stage;
    } catch (RuntimeException e) {
      stage.close();
      throw e;
    }
  }

  private void start() {
    proxy = TcpProxy.to(broker.address());
    encryption = new Encryption(broker);
    distant = new DistantKafka(encryption, options.kafkaDelays());
    kafka = distant.server();
    topics = new BenchedTopics(kafka);
    if (options.hasCircles()) {
      distant.deleteSoon();
    }
    WorkerSettings settings = BenchedWorker.settings(kafka, broker.name(), options.build());
    if (options.converter().isPresent()) {
      // Apicurio's converter has no service manifest.
      settings =
          settings
              .withPlugin(options.converter().get())
              .withProperty("plugin.discovery", "hybrid_warn");
    }
    worker = new BenchedWorker(settings, options, jvmOptions(List.of()));
    ownThreads = WorkerFigures.threads(worker.pid());
    Map<String, String> overrides = new HashMap<>();
    if (options.isStock()) {
      overrides.putAll(
          BenchedWorker.exampleOf(broker.source("any", address).get("connector.class")));
      overrides.putAll(BenchedWorker.exampleOf(broker.sink("any", address).get("connector.class")));
    }
    bare = new BareProcess(options.jvmOptions(), kafka.bootstrapServers(), overrides);
  }

  private List<String> jvmOptions(List<String> more) {
    return Stream.of(options.workerOptions(), encryption.jvmOptions(), more)
        .flatMap(List::stream)
        .toList();
  }

  /** Puts the broker so far away that a round trip takes this long; beside it for zero. */
  void distance(int roundTripMillis) {
    address =
        roundTripMillis == 0
            ? broker.address()
            : PacketDelay.address(broker.address().getPort(), roundTripMillis);
  }

  /** The same with a proxy beside the broker, which counts its {@link #requests}. */
  void countedDistance(int roundTripMillis) {
    address = PacketDelay.address(proxy.port(), roundTripMillis);
  }

  /** The requests so far to a broker that speaks HTTP, at a {@link #countedDistance}. */
  long requests() {
    return proxy.posts();
  }

  /** Begins a part whose heap is to be reported. */
  void markHeap() {
    worker.heapLog().mark();
  }

  /** How full the worker's heap was since the mark, by name. */
  Map<String, Double> workerHeap() {
    return worker.heapLog().figures();
  }

  /**
   * A full queue among empty ones runs into a topic, through the connector.
   *
   * @param empty how many
   */
  Side connectorSource(int empty) {
    return (run, messages) -> {
      List<String> all = new ArrayList<>(queues.standing(empty));
      broker.createQueue(run);
      // In the middle, where no order of the connector's favours it.
      all.add(all.size() / 2, run);
      return envelopes(run, messages, all, List.of(run), 1);
    };
  }

  /** Full queues run into a topic, through so many tasks of the connector. */
  Side connectorSource(int full, int tasks) {
    return (run, messages) -> {
      List<String> all = IntStream.range(0, full).mapToObj(i -> run + "-" + i).toList();
      for (String queue : all) {
        broker.createQueue(queue);
      }
      return envelopes(run, messages, all, all, tasks);
    };
  }

  private Move envelopes(String run, int messages, List<String> read, List<String> full, int tasks)
      throws Exception {
    Crossing crossing = topics.arrivals(run, messages);
    Move move = source(worker, Map.of(), Load.ENVELOPES, run, crossing, read, full, tasks);
    topics.delete(run);
    return move;
  }

  /** One queue through a source or a sink of any worker, with more settings. */
  Side connector(String direction, BenchedWorker on, Map<String, String> more) {
    return connector(direction, on, more, Load.ENVELOPES, UnaryOperator.identity());
  }

  /** The same with any messages, and something that watches the run too. */
  Side connector(
      String direction,
      BenchedWorker on,
      Map<String, String> more,
      Load load,
      UnaryOperator<Crossing> watch) {
    return (run, messages) -> {
      if (direction.equals("sink")) {
        prepareSink(run, load, messages);
        return sink(on, more, load, run, watch.apply(arrivals(run, messages)));
      }
      Crossing crossing = watch.apply(topics.arrivals(run, load.partitions(), messages));
      Move move = source(on, more, load, run, crossing);
      topics.delete(run);
      return move;
    };
  }

  /** A sink reads what a source has written, which is not timed. */
  Side sinkAfterSource(Map<String, String> source, Map<String, String> sink, Load load) {
    return (run, messages) -> {
      source(worker, source, load, run, topics.arrivals(run, messages));
      WorkerFigures.awaitRest();
      return sink(worker, sink, load, run, arrivals(run, messages));
    };
  }

  /** The worker that stays for the whole benchmark. */
  BenchedWorker worker() {
    return worker;
  }

  /** Starts another worker, which the caller closes. */
  BenchedWorker newWorker(UnaryOperator<WorkerSettings> change) {
    return new BenchedWorker(
        change.apply(BenchedWorker.settings(kafka, broker.name(), options.build())),
        options,
        options.workerOptions());
  }

  /** The same with the plugin jars of another checkout. */
  BenchedWorker newWorker(Path checkout, UnaryOperator<WorkerSettings> change) {
    return new BenchedWorker(
        change.apply(BenchedWorker.settings(kafka, broker.name(), checkout)),
        options,
        encryption.jvmOptions());
  }

  /** The same with the JVM options of the worker that stays, and more. */
  BenchedWorker workerLikeOwn(Path checkout, List<String> flags) {
    return new BenchedWorker(
        BenchedWorker.settings(kafka, broker.name(), checkout), options, jvmOptions(flags));
  }

  /** A backlog that is ready to circle on a worker. */
  Circle circle(BenchedWorker on, String name, Load load, int backlog) throws Exception {
    return new Circle(broker, topics, on, name, load, backlog);
  }

  /** What joins the queue and the topic of one name, {@link #asInProduction}. */
  Map<String, String> settings(String direction, String name) {
    Map<String, String> settings =
        direction.equals("sink")
            ? BenchedWorker.sink(broker, address, name)
            : BenchedWorker.source(broker, address, List.of(name), name);
    settings.putAll(asInProduction());
    return settings;
  }

  DistantKafka distantKafka() {
    return distant;
  }

  /** The settings that use TLS to the broker and to Kafka, on the worker that stays. */
  Map<String, String> encrypted() {
    return encryption.settings();
  }

  /**
   * TLS to a broker whose real service has no other way in; nothing for the others, and nothing at
   * a distance, since the certificate names only the nearby address.
   */
  Map<String, String> asInProduction() {
    return Set.of("sqs", "servicebus").contains(broker.name()) && address.equals(broker.address())
        ? encryption.toBroker()
        : Map.of();
  }

  /** The settings that reach the broker through a proxy, as those for TLS do. */
  Map<String, String> proxied() {
    return broker.connection(proxy.address());
  }

  /** What times single messages, beside the broker. */
  TimedPaths timed(Load load) {
    return new TimedPaths(broker, kafka.bootstrapServers(), topics, bare, load);
  }

  /** What large messages take of the worker's heap. */
  LargeRuns large() {
    return new LargeRuns(broker, proxy, topics, queues, worker, options.kib());
  }

  /** What the producer's settings do where a source writes many partitions at once. */
  FanOutBenchmark fanOut() {
    return new FanOutBenchmark(broker, topics, queues, worker, options);
  }

  /** What many connectors with little traffic cost. */
  SizingBenchmark sizing() {
    return new SizingBenchmark(broker, topics, worker, asInProduction(), options);
  }

  /** What exactly once costs, beside the broker. */
  ExactlyOnceRuns exactlyOnce() {
    if (exactlyOnce == null) {
      exactlyOnce = new ExactlyOnceRuns(broker, kafka, topics, queues, worker, options);
    }
    return exactlyOnce;
  }

  private Move source(
      BenchedWorker on, Map<String, String> more, Load load, String run, Crossing crossing)
      throws Exception {
    broker.createQueue(run);
    return source(on, more, load, run, crossing, List.of(run), List.of(run), 1);
  }

  /** Leaves the topic to the caller. */
  private Move source(
      BenchedWorker worker,
      Map<String, String> more,
      Load load,
      String run,
      Crossing crossing,
      List<String> read,
      List<String> full,
      int tasks)
      throws Exception {
    topics.create(run, load.partitions());
    queues.fill(full, crossing.count(), load.body());
    Watch.until("Kafka leads every partition", () -> crossing.arrived() == 0);
    WorkerFigures.awaitRest();
    Map<String, String> settings = BenchedWorker.source(broker, address, read, run);
    settings.putAll(load.settings());
    settings.putAll(more);
    worker.post(run, settings, tasks);
    Move move =
        crossing.watch(
            worker.pid(),
            () -> {
              worker.checkHealth(run);
              // Tells a stalled source from messages that wait for their locks to expire.
              System.out.printf(
                  "%s: %d of %d in Kafka; its first queue has %d ready and %d unsettled%n",
                  run,
                  crossing.arrived(),
                  crossing.count(),
                  broker.ready(full.getFirst()),
                  broker.unsettled(full.getFirst()));
            });
    learn("learn-source", run, load);
    queues.awaitSettled(full);
    worker.remove(run);
    queues.checkEmpty(full);
    return move;
  }

  /** A full queue runs into a topic, by the bare loop. */
  Side bareSource(int underWay) {
    return (run, messages) -> {
      topics.create(run);
      broker.createQueue(run);
      queues.fill(List.of(run), messages);
      WorkerFigures.awaitRest();
      Move move = bare("source", run, underWay, topics.arrivals(run, messages));
      topics.delete(run);
      return move;
    };
  }

  /** A full topic runs into a queue, through the connector. */
  Side connectorSink() {
    return connector("sink", worker, Map.of());
  }

  private Move sink(
      BenchedWorker on, Map<String, String> more, Load load, String run, Crossing crossing)
      throws Exception {
    Map<String, String> settings = BenchedWorker.sink(broker, address, run);
    settings.putAll(load.settings());
    settings.putAll(more);
    on.post(run, settings, 1);
    Move move = crossing.watch(on.pid(), () -> on.checkHealth(run));
    on.remove(run);
    // The task's last commit would wait a minute for a topic that is deleted.
    Watch.until("the task has stopped", () -> !topics.hasMembers("connect-" + run));
    learn("learn-sink", run, load);
    tidySink(run);
    return move;
  }

  /** A full topic runs into a queue, by the bare loop. */
  Side bareSink(int underWay) {
    return (run, messages) -> {
      prepareSink(run, Load.ENVELOPES, messages);
      Move move = bare("sink", run, underWay, arrivals(run, messages));
      tidySink(run);
      return move;
    };
  }

  private Crossing arrivals(String queue, int messages) {
    return Crossing.of(messages, () -> broker.ready(queue));
  }

  private void prepareSink(String run, Load load, int messages) throws Exception {
    broker.createQueue(run);
    topics.create(run, Math.max(load.partitions(), options.partitions()));
    topics.fill(run, load, messages);
    WorkerFigures.awaitRest();
  }

  private void tidySink(String run) throws Exception {
    topics.delete(run);
    // Leaves it empty.
    broker.createQueue(run);
  }

  /** What it takes to read so many queues of which one has a single message. */
  Idleness idleness(String run, int count) throws Exception {
    List<String> all = new ArrayList<>(queues.standing(count - 1));
    // A new one: what leaves the others may still take a message along.
    List<String> last = List.of(run);
    broker.createQueue(run);
    all.add(run);
    topics.create(run);
    queues.fill(last, 1);
    WorkerFigures.awaitRest();
    double ownPercent = WorkerFigures.percentOfCore(worker.pid(), IDLE_SECONDS / 2);
    long begin = System.nanoTime();
    worker.post(run, BenchedWorker.source(broker, address, all, run), 1);
    Watch.until("the message arrived", () -> topics.size(run) > 0);
    double seconds = (System.nanoTime() - begin) / 1e9;
    queues.awaitSettled(last);
    TimeUnit.SECONDS.sleep(REST_SECONDS);
    double percent = WorkerFigures.percentOfCore(worker.pid(), IDLE_SECONDS);
    long threads = WorkerFigures.threads(worker.pid()) - ownThreads;
    worker.remove(run);
    topics.delete(run);
    return new Idleness(seconds, threads, percent - ownPercent, ownPercent);
  }

  /** Has the bare loop see what the connector wrote, the first time that it wrote envelopes. */
  private void learn(String request, String run, Load load) throws InterruptedException {
    if (load.equals(Load.ENVELOPES) && !options.bodiesOnly() && learned.add(request)) {
      bare.connect(broker.connection(broker.address()), 1);
      bare.begin(request, run, 0);
      bare.finish();
    }
  }

  private Move bare(String direction, String run, int underWay, Crossing crossing)
      throws Exception {
    bare.connect(broker.connection(address), underWay);
    bare.begin(direction, run, crossing.count());
    Move move = crossing.watch(bare.pid(), bare::check);
    bare.finish();
    return move;
  }

  @Override
  public void close() {
    List<Runnable> closing = new ArrayList<>();
    if (bare != null) {
      closing.add(bare::close);
    }
    if (worker != null) {
      closing.add(worker::close);
    }
    if (exactlyOnce != null) {
      closing.add(exactlyOnce::close);
    }
    if (topics != null) {
      closing.add(topics::close);
    }
    if (distant != null) {
      closing.add(distant::close);
    }
    if (proxy != null) {
      closing.add(proxy::close);
    }
    if (encryption != null) {
      closing.add(encryption::close);
    }
    closing.forEach(Runnable::run);
  }
}
