package com.babelqueue.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.metrics.SkippedMatches;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a running task tells the log and {@code status} of skipped matches and lost messages. */
class TaskReportsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final ScriptedBroker broker = new ScriptedBroker(System::nanoTime);
  private final ScriptedTask task = new ScriptedTask(broker);
  private final ScriptedListing listing = new ScriptedListing();

  @AfterEach
  void stop() {
    task.stop();
  }

  @Test
  void namesEachSkippedMatchOnceWithItsReason() {
    listing.queues = List.of("q-1", "q-dead", "q-old", "q-a*b", "q-named-dead", "other-dead");
    try (LogCapture log = LogCapture.of("The wildcard skips")) {
      start("scripted.queues", "q-*,q-named-dead", "queues.exclude", "*-old");
      // Dead-letter queues are checked again meanwhile.
      listing.awaitLooks(40);

      assertThat(details())
          .containsExactly(
              "skipped 0 DEAD_LETTERS 1 q-dead",
              "skipped 0 EXCLUDED 1 q-old",
              "skipped 0 UNSUPPORTED_NAME 1 q-a*b");
      assertThat(log.lines())
          .satisfiesExactly(
              line -> assertThat(line).contains("WARN", "q-dead", "queues.include.dead.letters"),
              line -> assertThat(line).contains("INFO", "q-old", "queues.exclude"),
              line -> assertThat(line).contains("WARN", "q-a*b", "rename it"));
    }

    listing.queues = List.of("q-1");
    Await.until("they are gone", LIMIT, () -> details().isEmpty());
  }

  @Test
  void boundsTheNamesOfTenThousandSkippedMatches() {
    List<String> queues = new ArrayList<>(List.of("q-\n\u001b[2J" + "x".repeat(5_000) + "-dead"));
    for (int i = 1; i < 10_000; i++) {
      queues.add("q-" + i + "-dead");
    }
    listing.queues = queues;
    try (LogCapture log = LogCapture.of("The wildcard skips")) {
      start("scripted.queues", "q-*");
      listing.awaitLooks(3);

      assertThat(log.lines()).singleElement().asString().contains("and 9980 more");
    }
    assertThat(details())
        .hasSize(20)
        .allMatch(line -> line.matches("skipped 0 DEAD_LETTERS 10000 [ -~]{1,300}"));
  }

  @Test
  void onlyAQueuesFirstReaderReportsIt() {
    listing.queues = List.of("q-1-dead", "q-2-dead", "q-3-dead", "q-4-dead");
    start("scripted.queues", "q-*", "task.count", "2", "consumers.per.queue", "2");
    listing.awaitLooks(3);

    assertThat(details()).hasSize(2).allMatch(line -> line.startsWith("skipped 0 DEAD_LETTERS 2 "));
  }

  @Test
  void reportsAllMessagesThatWereDeletedUnread() {
    try (LogCapture log = LogCapture.of("were deleted on their queue")) {
      broker.deleted.set(1_500);
      start();
      Await.until("they are logged", LIMIT, () -> !log.lines().isEmpty());
      broker.deleted.set(500);

      Await.until(
          "they are reported",
          LIMIT,
          () -> details().equals(List.of("lost 0 DELETED_UNREAD 2000")));
      task.stop();
      assertThat(log.lines())
          .last()
          .asString()
          .contains("2000 in total since the task started", "may have lost none");
    }
  }

  @Test
  @Timeout(60)
  void aStoppingTaskLogsItsTotals() throws Exception {
    broker.sendMany(3);
    start();
    List<SourceRecord> records = new ArrayList<>();
    while (records.size() < 3) {
      records.addAll(Objects.requireNonNullElse(task.poll(), List.of()));
    }
    task.commitRecord(
        records.getFirst(), new RecordMetadata(new TopicPartition("orders", 0), 0, 0, 0, 0, 0));

    try (LogCapture log = LogCapture.of("Totals of task")) {
      task.stop();

      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains(
              "bridge-0 for queue q: 3 received, 1 written, 0 dead-lettered, 0 dropped, 0 repeated, 0 echoes, 2 returned");
    }
  }

  private void start(String... pairs) {
    task.connector.listing = listing;
    task.start(TestSourceConfig.settings(pairs));
  }

  /** One line for each kind of loss and each skipped match. */
  private List<String> details() {
    Map<String, String> question = Map.of(CheckKey.REPORTS.key(), "bridge");
    List<String> lines = new ArrayList<>();
    for (TaskReport report :
        CheckKey.REPORTS
            .answerIn(task.connector.validate(question).configValues(), TaskReport[].class)
            .orElseThrow()) {
      report
          .details()
          .losses()
          .forEach(
              (loss, count) -> lines.add("lost %d %s %d".formatted(report.task(), loss, count)));
      for (SkippedMatches matches : report.details().skipped()) {
        String start =
            "skipped %d %s %d ".formatted(report.task(), matches.reason(), matches.count());
        matches.names().forEach(name -> lines.add(start + name));
      }
    }
    return lines;
  }
}
