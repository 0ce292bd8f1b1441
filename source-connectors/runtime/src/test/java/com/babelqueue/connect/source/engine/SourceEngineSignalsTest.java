package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.harness.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.CumulativeSum;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log says of a broker that flaps and of a Kafka that is silent: little, and in time. */
class SourceEngineSignalsTest {
  private static final Duration STEP = Duration.ofMillis(50);
  private static final String STILL = "still cannot use its broker";

  private static void endConnection() throws BrokerException {
    throw BrokerException.outage("the broker ended the connection", null);
  }

  @Test
  void aBrokerThatEndsEachConnectionIsTriedMoreAndMoreSeldom() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(1);
    walk.handoff.pollBegins();
    walk.broker.whileReceiving(SourceEngineSignalsTest::endConnection);

    try (LogCapture log = LogCapture.of("WARN ", "INFO ")) {
      walk.pass(Duration.ofMinutes(10), STEP);
      assertThat(walk.broker.opens).as("in ten minutes, with 10 s at the most").isBetween(50, 75);
      assertThat(log.lines())
          .filteredOn(line -> line.contains(STILL))
          .as("one a minute, at the next attempt")
          .hasSizeBetween(8, 9);
      assertThat(log.lines())
          .filteredOn(line -> !line.contains(STILL))
          .satisfiesExactly(
              line -> assertThat(line).contains("is connected"),
              line -> assertThat(line).contains("lost its broker"),
              line ->
                  assertThat(line)
                      .startsWith("INFO")
                      .contains("one message at a time", "the broker ended the connection"));
      walk.broker.whileReceiving(() -> {});
      walk.ticker.advance(Duration.ofSeconds(10));
      walk.acknowledge(walk.poll());
      walk.settleDue();
      assertThat(log.lines())
          .filteredOn(line -> !line.contains(STILL))
          .hasSize(4)
          .last()
          .asString()
          .contains("is connected again");
    }
  }

  @Test
  void aConnectionThatLastsIsAGoodOneWithoutAnyMessage() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.walk();
    walk.broker.loseSession();
    walk.handoff.pollBegins();

    try (LogCapture log = LogCapture.of("connected again")) {
      walk.pass(Duration.ofSeconds(5), STEP);
      assertThat(log.lines()).isEmpty();
      walk.pass(Duration.ofSeconds(10), STEP);
      assertThat(log.lines()).hasSize(1);
    }
  }

  @Test
  void theInterruptionOfAStopIsNoOutage() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.walk();
    walk.handoff.pollBegins();
    walk.broker.whileReceiving(SourceEngineSignalsTest::endConnection);

    try (LogCapture log = LogCapture.of("lost its broker")) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(walk::walk).isInstanceOf(InterruptedException.class);
      assertThat(log.lines()).isEmpty();
    }
  }

  @Test
  void aClientThatTripsIsTriedAgain() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(1);
    walk.broker.whileReceiving(() -> {
      throw new StackOverflowError();
    });
    walk.handoff.pollBegins();
    walk.walk();
    walk.broker.whileReceiving(() -> {});
    walk.ticker.advance(Duration.ofSeconds(1));

    assertThat(walk.poll()).hasSize(1);
  }

  @Test
  void aKafkaThatAcknowledgesNothingIsALineAndItsReturnAnother() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.pass(Duration.ofMinutes(10), Duration.ofSeconds(1));
    walk.broker.sendMany(3);

    try (LogCapture log = LogCapture.of("acknowledge")) {
      List<SourceRecord> records = walk.poll();
      walk.pass(Duration.ofMinutes(1), Duration.ofSeconds(1));
      assertThat(log.lines()).isEmpty();
      walk.pass(Duration.ofMinutes(10), Duration.ofSeconds(1));
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("WARN", "3 records", "batch.size");
      walk.acknowledge(records);
      walk.settleDue();
      assertThat(log.lines()).hasSize(2).last().asString().contains("acknowledges records again");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "orders: eu, \"new\""})
  void blamesTheBatchSizeOnlyWhileTheProducerKeepsSplittingBatches(String name) throws Exception {
    EngineWalk walk = EngineWalk.over("name", name);
    walk.broker.sendMany(3);
    try (Metrics producer = producerOf(name);
        LogCapture log = LogCapture.of("is stalled", "acknowledges records again")) {
      Sensor splits = producer.sensor("splits");
      splits.add(producer.metricName("batch-split-total", "producer-metrics"), new CumulativeSum());
      splits.record();
      List<SourceRecord> records = walk.poll();
      walk.pass(Duration.ofSeconds(30), Duration.ofSeconds(1));
      assertThat(log.lines()).isEmpty();

      for (int i = 0; i < 20; i++) {
        splits.record();
        walk.pass(Duration.ofSeconds(10), Duration.ofSeconds(1));
      }
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("WARN", "too large", "producer.batch.size", "max.message.bytes");
      assertThat(TaskStalls.report(0, walk.metrics).toString())
          .contains("too large", "max.record.bytes");
      walk.acknowledge(records);
      walk.settleDue();
      assertThat(log.lines()).hasSize(2);
    }
  }

  private static Metrics producerOf(String connector) {
    return new Metrics(
        new MetricConfig().tags(Map.of("client-id", "connector-producer-" + connector + "-0")),
        List.of(new JmxReporter()),
        Time.SYSTEM,
        new KafkaMetricsContext("kafka.producer"));
  }

  /** Connect holds the task back in each case, and Kafka is 20 ms away. */
  @ParameterizedTest
  @CsvSource({
    "full batches queue, 45, 900, 0, true",
    "the buffer is exhausted, 45, 15, 0.9, true",
    "a transform is slow, 45, 15, 0, false",
    "the producer lingers, 2, 500, 0, false"
  })
  void reportsTheProducerOnlyWhileItsMetricsShowItAsTheLimit(
      String why, double requests, double queueMillis, double bufferWait, boolean limited)
      throws Exception {
    EngineWalk walk = EngineWalk.over("name", "limited", "max.in.flight.messages", "10");
    int[] second = {0};
    try (Metrics producer = producerOf("limited")) {
      Map.<String, Measurable>of(
              "request-latency-avg", (config, now) -> 20,
              "record-queue-time-avg", (config, now) -> queueMillis,
              "request-total", (config, now) -> second[0] * requests,
              "bufferpool-wait-time-ns-total", (config, now) -> second[0] * bufferWait * 1e9)
          .forEach((name, value) ->
              producer.addMetric(producer.metricName(name, "producer-metrics"), value));
      walk.broker.sendMany(120);
      for (; second[0] < 12; second[0]++) {
        List<SourceRecord> records = walk.poll();
        walk.pass(Duration.ofMillis(990), Duration.ofMillis(330));
        walk.acknowledge(records);
      }

      TaskReport report = TaskStalls.report(0, walk.metrics);
      assertThat(report.code()).isEqualTo(TaskReport.Code.OK);
      assertThat(report.limited()).as(why).isEqualTo(limited);
      walk.pass(Duration.ofSeconds(11), Duration.ofSeconds(1));
      assertThat(TaskStalls.report(0, walk.metrics).limited()).isFalse();
    }
  }

  @Test
  void namesTheMissingOverrideOnceWhenTheProducerLimitsTheTask() throws Exception {
    assertThat(adviceAfterTenMinutes(40))
        .singleElement()
        .asString()
        .contains("producer.override.batch.size=128000");
    String batch = "producer.override.batch.size";
    String compression = "producer.override.compression.type";
    assertThat(adviceAfterTenMinutes(40, batch, "65536"))
        .singleElement()
        .asString()
        .contains("babelqueue-connect status")
        .doesNotContain(batch, "requests.per.connection");
    assertThat(adviceAfterTenMinutes(40, batch, "65536", compression, "none")).isEmpty();
  }

  @Test
  void advisesTheSmallerBatchForRecordsThatSpreadOverPartitions() throws Exception {
    assertThat(adviceAfterTenMinutes(40, "kafka.key", "id"))
        .singleElement()
        .asString()
        .contains("producer.override.batch.size=65536");
  }

  @Test
  void givesNoAdviceWhileTheProducerKeepsUp() throws Exception {
    assertThat(adviceAfterTenMinutes(5)).isEmpty();
  }

  /** Kafka takes a second for each batch, of at most ten records. */
  private static List<String> adviceAfterTenMinutes(int perSecond, String... settings)
      throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            Stream.concat(Stream.of("max.in.flight.messages", "10"), Stream.of(settings))
                .toArray(String[]::new));
    try (LogCapture log = LogCapture.of("limited by Connect's producer")) {
      for (int second = 0; second < 600; second++) {
        walk.broker.sendMany(perSecond);
        List<SourceRecord> records = walk.poll();
        walk.pass(Duration.ofMillis(990), Duration.ofMillis(330));
        walk.acknowledge(records);
      }
      return log.lines();
    }
  }

  @Test
  void aDeadLetterMoreIsNoLineMore() throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly());
    for (int i = 0; i < 300; i++) {
      walk.broker.send("foreign");
    }
    try (LogCapture log = LogCapture.of("goes to topic")) {
      walk.acknowledge(walk.poll());
      assertThat(log.lines()).hasSize(1);
      walk.pass(Duration.ofMinutes(2), Duration.ofSeconds(1));
      assertThat(log.lines()).hasSize(2).last().asString().contains("299 similar warnings");
    }
  }

  @Test
  void anOutageLeavesNoStackTrace() throws Exception {
    EngineWalk walk = EngineWalk.over();
    try (LogCapture log = LogCapture.of("down")) {
      walk.broker.failOpen(BrokerException.outage("down", new IllegalStateException()));
      walk.walk();
      assertThat(log.lines()).singleElement().asString().doesNotContain("IllegalState");
    }
  }

  /** A reconnect would give the queue to a standby, or have the broker purge or delete it. */
  @Test
  void anIdleConnectionStaysWhileItsQueueIsKnownToBeEmpty() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.metrics.depths(Map.of("orders", 0L));
    walk.handoff.pollBegins();

    walk.pass(ReceiveThrottle.SILENCE.multipliedBy(3), Duration.ofSeconds(1));
    assertThat(walk.broker.opens).isOne();

    walk.metrics.depths(Map.of());
    walk.pass(ReceiveThrottle.SILENCE, Duration.ofSeconds(1));
    assertThat(walk.broker.opens).isEqualTo(2);
  }

  @Test
  void aConnectionOverWhichNothingComesAnyMoreIsReplaced() throws Exception {
    EngineWalk walk = EngineWalk.over();
    for (int i = 0; i < 3; i++) {
      walk.broker.sendMany(1);
      walk.acknowledge(walk.poll());
      walk.handoff.pollBegins();
      walk.pass(ReceiveThrottle.SILENCE.dividedBy(2), Duration.ofSeconds(1));
    }
    assertThat(walk.broker.opens).as("while messages come").isOne();

    walk.pass(ReceiveThrottle.SILENCE, Duration.ofSeconds(1));

    assertThat(walk.broker.opens).isEqualTo(2);
    walk.broker.sendMany(1);
    assertThat(walk.poll()).hasSize(1);
    assertThat(walk.metrics.getConnectionsLost()).isZero();
  }
}
