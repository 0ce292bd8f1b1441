package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.benchmark.growth.Growth;
import com.babelqueue.connect.benchmark.growth.Growth.Need;
import com.babelqueue.connect.benchmark.results.Failures;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Times a message as a connector's destinations, groups and partitions grow. One thread. */
final class RoutingGrowth {
  private static final int USUAL = 3;
  private static final int MESSAGES = 60_000;
  private static final Duration TO_BROKER = Duration.ofMillis(5);
  private static final String ROUTED = "to-${header.to}";

  private final TestBroker broker;
  private final BenchedTopics topics;
  private final BenchedWorker worker;
  private final BenchedQueues queues;
  private final BenchmarkOptions options;
  private final int messages;
  private int runs;

  private interface Run {
    Move at(String name, int size) throws Exception;
  }

  RoutingGrowth(
      TestBroker broker, BenchedTopics topics, BenchedWorker worker, BenchmarkOptions options) {
    this.broker = broker;
    this.topics = topics;
    this.worker = worker;
    this.queues = new BenchedQueues(broker);
    this.options = options;
    this.messages = options.messages() == 0 ? MESSAGES : options.messages();
  }

  void run() throws InterruptedException {
    Failures failures = new Failures();
    try (TcpProxy far = TcpProxy.to(broker.address())) {
      far.delayAnswers(TO_BROKER);
      failures.attempt(
          "queues",
          () -> measure("sink", "queues", true, (name, size) -> sink(far, name, size, 1, 0)));
      failures.attempt(
          "groups",
          () -> measure("sink", "groups", false, (name, size) -> sink(far, name, 1, 1, size)));
      failures.attempt(
          "partitions",
          () -> measure("sink", "partitions", false, (name, size) -> sink(far, name, 1, size, 0)));
      failures.attempt("topics", () -> measure("source", "topics", true, this::source));
    }
    failures.check();
  }

  private void measure(String direction, String dimension, boolean cold, Run run) throws Exception {
    if (!options.grows(dimension)) {
      return;
    }
    if (cold) {
      run.at("run" + ++runs, USUAL);
    }
    List<Double> micros = new ArrayList<>();
    for (int size : Growth.sizes(USUAL)) {
      micros.add(1e6 / run.at("run" + ++runs, size).rate());
    }
    new Growth(broker.name() + " " + direction, dimension, Need.CONSTANT, USUAL, micros).print();
  }

  private Move sink(TcpProxy far, String name, int destinations, int partitions, int groups)
      throws Exception {
    for (int i = 0; i < destinations; i++) {
      broker.createQueue("to-" + name + "-" + i);
    }
    int each = Math.max(1, messages / destinations);
    topics.create(name, partitions);
    topics.fill(
        IntStream.range(0, each * destinations)
            .mapToObj(i -> {
              byte[] key = groups == 0 ? null : ("group" + i % groups).getBytes(UTF_8);
              ProducerRecord<byte[], byte[]> record =
                  new ProducerRecord<>(
                      name, i % partitions, key, Envelopes.numbered(i).getBytes(UTF_8));
              record.headers().add("to", (name + "-" + i % destinations).getBytes(UTF_8));
              return record;
            }));
    Map<String, String> settings = new HashMap<>(broker.sink(ROUTED, far.address()));
    for (String key : List.copyOf(settings.keySet())) {
      if (settings.get(key).contains(ROUTED)) {
        settings.put(key + ".allowed", settings.get(key).replace(ROUTED, "to-*"));
      }
    }
    settings.put("topics", name);
    if (groups > 0) {
      settings.put("message.group", "${key}");
    }
    String last = "to-" + name + "-" + (destinations - 1);
    return move(name, settings, destinations, Crossing.of(each, () -> broker.ready(last)));
  }

  private Move source(String name, int destinations) throws Exception {
    List<TopicPartition> partitions =
        topics.create(IntStream.range(0, destinations).mapToObj(i -> name + "-" + i).toList(), 1);
    broker.createQueue(name);
    int each = Math.max(1, messages / destinations);
    queues.fill(
        List.of(name),
        each * destinations,
        number -> Envelopes.ofOrder(number, number % destinations));
    Watch.until("Kafka leads every partition", () -> topics.size(partitions) == 0);
    Map<String, String> settings =
        BenchedWorker.source(
            broker, broker.address(), List.of(name), name + "-${body.data.order_id}");
    settings.put("kafka.topic.allowed", name + "-*");
    String last = name + "-" + (destinations - 1);
    return move(name, settings, destinations, Crossing.of(each, () -> topics.size(last)));
  }

  /**
   * Watches only the last destination, since the messages go to all in turn. So the clock starts
   * when each has been opened.
   */
  private Move move(String name, Map<String, String> settings, int destinations, Crossing last)
      throws Exception {
    worker.post(name, settings, 1);
    try {
      Move move = last.watch(worker.pid(), () -> worker.checkHealth(name));
      return new Move(move.messages() * destinations, move.nanos(), move.cpu());
    } finally {
      worker.remove(name);
    }
  }
}
