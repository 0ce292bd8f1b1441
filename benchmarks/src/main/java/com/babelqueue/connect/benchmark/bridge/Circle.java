package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/**
 * A backlog that goes from a topic through a sink, a queue and a source back to the topic, for as
 * long as it is needed. One thread.
 */
@NullMarked
final class Circle {
  static final int PARTITIONS = 6;

  /** Kafka deletes only whole segments. */
  private static final Map<String, String> SOON_DELETED =
      Map.of("segment.bytes", "33554432", "file.delete.delay.ms", "0");

  /** The connectors fill their pipelines again after a rest. */
  private static final Duration LEAD_IN = Duration.ofMillis(500);

  /** So long a source has to bring a duplicate after the whole backlog is back. */
  private static final Duration QUIET = Duration.ofMillis(300);

  /** So long without an arrival, a message counts as missing. */
  private static final Duration OVERDUE = Duration.ofSeconds(30);

  private final TestBroker broker;
  private final BenchedTopics topics;
  private final BenchedWorker worker;
  private final String name;
  private final Load load;
  private final int backlog;
  private final String source;
  private final String sink;
  private final List<TopicPartition> partitions;
  private boolean resting;

  /** Creates the topic and the queue of this name, and puts the backlog into the topic. */
  Circle(
      TestBroker broker,
      BenchedTopics topics,
      BenchedWorker worker,
      String name,
      Load load,
      int backlog)
      throws Exception {
    this.broker = broker;
    this.topics = topics;
    this.worker = worker;
    this.name = name;
    this.load = load;
    this.backlog = backlog;
    this.source = name + "-source";
    this.sink = name + "-sink";
    this.partitions = topics.create(name, PARTITIONS, SOON_DELETED);
    broker.createQueue(name);
    topics.fill(name, load.onPartitions(PARTITIONS), backlog);
  }

  String name() {
    return name;
  }

  /** Posts both connectors; on any thread. */
  void start(Map<String, String> ofSource, Map<String, String> ofSink) {
    worker.post(source, ofSource, 1);
    worker.post(sink, ofSink, 1);
  }

  /** Returns when the first message has come round. */
  void awaitFlow() throws Exception {
    topics.arrivals(name, PARTITIONS, backlog + 1).watch(worker.pid(), worker::checkHealth);
  }

  /**
   * Leaves the machine to another circle, for some seconds only. Connect's pause would be safer for
   * long, but a sink that was paused with all its capacity in use can take a minute to resume.
   */
  void rest() throws InterruptedException {
    if (!resting) {
      worker.freeze();
      resting = true;
    }
  }

  /** Ends a rest, and returns when the messages flow again. */
  void resume() throws InterruptedException {
    if (resting) {
      worker.thaw();
      resting = false;
      Thread.sleep(LEAD_IN.toMillis());
    }
  }

  /** Watches it run. */
  Interval watch(int seconds) throws Exception {
    // No partition can have more records that the sink has yet to read.
    topics.keepLast(partitions, backlog);
    WorkerFigures.Usage before = WorkerFigures.usage(worker.pid());
    long written = topics.size(partitions);
    long begin = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    int messages = Math.toIntExact(topics.size(partitions) - written);
    long nanos = System.nanoTime() - begin;
    WorkerFigures.Usage used = WorkerFigures.usage(worker.pid()).since(before);
    if (messages == 0) {
      worker.checkHealth();
    }
    return new Interval(
        new Move(messages, nanos, used.withoutCompilers()), used.compiling(), used.collecting());
  }

  /** Stops the sink, so that the backlog gathers in the topic. */
  void stop() {
    worker.checkHealth();
    worker.delete(sink);
  }

  /**
   * Lets the source of a stopped circle empty the queue, and removes all.
   *
   * @throws IllegalStateException unless the topic then has each message once, and unchanged
   */
  void finish() throws Exception {
    String group = "connect-" + sink;
    Watch.until("the sink has stopped", () -> !topics.hasMembers(group));
    Map<TopicPartition, Long> sent = topics.offsets(group, partitions);
    awaitReturn(sent.values().stream().mapToLong(Long::longValue).sum() + backlog);
    worker.remove(source);
    Census census = new Census(load, backlog);
    topics.read(sent, census::add);
    census.check();
    topics.delete(name);
    // Leaves it empty.
    broker.createQueue(name);
  }

  private void awaitReturn(long expected) throws Exception {
    long[] size = {0};
    long[] changed = {System.nanoTime()};
    Watch.until(
        "the backlog is back in its topic",
        () -> {
          long now = topics.size(partitions);
          if (now != size[0]) {
            size[0] = now;
            changed[0] = System.nanoTime();
          }
          return System.nanoTime() - changed[0] > (now < expected ? OVERDUE : QUIET).toNanos();
        },
        QUIET::toNanos);
  }
}
