package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.kafka.CommittedReads;
import com.babelqueue.connect.broker.metrics.Loss;
import com.babelqueue.connect.broker.metrics.TaskProgress.Stage;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.harness.ConnectErrorMetrics;
import com.babelqueue.connect.harness.LogCapture;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.TabularData;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The task from start to stop, with the threads and clocks it has in a worker. */
class BridgeSinkTaskTest {
  private final ScriptedSender sender = new ScriptedSender();
  private final FakeContext context = new FakeContext();
  private final BridgeSinkTask task =
      new BridgeSinkTask() {
        @Override
        protected SinkConfig configure(Map<String, String> props) {
          return new TestSinkConfig(props);
        }

        @Override
        protected Sender sender(SinkConfig config, Clock clock) {
          return sender;
        }
      };

  @Test
  void recordsTravelAndCountersAreShownUntilTheStop() throws Exception {
    start("lifecycle");
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    ObjectName name =
        new ObjectName("babelqueue.connect:type=sink-task,connector=lifecycle,task=2");

    task.put(Records.of(ORDERS_0, 0, "a", "b"));

    assertThat(sender.holds).containsExactly("orders:a", "orders:b");
    assertThat(task.preCommit(Map.of(ORDERS_0, new OffsetAndMetadata(2))).get(ORDERS_0).offset())
        .isEqualTo(2);
    assertThat(beans.getAttribute(name, "Sent")).isEqualTo(2L);
    task.close(List.of(ORDERS_0));
    task.stop();
    assertThat(beans.isRegistered(name)).isFalse();
    assertThat(sender.connected).isFalse();
  }

  @Test
  void doesNotStartWithoutADemandedChoice() {
    Map<String, String> settings =
        TestSinkConfig.settings("topics", "orders", "poison.policy", "forward");
    settings.remove("message.format");

    assertThatThrownBy(() -> task.start(settings))
        .hasMessageContaining("message.format must be set");
  }

  @Test
  void aRecordThatAnOlderWorkerSkipsFailsTheTask() {
    try (ConnectErrorMetrics errors = new ConnectErrorMetrics("skip: odd", 2)) {
      start("skip: odd");
      task.put(Records.of(ORDERS_0, 0, "a"));
      errors.recordFailed();

      assertThatThrownBy(() -> task.put(Records.of(ORDERS_0, 2, "c")))
          .hasMessageContaining("errors.retry.timeout");
      assertThat(sender.holds).containsExactly("orders:a");
      task.stop();
    }
  }

  @Test
  void warnsOnceOfTransformsThatDropEverythingUntilARecordPasses() {
    try (Metrics worker =
            new Metrics(
                new MetricConfig(),
                List.of(new JmxReporter()),
                Time.SYSTEM,
                new KafkaMetricsContext("kafka.connect"));
        LogCapture log = LogCapture.of("has passed no message")) {
      Map<String, String> tags = new TreeMap<>(Map.of("connector", "filtering", "task", "2"));
      worker.addMetric(
          worker.metricName("sink-record-read-total", "sink-task-metrics", tags),
          (config, now) -> 200.0);
      start("filtering", "transforms", "filter");
      task.put(List.of());
      task.put(List.of());

      assertThat(log.lines()).singleElement().asString().contains("WARN", "dropped 200;");
      TaskReport report = report("filtering");
      assertThat(report.task()).isEqualTo(2);
      assertThat(report.isWarning()).isTrue();
      assertThat(report.text()).contains("dropped 200;");
      assertThat(report.progress().stage()).isEqualTo(Stage.FILTERED);
      assertThat(report.progress().undelivered()).isZero();
      assertThat(report.progress().dropped()).isEqualTo(200);

      task.put(Records.of(ORDERS_0, 200, "a"));
      task.put(List.of());
      assertThat(report("filtering").text()).isEmpty();
      assertThat(report("filtering").progress().stage()).isEqualTo(Stage.DELIVERED);
      task.stop();
    }
  }

  @Test
  void reportsAndLogsUnroutedMessagesAsLost() {
    sender.reaction = Send::unrouted;
    try (LogCapture log = LogCapture.of("had no subscriber")) {
      start("unrouted");
      task.put(Records.of(ORDERS_0, 0, "a", "b"));
      task.put(List.of());

      assertThat(report("unrouted").details().losses()).isEqualTo(Map.of(Loss.UNROUTED, 2L));
      task.stop();
      assertThat(log.lines()).last().asString().contains("WARN", "2 since the task started");
    }
  }

  @ParameterizedTest
  @CsvSource({"errors.log.enable, true, true", "errors.deadletterqueue.topic.name, dead, false"})
  void reportsSkippedRecordsAsLostUnlessTheyAreDeadLettered(
      String key, String value, boolean lost) {
    try (ConnectErrorMetrics errors = new ConnectErrorMetrics("tolerant", 2)) {
      start("tolerant", "errors.tolerance", "all", key, value);
      errors.recordFailed();
      task.put(List.of());

      assertThat(report("tolerant").details().losses())
          .isEqualTo(lost ? Map.of(Loss.SKIPPED, 1L) : Map.of());
      task.stop();
    }
  }

