package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Puts a paced sender and a timing receiver around a connector or a bare loop. Both are the same
 * for each, so only what is between them differs. One thread.
 */
record TimedPaths(
    TestBroker broker, String kafka, BenchedTopics topics, BareProcess bare, Load load) {
  /** Enough messages in flight that no rate waits for credit. */
  private static final int WINDOW = 1_600;

  /** The same for SQS, where each 40 are a receive call that waits. */
  private static final int SQS_WINDOW = 400;

  /**
   * Posts a connector between the queue and the topic of this name, which the caller removes.
   *
   * @param total how many messages will be sent
   */
  TimedPath connector(
      String direction, String run, int total, BenchedWorker worker, Map<String, String> more)
      throws Exception {
    TimedPath path = around(direction, run, total, worker.pid());
    Map<String, String> settings =
        direction.equals("sink")
            ? BenchedWorker.sink(broker, broker.address(), run)
            : BenchedWorker.source(broker, broker.address(), List.of(run), run);
    settings.putAll(load.settings());
    settings.putAll(more);
    worker.post(run, settings, 1);
    return path;
  }

  /**
   * The same with a bare loop.
   *
   * @param request what {@link BareLoopMain} is asked for
   */
  TimedPath bareLoop(String direction, String request, String run, int total) throws Exception {
    TimedPath path = around(direction, run, total, bare.pid());
    bare.connect(broker.connection(broker.address()), window());
    bare.begin(request, run, total);
    path.start(
        "bare loop",
        () -> {
          bare.finish();
          return null;
        });
    return path;
  }

  private int window() {
    return broker.name().equals("sqs") ? SQS_WINDOW : WINDOW;
  }

  private TimedPath around(String direction, String run, int total, long pid) throws Exception {
    broker.createQueue(run);
    topics.create(run);
    TimedPath path = new TimedPath(total, pid, load);
    BareLoops client = ServiceLoader.load(BareLoops.class).findFirst().orElseThrow();
    client.connect(broker.connection(broker.address()), window());
    boolean toQueue = direction.equals("sink");
    path.start(
        "queue's client",
        () -> {
          try (client) {
            if (toQueue) {
              client.source(
                  run,
                  total,
                  (body, acknowledged) -> {
                    path.arrived(body);
                    acknowledged.run();
                  });
            } else {
              client.sink(run, total, path::poll);
            }
          }
          return null;
        });
    path.start(
        "topic's client",
        () -> {
          if (toQueue) {
            produce(run, total, path);
          } else {
            consume(run, total, path);
          }
          return null;
        });
    return path;
  }

  private void produce(String topic, int total, TimedPath path) throws InterruptedException {
    try (Producer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka, "linger.ms", "0", "enable.idempotence", "false"),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int sent = 0; sent < total; ) {
        for (byte[] body : path.poll()) {
          var _ = producer.send(new ProducerRecord<>(topic, body));
          sent++;
        }
      }
    }
  }

  private void consume(String topic, int total, TimedPath path) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", kafka, "isolation.level", "read_committed"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
      consumer.assign(partition);
      consumer.seekToBeginning(partition);
      for (int arrived = 0; arrived < total; ) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          path.arrived(record.value());
          arrived++;
        }
      }
    }
  }
}
