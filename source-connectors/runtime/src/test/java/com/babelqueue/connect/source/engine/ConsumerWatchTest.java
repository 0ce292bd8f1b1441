package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.Intake;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.assignment.QueueShares;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a broker's count of consumers becomes a report of other consumers. */
class ConsumerWatchTest {
  private final TestTicker ticker = new TestTicker();
  private final SourceMetrics task = new SourceMetrics(ticker);
  private SourceConfig config = QueueDepthsTest.reading("a,b");
  private Map<String, Integer> consumers = Map.of();
  private final QueueDepths depths =
      new QueueDepths(Duration.ZERO, () -> config, _ -> new Counts(), task, _ -> {});

  private final class Counts implements DepthCheck {
    @Override
    public Map<String, Long> run() {
      return Map.of("a", 0L, "b", 0L);
    }

    @Override
    public Map<String, Integer> consumers() {
      return consumers;
    }
  }

  @BeforeEach
  void connect() {
    task.connected(true);
  }

  @Test
  void reportsALastingConsumerAndLogsItOnceEachTimeItComes() {
    try (LogCapture log = LogCapture.of("other consumer")) {
      assertThat(poll(1, 2, 2, 3, 3)).containsExactly(0L, 0L, 1L, 1L, 2L);

      TaskReport report = TaskStalls.report(0, task);
      assertThat(report.details().otherConsumers().byQueue()).isEqualTo(Map.of("a", 2));
      assertThat(report.code()).isEqualTo(TaskReport.Code.OK);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("WARN", "Task test-0: Queue a has 1 other consumer,");

      assertThat(poll(1, 2, 2)).containsExactly(0L, 0L, 1L);
      assertThat(log.lines()).hasSize(2);
    }
  }

  @Test
  void saysNothingIfTheBrokerDoesNotTellOrTheTaskHasFailed() {
    depths.measure();
    assertThat(task.getOtherConsumers()).isEmpty();

    assertThat(poll(2, 2)).endsWith(1L);
    task.failed(new IllegalStateException());
    assertThat(task.getOtherConsumers()).isEmpty();
    assertThat(task.details().otherConsumers().byQueue()).isEmpty();
  }

  @Test
  void ignoresARestartsOverlapEvenWithFrequentPolls() {
    consumers = Map.of("a", 2);
    for (int second = 0; second < 20; second++) {
      ticker.advance(Duration.ofSeconds(1));
      depths.measure();
      assertThat(task.getOtherConsumers()).isEmpty();
    }
  }

  @Test
  void ignoresTheConnectorsTasksAndReportsFromOnlyOne() {
    List<SourceConfig> tasks = sharingTasks();
    config = tasks.getFirst();
    assertThat(poll(3, 3, 2, 2, 4, 4)).containsExactly(0L, 0L, 0L, 0L, 0L, 1L);

    SourceMetrics second = new SourceMetrics(ticker);
    ConsumerWatch watch = new ConsumerWatch(second);
    for (int i = 0; i < 3; i++) {
      ticker.advance(DepthCheck.CONSUMER_PERIOD);
      watch.update(tasks.get(1), Map.of("a", 4));
    }
    assertThat(second.getOtherConsumers()).isEmpty();
  }

  /** Three tasks, though the connector would allow five for each queue. */
  private static List<SourceConfig> sharingTasks() {
    Map<String, String> settings =
        TestSourceConfig.settings("scripted.queues", "a,b", "consumers.per.queue", "5");
    return QueueShares.deal(List.of("a", "b"), 3, new TestSourceConfig(settings), settings).stream()
        .<SourceConfig>map(TestSourceConfig::new)
        .toList();
  }

  @Test
  void ignoresAQueueWhoseConsumerIsBeingReplaced() {
    task.replaced = () -> Set.of("a");
    assertThat(poll(2, 2, 2)).containsOnly(0L);

    task.replaced = () -> Set.of("b");
    assertThat(poll(2)).containsExactly(1L);
  }

  @Test
  void saysNothingInAPauseOrWhileAnEndedConsumerMayHoldAMessage() {
    task.intake(Intake.PAUSED);
    assertThat(poll(2, 2)).containsOnly(0L);

    task.intake(Intake.RECEIVING);
    task.oldest(task.now());
    assertThat(poll(2, 2)).containsOnly(0L);

    task.oldest(null);
    assertThat(poll(2, 2)).containsExactly(0L, 1L);
  }

  @Test
  void waitsUntilTheBrokerHasForgottenALostConnection() {
    task.lost(BrokerException.outage("half-open", null), true);
    task.connected(true);

    assertThat(poll(2, 2, 2, 2, 2, 2)).containsExactly(0L, 0L, 0L, 0L, 0L, 1L);
  }

  @Test
  void aThousandQueuesShareABoundedNumberOfRowsAndOneLogLine() {
    consumers = IntStream.range(0, 1_000).boxed().collect(Collectors.toMap(i -> "q" + i, _ -> 2));
    try (LogCapture log = LogCapture.of("other consumer")) {
      depths.measure();
      ticker.advance(DepthCheck.CONSUMER_PERIOD);
      depths.measure();

      assertThat(log.lines()).singleElement().asString().contains("980 more have 1000 other");
    }
    assertThat(task.getOtherConsumers()).hasSize(101).containsEntry("(others)", 900L);
  }

  /** Polls at the default interval while queue a has these consumers, and returns the metric. */
  private List<Long> poll(int... counts) {
    List<Long> shown = new ArrayList<>();
    for (int count : counts) {
      consumers = Map.of("a", count, "b", 1);
      ticker.advance(Duration.ofSeconds(30));
      depths.measure();
      shown.add(task.getOtherConsumers().getOrDefault("a", 0L));
    }
    return shown;
  }
}