  private static TaskReport report(String connector) {
    Config answer =
        TaskReport.asValidation(
                Map.of(CheckKey.REPORTS.key(), connector),
                SinkMetrics.class,
                (number, state) -> state.report(number))
            .orElseThrow();
    return CheckKey.REPORTS.answerIn(answer.configValues(), TaskReport[].class).orElseThrow()[0];
  }

  @Test
  void aWorkerThatHidesItsClusterCostsOneWarningAndNoRecord() {
    try (LogCapture log = LogCapture.of("Cannot verify that kafka.bootstrap.servers")) {
      start(
          "doubtful",
          "delivery.guarantee",
          "exactly-once",
          CommittedReads.OVERRIDE,
          "read_committed");

      task.put(Records.of(ORDERS_0, 0, "a"));
      task.put(Records.of(ORDERS_0, 1, "b"));
      task.stop();

      assertThat(sender.holds).containsExactly("orders:a", "orders:b");
      assertThat(log.lines()).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"exactly-once", "effectively-once"})
  void promisesNoGuaranteeOnAWorkerThatHidesItsIsolationLevel(String guarantee) {
    assertThatThrownBy(() -> start("hidden", "delivery.guarantee", guarantee))
        .hasMessageContaining("set consumer.override.isolation.level=read_committed");
  }

  @Test
  void aNameOverJmxStaysOnItsLine() throws Exception {
    start("two\nlines\u001b[2K");

    assertThat(
            ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("babelqueue.connect:connector=\"two*\",*"), null))
        .singleElement()
        .asString()
        .contains("two\\\\u000alines\\\\u001b[2K");
    task.stop();
  }

  @Test
  void aClientThatFailsUnexpectedlyCountsAsALostConnection() {
    start("unforeseen");
    sender.onSend =
        labels -> {
          throw new IllegalStateException("a client repeats\nforged");
        };

    task.put(Records.of(ORDERS_0, 0, "a"));

    assertThat(sender.closed).isEqualTo(1);
    assertThat(task.preCommit(Map.of(ORDERS_0, new OffsetAndMetadata(1))).get(ORDERS_0).offset())
        .isZero();
    task.stop();
  }

  @Test
  void duplicatesArePassedOverWhereTheSettingsAskForIt() throws Exception {
    start("deduplicating", "idempotency.store", "memory");

    task.put(Records.of(ORDERS_0, 0, "a", "b", "a"));
    task.put(Records.of(ORDERS_0, 3, "b"));

    assertThat(sender.holds).containsExactly("orders:a", "orders:b");
    TabularData deduplicated =
        (TabularData)
            ManagementFactory.getPlatformMBeanServer()
                .getAttribute(
                    new ObjectName(
                        "babelqueue.connect:type=sink-task,connector=deduplicating,task=2"),
                    "Deduplicated");
    assertThat(deduplicated.get(new Object[] {"orders"}).get("value")).isEqualTo(2L);
    task.stop();
  }

  @Test
  void aStopWithSendsOpenCommitsNothingOfThemAndCloses() {
    start("open");
    sender.mute = true;
    task.put(Records.of(ORDERS_0, 0, "a", "b"));
    Send first = sender.open.remove();
    Thread broker = new Thread(() -> sender.confirm(first));
    broker.start();

    long committed =
        task.preCommit(Map.of(ORDERS_0, new OffsetAndMetadata(2))).get(ORDERS_0).offset();
    task.close(List.of(ORDERS_0));
    task.stop();
    sender.open.remove().sent();

    assertThat(committed).isEqualTo(1);
    assertThat(sender.closed).isEqualTo(1);
  }

  @Test
  void aClientThatHangsCannotHoldUpTheStop() throws InterruptedException {
    start("hanging");
    CountDownLatch never = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    sender.whileClosing =
        () -> {
          try {
            never.await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
        };

    task.stop();

    interrupted.await();
    assertThat(never.getCount()).isEqualTo(1);
  }

  @Test
  void aTaskThatHasWrittenNothingToKafkaHasNoProducer() {
    start("own", "kafka.bootstrap.servers", "127.0.0.1:1");

    task.put(Records.of(ORDERS_0, 0, "a"));

    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().equals("kafka-producer-network-thread | own-2"));
    task.stop();
    assertThat(sender.holds).containsExactly("orders:a");
  }

  @Test
  void clientSettingsThatKafkaRefusesFailTheStartAndAreNamed() {
    assertThatThrownBy(() ->
            start(
                "bad",
                "kafka.bootstrap.servers",
                "127.0.0.1:1",
                "kafka.client.linger.ms",
                "secret"))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("kafka.client.*")
        .hasMessageNotContaining("secret");
  }

  @Test
  void aTaskThatNeverStartedCanBeStopped() {
    task.stop();

    assertThat(sender.closed).isZero();
  }

  private void start(String connector, String... more) {
    task.initialize(context);
    Map<String, String> settings =
        TestSinkConfig.settings("name", connector, SinkConfig.TASK_ID, "2");
    settings.putAll(TestSinkConfig.settings(more));
    settings.put("name", connector);
    task.start(settings);
    context.assignment.add(ORDERS_0);
    task.open(List.of(ORDERS_0));
  }
}
