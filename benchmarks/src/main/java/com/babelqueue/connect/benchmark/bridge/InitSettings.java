package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.KafkaServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Asks the built command line what {@code init --bootstrap-server} writes. Stateless. */
@NullMarked
final class InitSettings {
  private InitSettings() {}

  /** For a topic with Kafka's defaults; without the connector's name and the broker's settings. */
  static Map<String, String> of(KafkaServer kafka, String broker, String direction, int partitions)
      throws IOException, InterruptedException {
    String topic = "init-" + System.nanoTime();
    kafka.createTopic(topic, partitions, Map.of());
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                Path.of(
                        System.getProperty("babelqueue.root", ""),
                        "cli/target/babelqueue-connect.jar")
                    .toString(),
                "init",
                direction,
                broker,
                "--topic=" + topic,
                "--queue=any",
                "--format=properties",
                "--timeout=1m",
                "--bootstrap-server=" + kafka.bootstrapServers()));
    if (broker.equals("redis")) {
      command.add("--set=redis.list.push=right");
      if (direction.equals("sink")) {
        command.add("--set=redis.frame.enabled=envelopes");
      }
    }
    Process init =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try {
      if (!init.waitFor(2, TimeUnit.MINUTES) || init.exitValue() != 0) {
        throw new IllegalStateException("babelqueue-connect init failed; see its output above");
      }
      Properties file = new Properties();
      file.load(init.getInputStream());
      Map<String, String> settings = new HashMap<>();
      file.forEach((key, value) -> settings.put(key.toString(), value.toString()));
      settings.keySet().removeIf(key -> key.equals("name") || key.startsWith(broker + "."));
      String deadLetters = settings.get("errors.deadletterqueue.topic.name");
      if (deadLetters != null) {
        // Connect would create it, but log an error.
        kafka.createTopic(deadLetters, 1, Map.of());
      }
      return settings;
    } finally {
      init.destroyForcibly();
    }
  }
}
