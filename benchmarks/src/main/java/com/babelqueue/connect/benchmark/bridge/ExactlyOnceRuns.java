package com.babelqueue.connect.benchmark.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TestBroker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Queues run into topics with exactly once and without, until who reads committed records has seen
 * all. It has a worker of its own, since one writes the records of all its sources in transactions,
 * or none. One thread.
 */
final class ExactlyOnceRuns implements AutoCloseable {
  private static final String OFFSETS = "exactly-once-offsets";

  private final TestBroker broker;
  private final BenchedTopics topics;
  private final BenchedQueues queues;
  private final BenchedWorker usual;
  private final BenchedWorker transactional;

  ExactlyOnceRuns(
      TestBroker broker,
      KafkaServer kafka,
      BenchedTopics topics,
      BenchedQueues queues,
      BenchedWorker usual,
      BenchmarkOptions options) {
    this.broker = broker;
    this.topics = topics;
    this.queues = queues;
    this.usual = usual;
    this.transactional =
        new BenchedWorker(
            BenchedWorker.settings(kafka, broker.name(), options.build())
                .withExactlyOnce()
                .withProperty("offset.storage.topic", OFFSETS),
            options,
            options.workerOptions());
  }

  /** A connector that promises each message once. */
  Side once() {
    return (run, messages) -> run(run, messages, transactional, "required");
  }

  /** One that may repeat messages after a crash, as they are without further settings. */
  Side atLeastOnce() {
    return (run, messages) -> run(run, messages, usual, "requested");
  }

  private Move run(String run, int messages, BenchedWorker worker, String support)
      throws Exception {
    prepare(run, messages);
    try (CommittedRecords arrivals = topics.committed(run, messages)) {
      post(run, worker, support);
      Move move = arrivals.watch(worker.pid(), () -> worker.checkHealth(run));
      tidy(run, worker);
      return move;
    }
  }

  /**
   * How long a task takes from its posting until its first message is committed, in seconds.
   *
   * @param entries what others have left in the topic of offsets, which the task reads first
   */
  double start(String run, int entries) throws Exception {
    byte[] value = "{\"messages\":\"%s\"}".formatted("0123456789 ".repeat(10)).getBytes(UTF_8);
    topics.fill(
        IntStream.range(0, entries)
            .mapToObj(i -> "[\"other\",{\"queue\":\"%d\"}]".formatted(i).getBytes(UTF_8))
            .map(key -> new ProducerRecord<>(OFFSETS, key, value)));
    prepare(run, 1);
    try (CommittedRecords arrivals = topics.committed(run, 1)) {
      long begin = System.nanoTime();
      post(run, transactional, "required");
      Watch.until("the message arrived", () -> arrivals.arrived() > 0);
      double seconds = (System.nanoTime() - begin) / 1e9;
      tidy(run, transactional);
      return seconds;
    }
  }

  private void prepare(String run, int messages) throws Exception {
    broker.createQueue(run);
    topics.create(run);
    queues.fill(List.of(run), messages);
  }

  private void post(String run, BenchedWorker worker, String support) {
    Map<String, String> settings = new HashMap<>(broker.source(run, broker.address()));
    settings.put("kafka.topic", run);
    settings.put("exactly.once.support", support);
    settings.put("transaction.boundary", "poll");
    settings.putIfAbsent("identical.messages", "may-lose");
    worker.post(run, settings, 1);
  }

  private void tidy(String run, BenchedWorker worker) throws Exception {
    queues.awaitSettled(List.of(run));
    worker.remove(run);
    queues.checkEmpty(List.of(run));
    topics.delete(run);
  }

  @Override
  public void close() {
    transactional.close();
  }
}
