package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.RunningWorker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * What a sink is tested between: a Kafka node, a worker that can be killed, and a producer that
 * does not wait for each record; for the contracts here and for a broker's own integration tests.
 * Topics have one partition. One test thread.
 */
public final class Stage implements AutoCloseable {
  /** For one step of a test. A failed task ends the wait sooner. */
  public static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String WORKER_HEAP = "320m";
  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  private final KafkaServer kafka;
  private final WorkerSettings workerSettings;
  private final RunningWorker worker;
  private final KafkaProducer<byte[], byte[]> producer;

  private Stage(KafkaServer kafka, WorkerSettings workerSettings, RunningWorker worker) {
    this.kafka = kafka;
    this.worker = worker;
    this.workerSettings = workerSettings;
    this.producer = producer(kafka);
  }

  /** Starts Kafka and a worker with these plugin jars. */
  public static Stage start(Path... plugins) {
    return start(UnaryOperator.identity(), plugins);
  }

  /** The same with more settings of the worker. */
  static Stage start(UnaryOperator<WorkerSettings> more, Path... plugins) {
    return start(more, Stage::process, plugins);
  }

  /**
   * The same with a worker in this JVM, which starts in a fraction of the time and cannot crash.
   */
  public static Stage startWithoutCrashes(Path... plugins) {
    return start(
        worker ->
            worker
                .withLongSession()
                .withProperty("config.providers", "dir,file")
                .withProperty("config.providers.file.class", FileConfigProvider.class.getName()),
        ConnectWorker::start,
        plugins);
  }

  private static ConnectWorkerProcess process(WorkerSettings settings) {
    return ConnectWorkerProcess.start(settings, WORKER_HEAP);
  }

  private static Stage start(
      UnaryOperator<WorkerSettings> more,
      Function<WorkerSettings, RunningWorker> starter,
      Path... plugins) {
    KafkaServer kafka = KafkaServer.startWithUsers();
    try {
      WorkerSettings settings = more.apply(WorkerSettings.of(kafka).withPlugin(plugins));
      return new Stage(kafka, settings, starter.apply(settings));
    } catch (RuntimeException e) {
      kafka.close();
      throw e;
    }
  }

  private static KafkaProducer<byte[], byte[]> producer(KafkaServer kafka) {
    return new KafkaProducer<>(
        Map.of(
            ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
            kafka.bootstrapServers(),
            ProducerConfig.LINGER_MS_CONFIG,
            5),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  /** The node. */
  public KafkaServer kafka() {
    return kafka;
  }

  /** The worker, to be killed and restarted; not after {@link #startWithoutCrashes}. */
  public ConnectWorkerProcess worker() {
    return (ConnectWorkerProcess) worker;
  }

  /** Starts another worker in the same Connect group; the caller closes it. */
  public ConnectWorkerProcess addWorker() {
    return process(workerSettings);
  }

  /** Prints every offset that a source has stored, oldest first. */
  void printOffsets(String connector) {
    try (TopicReader offsets = kafka.committedReader(workerSettings.group() + "-offsets")) {
      for (ConsumerRecord<byte[], byte[]> record : offsets.drain(LIMIT)) {
        String key = RecordText.text(record.key());
        if (key.contains('"' + connector + '"')) {
          System.out.printf(
              "[offset] %tT.%<tL %s %s%n",
              record.timestamp(), key, RecordText.text(record.value()));
        }
      }
    }
  }

  /** Whether the Connect group has so many workers, and no rebalance is in progress. */
  public boolean hasWorkers(int count) throws ExecutionException, InterruptedException {
    String name = workerSettings.group();
    try (Admin admin = kafka.admin()) {
      ClassicGroupDescription group =
          admin.describeClassicGroups(List.of(name)).all().get().get(name);
      return group.state() == ClassicGroupState.STABLE && group.members().size() == count;
    }
  }

  /** The worker's REST port; the same before and after a restart. */
  public ConnectRest rest() {
    return worker.rest();
  }

  /** Creates a topic of one partition that keeps records however old they say they are. */
  public void createTopic(String name) {
    kafka.createTopic(name, 1, Map.of("retention.ms", "-1"));
  }

  /** Writes one record. */
  public void feed(String topic, byte[] key, String value, Map<String, String> headers)
      throws Exception {
    feed(List.of(record(topic, key, value, headers)));
  }

  /** Writes records in this order and returns when Kafka has them all. */
  public void feed(List<ProducerRecord<byte[], byte[]>> records)
      throws ExecutionException, InterruptedException, TimeoutException {
    List<? extends Future<?>> written = records.stream().map(producer::send).toList();
    producer.flush();
    for (Future<?> record : written) {
      record.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** A record of today; a null value is a tombstone. */
  public static ProducerRecord<byte[], byte[]> record(
      String topic, byte[] key, String value, Map<String, String> headers) {
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(topic, key, value == null ? null : value.getBytes(UTF_8));
    headers.forEach((name, text) -> record.headers().add(name, text.getBytes(UTF_8)));
    return record;
  }

  /** Numbered envelopes as records without key and headers. */
  static List<ProducerRecord<byte[], byte[]>> numbered(String topic, int from, int to) {
    return Envelopes.range(from, to).stream()
        .map(body -> record(topic, null, body, Map.of()))
        .toList();
  }

  /** Adds byte-exact converters and one task to a connector's own settings. */
  public static Map<String, String> settings(Map<String, String> own) {
    Map<String, String> settings = new HashMap<>(own);
    settings.put("tasks.max", "1");
    for (String converter : List.of("key", "value", "header")) {
      settings.put(converter + ".converter", BYTES);
    }
    return settings;
  }

  /**
   * The same for a sink that reads a topic and that the group misses soon after a kill.
   *
   * @param maxInFlight the bound on sent but unconfirmed messages
   */
  public static Map<String, String> sinkSettings(
      String topic, int maxInFlight, Map<String, String> own) {
    Map<String, String> settings = settings(own);
    settings.put("topics", topic);
    settings.put("max.in.flight.messages", Integer.toString(maxInFlight));
    settings.put("reconnect.backoff.max.ms", "1000");
    settings.put("consumer.override.session.timeout.ms", "6000");
    settings.put("consumer.override.heartbeat.interval.ms", "1000");
    return settings;
  }

  /** Returns {@link #settings} that take only envelopes, unless they name a format. */
  public static Map<String, String> envelopeSettings(Map<String, String> own) {
    Map<String, String> settings = settings(own);
    settings.putIfAbsent("message.format", "babelqueue");
    return settings;
  }

  /** Returns {@link #sinkSettings} that take only envelopes, unless they name a format. */
  public static Map<String, String> envelopeSinkSettings(
      String topic, int maxInFlight, Map<String, String> own) {
    return envelopeSettings(sinkSettings(topic, maxInFlight, own));
  }

  /** The offset that a sink has committed for the one partition of a topic; 0 for none. */
  public long committed(String connector, String topic) {
    return kafka.committed("connect-" + connector, new TopicPartition(topic, 0));
  }

  /** Waits until a sink has committed exactly this offset. */
  public void awaitCommitted(String connector, String topic, long offset) {
    Await.until(
        "sink " + connector + " has committed offset " + offset,
        LIMIT,
        () -> committed(connector, topic) == offset);
  }

  @Override
  public void close() {
    producer.close();
    worker.close();
    kafka.close();
  }
}
