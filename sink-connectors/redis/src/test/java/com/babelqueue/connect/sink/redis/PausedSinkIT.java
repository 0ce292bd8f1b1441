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
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The shared engine on a worker whose regular commit, which also wakes a task, never comes. */
@SystemTest
class PausedSinkIT {
  private static final int IN_FLIGHT = 10;

  @Test
  void aSinkThatWasFullAtItsPauseResumesWithoutACommit() throws Exception {
    List<String> bodies = IntStream.range(0, 10 * IN_FLIGHT).mapToObj(n -> "order " + n).toList();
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
      TaskCounters task = TaskCounters.ofSink("paused");
      kafka.createTopic("orders", 6, Map.of());
      redis.createQueue("orders");
      Map<String, String> settings =
          Stage.sinkSettings("orders", IN_FLIGHT, redis.sink("orders", proxy.address()));
      settings.put("message.format", "auto");
      settings.put("consumer.override.max.poll.records", String.valueOf(IN_FLIGHT));
      rest.put("paused", settings);
      rest.awaitRunning("paused", 1, Stage.LIMIT);

      proxy.hangUp();
      Map<Integer, List<String>> byPartition = new HashMap<>();
      for (String body : bodies) {
        byte[] bytes = body.getBytes(UTF_8);
        int partition = writer.write("orders", bytes, bytes, List.of()).partition();
        byPartition.computeIfAbsent(partition, any -> new ArrayList<>()).add(body);
      }
      Await.until("the sink is full", Stage.LIMIT, () -> (long) task.get("Received") >= IN_FLIGHT);
      rest.pause("paused");
      rest.awaitState("paused", "PAUSED", 1, Stage.LIMIT);
      proxy.accept();
      Await.until(
          "the sink has sent what it had read",
          Stage.LIMIT,
          () -> task.get("Intake").equals("receiving"));
      rest.resume("paused");

      List<String> sent =
          redis.take("orders", bodies.size(), Stage.LIMIT).stream()
              .map(NativeMessage::text)
              .toList();
      assertThat(sent).containsExactlyInAnyOrderElementsOf(bodies);
      byPartition.values().forEach(inOrder -> assertThat(sent).containsSubsequence(inOrder));
    }
  }
}
