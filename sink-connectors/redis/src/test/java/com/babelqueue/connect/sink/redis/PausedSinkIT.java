package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shared engine on a worker whose regular commit, which also wakes a task, never comes. */
@SystemTest
class PausedSinkIT {
  private static final int RECORDS = 100;

  /** With the larger limit the sink has read the whole topic, so no new record can wake it. */
  @ParameterizedTest
  @ValueSource(ints = {10, 1_000})
  void aPausedSinkSendsNothingAndResumesWithoutACommit(int inFlight) throws Exception {
    String name = "paused";
    List<String> bodies = IntStream.range(0, RECORDS).mapToObj(n -> "order " + n).toList();
    try (RedisTestBroker redis = RedisTestBroker.start();
        TcpProxy proxy = TcpProxy.to(redis.address());
        KafkaServer kafka = KafkaServer.start();
        TopicWriter writer = kafka.writer();
        ConnectWorker worker =
            ConnectWorker.start(
                WorkerSettings.of(kafka)
                    .withLongSession()
                    .withProperty("offset.flush.interval.ms", "3600000")
                    .withPlugin(PluginJar.underTest()))) {
      ConnectRest rest = worker.rest();
      TaskCounters task = TaskCounters.ofSink(name);
      kafka.createTopic("orders", 6, Map.of());
      redis.createQueue("orders");
      Map<String, String> settings =
          Stage.sinkSettings("orders", inFlight, redis.sink("orders", proxy.address()));
      settings.put("message.format", "auto");
      settings.put("max.messages.per.second", "50");
      settings.put("consumer.override.max.poll.records", String.valueOf(inFlight));
      rest.put(name, settings);
      rest.awaitRunning(name, 1, Stage.LIMIT);

      proxy.hangUp();
      Map<Integer, List<String>> byPartition = new HashMap<>();
      for (String body : bodies) {
        byte[] bytes = body.getBytes(UTF_8);
        int partition = writer.write("orders", bytes, bytes, List.of()).partition();
        byPartition.computeIfAbsent(partition, _ -> new ArrayList<>()).add(body);
      }
      Await.until(
          "the sink has read all that it can",
          Stage.LIMIT,
          () -> (long) task.get("Received") >= Math.min(inFlight, RECORDS));
      rest.pause(name);
      rest.awaitState(name, "PAUSED", 1, Stage.LIMIT);
      proxy.accept();
      Await.until("the sink is connected", Stage.LIMIT, () -> task.get("Connected").equals(1));
      assertThat(redis.ready("orders")).isZero();
      rest.resume(name);

      List<String> sent =
          redis.take("orders", bodies.size(), Stage.LIMIT).stream()
              .map(NativeMessage::text)
              .toList();
      assertThat(sent).containsExactlyInAnyOrderElementsOf(bodies);
      byPartition.values().forEach(inOrder -> assertThat(sent).containsSubsequence(inOrder));
      assertThat(task.get("Received")).isEqualTo((long) RECORDS);
    }
  }

  /** Connect writes a dead letter each time it reads a record that its converter refuses. */
  @Test
  void aResumeRepeatsOneDeadLetterAtMost() throws Exception {
    String name = "resumed";
    int resumes = 3;
    try (RedisTestBroker redis = RedisTestBroker.start();
        TcpProxy proxy = TcpProxy.to(redis.address());
        KafkaServer kafka = KafkaServer.start();
        TopicWriter writer = kafka.writer();
        ConnectWorker worker =
            ConnectWorker.start(
                WorkerSettings.of(kafka).withLongSession().withPlugin(PluginJar.underTest()))) {
      ConnectRest rest = worker.rest();
      kafka.createTopic("mixed", 1, Map.of());
      kafka.createTopic("refused", 1, Map.of());
      redis.createQueue("mixed");
      Map<String, String> settings =
          Stage.sinkSettings("mixed", 10, redis.sink("mixed", proxy.address()));
      settings.put("message.format", "raw");
      settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
      settings.put("value.converter.schemas.enable", "false");
      settings.put("errors.tolerance", "all");
      settings.put("errors.deadletterqueue.topic.name", "refused");
      settings.put("consumer.override.max.poll.records", "40");
      rest.put(name, settings);
      rest.awaitRunning(name, 1, Stage.LIMIT);
      proxy.hangUp();
      List<String> good =
          IntStream.range(0, 2 * RECORDS).mapToObj(n -> "{\"n\":" + n + "}").toList();
      for (String body : good) {
        writer.write("mixed", null, body.getBytes(UTF_8), List.of());
        writer.write("mixed", null, "{no JSON".getBytes(UTF_8), List.of());
      }
      TaskCounters task = TaskCounters.ofSink(name);
      Await.until("the sink is full", Stage.LIMIT, () -> (long) task.get("Received") >= 10);

      for (int i = 0; i < resumes; i++) {
        rest.pause(name);
        rest.awaitState(name, "PAUSED", 1, Stage.LIMIT);
        rest.resume(name);
        rest.awaitRunning(name, 1, Stage.LIMIT);
      }
      proxy.accept();

      assertThat(redis.take("mixed", good.size(), Stage.LIMIT))
          .map(NativeMessage::text)
          .isEqualTo(good);
      try (TopicReader reader = kafka.reader("refused")) {
        reader.read(good.size(), Stage.LIMIT);
        rest.stop(name);
        rest.awaitState(name, "STOPPED", 0, Stage.LIMIT);
        assertThat(reader.readToEnd(Stage.LIMIT))
            .hasSizeBetween(good.size(), good.size() + resumes);
      }
      assertThat(redis.ready("mixed")).as("duplicates").isZero();
    }
  }
}
