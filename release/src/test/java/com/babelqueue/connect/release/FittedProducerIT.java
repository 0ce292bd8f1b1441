package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;

/**
 * The producer settings of init on stock workers, with the topics and bodies that suit them least.
 */
@SystemTest
class FittedProducerIT {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final int MESSAGES = 3_000;

  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.release.StockKafkaIT#oldestAndNewest")
  void aBacklogArrivesOnceAndInOrder(Path jars, @TempDir Path folder) throws Exception {
    Path plugins = folder.resolve("plugins");
    ReleaseFolder.unpack(ReleaseFolder.files("*redis-source*.zip").getFirst(), plugins);
    try (RedisTestBroker redis = RedisTestBroker.start();
        StockKafka kafka = StockKafka.start(jars, folder, plugins)) {
      assertArrives(kafka, redis, "usual", "943700");
      assertArrives(
          kafka, redis, "small", "117900", "topic.creation.default.max.message.bytes=131072");
      assertArrives(
          kafka,
          redis,
          "wide",
          "65536",
          "topic.creation.default.partitions=300",
          "kafka.key=body.key");
    }
  }

  /** Random bytes follow bodies that compress well, so the producer overfills a batch. */
  private static byte[] body(int number) {
    byte[] body = new byte[number % 10 == 0 ? 8 : 10_000];
    if (number > MESSAGES * 2 / 3) {
      new Random(number).nextBytes(body);
    }
    return ByteBuffer.wrap(body).putInt(number).array();
  }

  private static void assertArrives(
      StockKafka kafka, RedisTestBroker redis, String name, String batch, String... more)
      throws Exception {
    Map<String, String> source = init(kafka, name, more);
    assertThat(source).containsEntry("producer.override.batch.size", batch);
    source.values().removeIf(value -> value.startsWith("${"));
    source.putAll(redis.source(name, redis.address()));
    // Fills the batches, as a distant Kafka does.
    source.put("producer.override.linger.ms", "200");
    boolean keyed = source.containsKey("kafka.key");
    List<byte[]> bodies = new ArrayList<>();
    for (int i = 0; i < MESSAGES; i++) {
      bodies.add(keyed ? ("{\"key\":" + i + "}").getBytes(UTF_8) : body(i));
      redis.send(name, new NativeMessage(bodies.get(i), Map.of(), Map.of()));
    }
    kafka.rest().put(name, source);
    Await.until("queue " + name + " is empty", LIMIT, () -> redis.unsettled(name) == 0);

    try (TopicReader reader = TopicReader.committed(kafka.bootstrapServers(), name)) {
      List<ByteBuffer> sent = bodies.stream().map(ByteBuffer::wrap).toList();
      Map<Integer, Integer> lastOfPartition = new HashMap<>();
      List<ConsumerRecord<byte[], byte[]>> records = reader.readToEnd(LIMIT);
      for (ConsumerRecord<byte[], byte[]> record : records) {
        int number = sent.indexOf(ByteBuffer.wrap(record.value()));
        assertThat(number).isGreaterThan(lastOfPartition.getOrDefault(record.partition(), -1));
        lastOfPartition.put(record.partition(), number);
      }
      assertThat(records.size()).isEqualTo(MESSAGES);
      assertThat(lastOfPartition).hasSize(keyed ? 300 : 1);
    }
    kafka.rest().delete(name);
  }

  private static Map<String, String> init(StockKafka kafka, String name, String... more)
      throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                ReleaseFolder.file("babelqueue-connect.jar").toString()));
    command.addAll(List.of("init", "source", "redis", "--timeout=2m", "--queue=" + name));
    command.add("--set=redis.list.push=right");
    command.add("--bootstrap-server=" + kafka.bootstrapServers());
    List.of(more).forEach(setting -> command.addAll(List.of("--set", setting)));
    Process init = new ProcessBuilder(command).start();
    try {
      assertThat(init.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(init.exitValue())
          .as(new String(init.getErrorStream().readAllBytes(), UTF_8))
          .isZero();
      ObjectMapper json = new ObjectMapper();
      return json.convertValue(
          json.readTree(init.getInputStream()).path("config"), new TypeReference<>() {});
    } finally {
      init.destroyForcibly();
    }
  }
}
