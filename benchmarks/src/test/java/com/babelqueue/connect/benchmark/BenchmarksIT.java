package com.babelqueue.connect.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.contract.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Runs the benchmark of Redis with few messages: both connectors and both bare loops move all of
 * them, and the figures are written. What they say is not looked at.
 */
@SystemTest
class BenchmarksIT {
  @TempDir Path folder;

  /** The run itself fails if a command does, or if a message does not arrive. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void measuresTheGrowthOfCommandsAndConnectors() throws Exception {
    Benchmarks.growth(List.of("parts=commands,redis", "grow=partitions", "messages=300"));
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void measuresManyConnectorsAlthoughAnEarlierPartFails() {
    List<String> options = List.of("parts=avro,sizing", "connectors=2,4", "minute=1");

    assertThatThrownBy(() -> Benchmarks.measure("redis", folder, options))
        .hasMessageContaining("parts=avro directions=sink");

    assertThat(folder.resolve("benchmarks.md"))
        .content()
        .contains("| Redis | 2, idle | 0 |", "| Redis | 4, with traffic |");
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void measuresSourceAndSinkAgainstBareLoops() throws Exception {
    Benchmarks.measure(
        "redis",
        folder,
        List.of(
            "parts=source,sink,latency,once-latency",
            "rates=500",
            "distances=0",
            "rounds=1",
            "warmup=0",
            "messages=500",
            "heap=256m"));

    JsonNode all = new ObjectMapper().readTree(folder.resolve("benchmarks.json").toFile());
    assertThat(all.path("sinks").path("redis-256m").path("command").asString())
        .endsWith(
            "-Dbenchmarks='redis parts=source,sink,latency,once-latency rates=500 distances=0 rounds=1 warmup=0 messages=500 heap=256m'");
    assertThat(all.path("latency").findParents("subject"))
        .allSatisfy(row -> {
          assertThat(row.path("value").asDouble()).isPositive();
          assertThat(row.path("referenceValue").asDouble()).isPositive();
        })
        .extracting(row -> row.path("subject").asString())
        .containsExactly("redis-256m source", "redis-256m sink", "redis-256m source, exactly-once");
    List<JsonNode> results = new ArrayList<>(all.path("sources").findParents("subject"));
    results.addAll(all.path("sinks").findParents("subject"));
    assertThat(results)
        .extracting(result -> result.path("subject").asString())
        .containsExactly("redis-256m source", "redis-256m sink");
    assertThat(results)
        .allSatisfy(result -> {
          assertThat(result.path("value").asDouble()).isPositive();
          assertThat(result.path("referenceValue").asDouble()).isPositive();
          assertThat(result.path("more").has("worker's CPU, µs a message")).isTrue();
        });
  }

  /** The run itself fails unless each circle ends with every message once. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void letsABacklogCircleInTurnsWithOtherFlags() throws Exception {
    Benchmarks.measure(
        "redis",
        folder,
        List.of(
            "parts=sizes",
            "flags=-Xms1g,-XX:+AlwaysPreTouch",
            "bytes=20000",
            "rounds=2",
            "steady=1",
            "messages=200"));

    JsonNode all = new ObjectMapper().readTree(folder.resolve("benchmarks.json").toFile());
    JsonNode own = all.path("sizes").findParent("subject");
    JsonNode flags = all.path("flags").findParent("subject");
    assertThat(own.path("value").asDouble()).isPositive();
    assertThat(own.path("more").path(Question.HEAP).asDouble()).isBetween(10.0, 200.0);
    assertThat(flags.path("condition").asString()).isEqualTo("20 KB, -Xms1g -XX:+AlwaysPreTouch");
    assertThat(flags.path("referenceValue")).isEqualTo(own.path("value"));
    if (OS.LINUX.isCurrentOs()) {
      // The flags take precedence over the stock -Xms256m.
      assertThat(flags.path("more").path("resident, MiB").asDouble()).isGreaterThan(1024);
    }
    assertThat(folder.resolve("benchmarks.md")).content().containsOnlyOnce("| Redis | 20 KB |");
  }

  /** A window limits the rate from above, however fast or busy the machine is. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aLongLinkCarriesOneSocketBufferInEachRoundTrip() throws Exception {
    assumeTrue(
        Files.isWritable(Path.of("/dev/net/tun")) && "root".equals(System.getProperty("user.name")),
        "needs root on Linux");
    Benchmarks.measure(
        "redis",
        folder,
        List.of(
            "parts=kafka,distance",
            "directions=sink",
            "kafka=20",
            "distances=0,20",
            "bytes=20000",
            "rounds=1",
            "warmup=0",
            "messages=500"));

    JsonNode all = new ObjectMapper().readTree(folder.resolve("benchmarks.json").toFile());
    assertThat(all.path("kafka-distance").findValuesAsString("condition"))
        .containsExactly("20 KB, 20 ms, default", "20 KB, 20 ms, -1");
    // Linux doubles the 100 KiB of Kafka's broker, which 50 round trips a second fill with 512
    // messages. Through a proxy the rate would be over a thousand.
    JsonNode rates = all.path("distance").findParent("subject").path("more");
    assertThat(rates.path(Question.kafkaAt(20)).asDouble()).isBetween(1.0, 750.0);
    assertThat(rates.path(Question.brokerAt(20)).asDouble()).isPositive();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void measuresTheExamplesOnAStockWorker() throws Exception {
    Benchmarks.measure(
        "redis",
        folder,
        List.of(
            "parts=plan,kafka,tls,backlog,first-minute",
            "minute=1",
            "directions=source",
            "kafka=0",
            "bytes=330",
            "rounds=2",
            "warmup=0",
            "messages=200"));

    List<JsonNode> results =
        new ObjectMapper()
            .readTree(folder.resolve("benchmarks.json").toFile())
            .findParents("subject");
    assertThat(results)
        .extracting(result -> result.path("reference").asString())
        .containsExactlyInAnyOrder(
            "itself", "the example", "no TLS", "200 messages", "steady state");
    assertThat(results)
        .allSatisfy(result -> {
          assertThat(result.path("subject").asString()).isEqualTo("redis source");
          assertThat(result.path("value").asDouble()).isPositive();
          assertThat(result.path("more").has(Question.CPU)).isTrue();
        });
    assertThat(results)
        .filteredOn(result -> !result.path("reference").asString("").equals("itself"))
        .hasSize(4)
        .allSatisfy(
            result -> assertThat(result.path("more").has("spread of the other, %")).isTrue());
  }
}
