package com.babelqueue.connect.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.KafkaServer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code find} on a topic and its dead-letter topics. */
@SystemTest
class FindTest {
  private static final String QUEUE = "mq_source_queue";

  private static KafkaServer kafka;

  @BeforeAll
  static void start() {
    kafka = KafkaServer.start(Map.of("auto.create.topics.enable", "false"));
    for (String topic : List.of("orders", "orders.dlq", "orders.sink.dlq", "errors", "new.dlq")) {
      kafka.createTopic(topic, 1, Map.of());
    }
    try (KafkaProducer<byte[], byte[]> producer = Installation.producer(kafka, "none")) {
      write(producer, "orders", "order-1", "mq_id", "a", QUEUE, "eu");
      write(producer, "orders", "order-2", "pulsar.message.id", "b");
      write(producer, "orders.sink.dlq", "order-2", "__connect.errors.topic", "orders");
      for (String topic : List.of("orders.dlq", "errors", "new.dlq")) {
        write(
            producer,
            topic,
            "order-3",
            "bq-error-reason",
            "missing_urn",
            "bq-error-origin",
            "sqs:us",
            "bq-error-message-id",
            "c");
      }
      for (int i = 0; i < 30; i++) {
        write(producer, "orders", "order-3 again");
      }
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Closing the producer waits for the records.
  private static void write(
      KafkaProducer<byte[], byte[]> producer, String topic, String body, String... headers) {
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, body.getBytes(UTF_8));
    for (int i = 0; i < headers.length; i += 2) {
      record.headers().add(headers[i], headers[i + 1].getBytes(UTF_8));
    }
    producer.send(record);
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  @Test
  void findsARecordByItsIdAndNamesItsQueue() {
    Run run = run("find orders --id a").exits(0);

    assertThat(run.out())
        .contains("Found 1 message in orders, orders.dlq, orders.sink.dlq")
        .containsPattern("orders +0:0 +\\S+ +eu +-")
        .doesNotContain("dlq show");
    assertThat(run.err()).isEmpty();
    assertThat(run("find orders --id b").exits(0).out()).containsPattern("orders +0:1 ");
  }

  @Test
  void findsTheDeadLettersOfSourcesAndSinks() {
    assertThat(run("find orders --id c").exits(0).out())
        .containsPattern("orders.dlq +0:0 +\\S+ +us +missing_urn")
        .contains("babelqueue-connect dlq show orders.dlq 0:0");

    JsonNode both = run("find orders --contains order-2 --json").exits(0).json();
    assertThat(both.findValuesAsString("topic")).containsExactly("orders", "orders.sink.dlq");
    assertThat(both.at("/matches/0/reason").isNull()).isTrue();
    assertThat(both.at("/matches/1/reason").asString()).isEqualTo("failed");
  }

  @Test
  void manyRecordsHideNoDeadLetter() {
    JsonNode all = run("find orders --contains order-3 --dead-letter-topic errors --json").json();

    assertThat(all.path("found").asInt()).isEqualTo(32);
    assertThat(all.findValuesAsString("topic")).hasSize(22).endsWith("orders.dlq", "errors");
  }

  @Test
  void searchesDeadLettersWhoseTopicHasNotBeenCreated() {
    assertThat(run("find new --id c").exits(0).out()).contains("Found 1 message in new.dlq");
  }

  @Test
  void failsIfNothingMatchesOrANamedTopicIsMissing() {
    assertThat(run("find orders --id z").exits(1).out()).contains("Found 0 messages in orders,");
    assertThat(run("find ordrs --id a").failure(1)).contains("no topic ordrs", "mean orders");
    assertThat(run("find orders --id a --dead-letter-topic lost").failure(1))
        .contains("no topic lost");
  }

  @Test
  void showsThatADeadLetterWasRedriven() {
    kafka.createTopic("jobs", 1, Map.of());
    kafka.createTopic("jobs.dlq", 1, Map.of());
    try (KafkaProducer<byte[], byte[]> producer = Installation.producer(kafka, "none")) {
      write(producer, "jobs.dlq", "job-1", "bq-error-reason", "missing_urn", QUEUE, "eu");
    }
    assertThat(run("find jobs --contains job-1").exits(0).out()).doesNotContain("redriven");

    run("dlq redrive jobs.dlq --yes").exits(0);

    assertThat(run("find jobs --contains job-1").exits(0).out())
        .containsPattern("jobs +0:0 +\\S+ +eu +-")
        .contains("missing_urn (redriven)");
  }

  @Test
  void aSearchOfAWorkTopicWithListPointsToFind() {
    assertThat(run("dlq list orders --id a").exits(0).err())
        .contains("find orders")
        .doesNotContain("Did you mean");
  }

  private static Run run(String command) {
    String line = command + " --timeout=2m --bootstrap-server=" + kafka.bootstrapServers();
    return InProcess.piped((Object[]) line.split(" ", -1));
  }
}
