package com.babelqueue.connect.sink.reinject;

import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.headers;
import static com.babelqueue.connect.harness.RecordText.text;
import static com.babelqueue.connect.sink.reinject.ReinjectCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Dead letters that come back by the plugin jar in a real worker. */
@SystemTest
class RedriveIT {
  private static final String ALIVE =
      "{\"job\":\"urn:babel:orders:created\",\"trace_id\":\"t-1\",\"data\":{\"price\":99.90},"
          + "\"meta\":{\"id\":\"m-1\",\"queue\":\"orders\",\"lang\":\"java\",\"schema_version\":1,"
          + "\"created_at\":1700000000000},\"attempts\":%d%s}";
  private static final byte[] KEY = {7, (byte) 0xff};

  private static ReinjectCluster cluster;

  @BeforeAll
  static void start() {
    cluster = ReinjectCluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void eachDeadLetterComesBackOnceWhateverTheConnectorsNameOrFilter() {
    long began = System.currentTimeMillis();
    cluster.kafka().createTopic("orders", 1, Map.of());
    cluster.createTopics("orders.dlq");
    cluster.write("orders.dlq", KEY, dead("failed"), ReinjectCluster.header("traceparent", "old"));
    cluster.write("orders.dlq", KEY, dead("poison"), ReinjectCluster.header("h", "1"));
    cluster.write("orders.dlq", null, "{\"job\":".getBytes(UTF_8));
    cluster.write("orders.dlq", new byte[0], null);

    try (LogCapture log = LogCapture.of("The redrive is over")) {
      cluster.run(
          "orders-redrive",
          settings("orders.dlq", "redrive.reasons", "failed", "redrive.bypass", "true"));
      Await.until("the redrive says that it is over", LIMIT, () -> !log.lines().isEmpty());
      assertThat(log.lines().get(0))
          .contains("1 dead letters redriven, 3 not matched by the filter");
    }

    List<ConsumerRecord<byte[], byte[]>> back = cluster.readToEnd("orders");
    assertThat(back).hasSize(1);
    assertThat(text(back.get(0).value())).isEqualTo(String.format(ALIVE, 0, ""));
    assertThat(back.get(0).key()).isEqualTo(KEY);
    assertThat(back.get(0).timestamp()).isGreaterThanOrEqualTo(began);
    assertThat(header(back.get(0), "bq-attempts")).isEqualTo("0");
    assertThat(header(back.get(0), "bq-replay-bypass")).isEqualTo("1");
    assertThat(header(back.get(0), "traceparent")).isNull();

    cluster.rest().delete("orders-redrive");

    // The same name with another filter, and at the same time another name.
    Map<String, String> all = settings("orders.dlq", "message.format", "auto");
    try (LogCapture log = LogCapture.of("The redrive is over")) {
      cluster.rest().put("orders-redrive", all);
      cluster.rest().put("orders-again", all);
      Await.until("both say that they are over", LIMIT, () -> log.lines().size() >= 2);
      cluster.read("orders", 4);
    }
    back = cluster.readToEnd("orders");
    assertThat(back).hasSize(4);
    assertThat(text(back.get(1).value())).isEqualTo(String.format(ALIVE, 0, ""));
    assertThat(headers(back.get(1))).endsWith("h=1");
    assertThat(text(back.get(2).value())).isEqualTo("{\"job\":");
    assertThat(back.get(2).key()).isNull();
    assertThat(back.get(3).value()).isNull();
    assertThat(back.get(3).key()).isNotNull().isEmpty();
    assertThat(cluster.readToEnd("orders.dlq")).as("nothing was appended").hasSize(4);
    cluster.rest().delete("orders-redrive");
    cluster.rest().delete("orders-again");
  }

  @Test
  void aRestartLeavesNewerDeadLettersAndOtherSettingsReturnThem() throws Exception {
    cluster.kafka().createTopic("done", 1, Map.of());
    cluster.kafka().createTopic("done.dlq", 1, Map.of());
    cluster.write("done.dlq", KEY, dead("failed"));
    cluster.run("done-redrive", settings("done.dlq"));
    Await.until(
        "the redrive has committed",
        LIMIT,
        () ->
            cluster.kafka().committed("connect-done-redrive", new TopicPartition("done.dlq", 0))
                == 1);
    cluster.write("done.dlq", null, dead("failed"));

    try (LogCapture log = LogCapture.of("skipped 1 newer")) {
      cluster.rest().restartTask("done-redrive", 0);
      Await.until(
          "the new task is done",
          LIMIT,
          () -> !log.lines().isEmpty() || cluster.readToEnd("done").size() > 1);
    }
    assertThat(cluster.readToEnd("done")).hasSize(1);

    cluster.rest().put("done-redrive", settings("done.dlq", "message.format", "auto"));
    assertThat(cluster.read("done", 2)).extracting(ConsumerRecord::key).containsExactly(KEY, null);
    cluster.rest().delete("done-redrive");
  }

  @Test
  void consentToOverwriteReturnsTheSkippedDeadLettersAndNoNewerOne() throws Exception {
    cluster.kafka().createTopic("customers", 1, Map.of("cleanup.policy", "compact"));
    cluster.kafka().createTopic("customers.dlq", 1, Map.of());
    cluster.write("customers.dlq", KEY, dead("failed"));

    try (LogCapture log = LogCapture.of("The redrive is over")) {
      cluster.run("customers-redrive", settings("customers.dlq"));
      Await.until("the redrive is over", LIMIT, () -> !log.lines().isEmpty());
      assertThat(log.lines().getFirst())
          .contains("1 for a compacted topic", "redrive.overwrite=true");
      assertThat(cluster.readToEnd("customers")).isEmpty();

      cluster.write("customers.dlq", KEY, dead("failed"));
      cluster
          .rest()
          .put("customers-redrive", settings("customers.dlq", "redrive.overwrite", "true"));
      Await.until("it is over again", LIMIT, () -> log.lines().size() > 1);
    }
    assertThat(cluster.readToEnd("customers")).hasSize(1);
    cluster.rest().delete("customers-redrive");
  }

  /** Release 1.0.0 redrove offset 0, copied offset 1 to the end, and committed offset 2. */
  @Test
  void whatTheFirstReleaseRedroveOrCopiedIsNotReturnedAgain() throws Exception {
    cluster.createTopics("old", "old.dlq");
    for (String reason : List.of("failed", "poison", "poison")) {
      cluster.write("old.dlq", KEY, dead(reason));
    }
    try (Admin admin = cluster.kafka().admin()) {
      admin
          .alterConsumerGroupOffsets(
              "connect-old-redrive",
              Map.of(new TopicPartition("old.dlq", 0), new OffsetAndMetadata(2, "1.0.0")))
          .all()
          .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    cluster.run("old-redrive", settings("old.dlq"));
    cluster.read("old", 1);
    cluster.rest().delete("old-redrive");
    cluster.write("old.dlq", null, dead("failed"));
    cluster.run("new-redrive", settings("old.dlq"));

    assertThat(cluster.read("old", 2)).extracting(ConsumerRecord::key).containsExactly(KEY, null);
    cluster.rest().delete("new-redrive");
  }

  @Test
  void aDryRunCountsAndLeavesNoTrace() {
    cluster.createTopics("dry", "dry.dlq");
    cluster.write("dry.dlq", KEY, dead("failed"));
    cluster.write("dry.dlq", KEY, dead("poison"));
    Map<String, String> settings =
        settings("dry.dlq", "redrive.reasons", "failed", "redrive.dry.run", "true");

    try (LogCapture log = LogCapture.of("A dry run is over")) {
      cluster.run("dry-run", settings);
      Await.until("the dry run says that it is over", LIMIT, () -> !log.lines().isEmpty());
      assertThat(log.lines().getFirst()).contains("would redrive 1 dead letters");
    }
    assertThat(cluster.readToEnd("dry")).isEmpty();
    assertThat(cluster.readToEnd("dry.dlq")).hasSize(2);

    settings.put("redrive.dry.run", "false");
    cluster.rest().put("dry-run", settings);
    assertThat(cluster.read("dry", 1)).as("no offset was committed").hasSize(1);
    cluster.rest().delete("dry-run");
  }

  private static byte[] dead(String reason) {
    return String.format(
            ALIVE,
            3,
            ",\"dead_letter\":{\"reason\":\"" + reason + "\",\"original_queue\":\"elsewhere\"}")
        .getBytes(UTF_8);
  }

  private static Map<String, String> settings(String topics, String... pairs) {
    Map<String, String> settings = ReinjectCluster.settings(cluster.kafka(), topics, pairs);
    settings.put("mode", "redrive");
    settings.putIfAbsent("message.format", "babelqueue");
    return settings;
  }
}
