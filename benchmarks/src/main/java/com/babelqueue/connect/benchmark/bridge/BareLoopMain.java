package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.bareloop.BareTopic;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The JVM in which the bare loops run. A line of its input asks for something, and {@link #DONE}
 * answers when that is done: {@code connect underWay key=value ...}, values as in URLs; {@code
 * source name count}, {@code transactions name count} or {@code sink name count}, between the queue
 * and the topic of that name; or, to learn from what a connector wrote there, {@code learn-source
 * name 0} or {@code learn-sink name 0}. Ends with its input, or with the first run that fails.
 */
public final class BareLoopMain {
  /** Asks for a connection. */
  static final String CONNECT = "connect";

  /** Asks for a run of the source loop that writes in transactions. */
  static final String TRANSACTIONS = "transactions";

  /** Says that what was asked for is done: for a run, that the last message is settled. */
  static final String DONE = "done";

  private final BareLoops loops;
  private final String kafka;

  /** A connector's overrides for Kafka's clients, as {@code key=value}. */
  private final List<String> overrides;

  /** What goes with each record; empty until learned. */
  private RecordHeaders headers = new RecordHeaders();

  private boolean connected;

  private BareLoopMain(BareLoops loops, String kafka, List<String> overrides) {
    this.overrides = overrides;
    this.loops = loops;
    this.kafka = kafka;
  }

  /**
   * Serves runs.
   *
   * @param args Kafka's address, then overrides for its clients
   */
  public static void main(String[] args) {
    int status = 0;
    try {
      BareLoops loops = ServiceLoader.load(BareLoops.class).findFirst().orElseThrow();
      new BareLoopMain(loops, args[0], List.of(args).subList(1, args.length)).serve();
    } catch (Exception e) {
      e.printStackTrace();
      status = 1;
    }
    // Clients may have left threads behind.
    System.exit(status);
  }

  private void serve() throws Exception {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case CONNECT -> connect(words);
        case "source" -> source(words[1], Integer.parseInt(words[2]));
        case TRANSACTIONS -> transactions(words[1], Integer.parseInt(words[2]));
        case "sink" -> sink(words[1], Integer.parseInt(words[2]));
        case "learn-source" -> learn(words[1]);
        case "learn-sink" -> loops.learn(words[1]);
        default -> throw new IllegalArgumentException("no such request: " + words[0]);
      }
      System.out.println(DONE);
    }
  }

  private void connect(String[] words) throws Exception {
    Map<String, String> connection = new TreeMap<>();
    for (String pair : List.of(words).subList(2, words.length)) {
      int equals = pair.indexOf('=');
      connection.put(
          pair.substring(0, equals),
          URLDecoder.decode(pair.substring(equals + 1), StandardCharsets.UTF_8));
    }
    if (connected) {
      loops.close();
    }
    loops.connect(connection, Integer.parseInt(words[1]));
    connected = true;
  }

  /** Takes the headers of a topic's first record for those of all records to come. */
  private void learn(String topic) {
    try (Consumer<byte[], byte[]> consumer = consumer()) {
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      List<ConsumerRecord<byte[], byte[]>> records;
      do {
        records = consumer.poll(Duration.ofMillis(100)).records(partition);
      } while (records.isEmpty());
      headers = new RecordHeaders(records.getFirst().headers());
    }
  }

  private void source(String name, int count) throws Exception {
    try (Producer<byte[], byte[]> producer = new KafkaProducer<>(producerSettings())) {
      loops.source(name, count, topic(producer, name));
    }
  }

  private void transactions(String name, int count) throws Exception {
    Map<String, Object> settings = producerSettings();
    settings.put("transactional.id", name);
    settings.put("enable.idempotence", "true");
    try (Producer<byte[], byte[]> producer = new KafkaProducer<>(settings);
        TransactionalTopic topic = new TransactionalTopic(producer, topic(producer, name))) {
      loops.source(name, count, topic);
    }
  }

  /** A record that Kafka refuses ends this JVM. */
  private BareTopic topic(Producer<byte[], byte[]> producer, String name) {
    return (body, acknowledged) -> {
      var _ =
          producer.send(
              new ProducerRecord<>(name, null, null, null, body, headers),
              (metadata, failure) -> {
                if (failure == null) {
                  acknowledged.run();
                } else {
                  BareLoops.fail(failure);
                }
              });
    };
  }

  private Map<String, Object> overridden(String client, Map<String, Object> usual) {
    Map<String, Object> settings = new TreeMap<>(usual);
    String prefix = client + ".override.";
    for (String override : overrides) {
      if (override.startsWith(prefix)) {
        String[] pair = override.substring(prefix.length()).split("=", 2);
        settings.put(pair[0], pair[1]);
      }
    }
    return settings;
  }

  /** What a worker's producer is started with, and its defaults for the rest. */
  private Map<String, Object> producerSettings() {
    return overridden(
        "producer",
        Map.of(
            "bootstrap.servers",
            kafka,
            "key.serializer",
            ByteArraySerializer.class.getName(),
            "value.serializer",
            ByteArraySerializer.class.getName(),
            "acks",
            "all",
            "enable.idempotence",
            "false",
            "max.in.flight.requests.per.connection",
            "1",
            "delivery.timeout.ms",
            Integer.toString(Integer.MAX_VALUE),
            "max.block.ms",
            Long.toString(Long.MAX_VALUE),
            "linger.ms",
            "5"));
  }

  private void sink(String name, int count) throws Exception {
    try (Consumer<byte[], byte[]> consumer = consumer()) {
      consumer.subscribe(List.of(name));
      loops.sink(
          name,
          count,
          () -> {
            List<byte[]> bodies = new ArrayList<>();
            consumer.poll(Duration.ofMillis(100)).forEach(record -> bodies.add(record.value()));
            return bodies;
          });
      consumer.commitSync();
    }
  }

  private Consumer<byte[], byte[]> consumer() {
    return new KafkaConsumer<>(
        overridden(
            "consumer",
            Map.of(
                "bootstrap.servers",
                kafka,
                "group.id",
                "bare-" + UUID.randomUUID(),
                "key.deserializer",
                ByteArrayDeserializer.class.getName(),
                "value.deserializer",
                ByteArrayDeserializer.class.getName(),
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                "false")));
  }
}
