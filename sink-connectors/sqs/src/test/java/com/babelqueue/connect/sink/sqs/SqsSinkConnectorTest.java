package com.babelqueue.connect.sink.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqsSinkConnectorTest {
  private static SqsTestBroker broker;

  private final SqsSinkConnector connector = new SqsSinkConnector();

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void oneSettingIsEnough() {
    assertThat(errors()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sqs.queue                       | ''                        | sqs.queue",
        "sqs.queue                       | my orders                 | sqs.queue",
        "sqs.queue                       | ${topic}.dlq              | sqs.queue",
        "sqs.queue                       | ${nothing}                | sqs.queue",
        "sqs.queue                       | http://me:pw@localhost/a  | sqs.queue",
        "sqs.message.group.id            | ${nothing}                | sqs.message.group.id",
        "sqs.queue                       | ${urn}                    | sqs.queue",
        "sqs.queue                       | bridged-${urn}.fifo       | sqs.queue",
        "sqs.content.based.deduplication | true                      | sqs.content.based.deduplication",
        "sqs.message.deduplication.id    | constant                  | sqs.message.deduplication.id",
        "sqs.message.deduplication.id    | ${key}                    | sqs.message.deduplication.id",
        "sqs.batch.bytes                 | 1048577                   | sqs.batch.bytes",
        "sqs.send.threads                | 0                         | sqs.send.threads",
        "sqs.max.connections             | 3                         | sqs.max.connections",
        "sqs.request.timeout.ms          | 30000                     | sqs.request.timeout.ms",
        "sqs.secret.access.key           | s                         | sqs.access.key.id",
        "sqs.endpoint                    | localhost                 | sqs.endpoint",
        "sqs.queues                      | orders                    | sqs.queues"
      })
  void aBadSettingIsReportedAtTheKeyAtFault(String key, String value, String fault) {
    assertThat(errors(key, value)).containsOnlyKeys(fault);
  }

  @ParameterizedTest
  @CsvSource({
    "${topic}-${meta.queue}_${header.tenant}",
    "${meta.queue}.fifo",
    "arn:aws:sqs:eu-west-1:123456789012:${topic}",
    "https://sqs.eu-west-1.amazonaws.com/123456789012/${topic}"
  })
  void aQueueMayDependOnTheRecord(String template) {
    assertThat(errors("sqs.queue", template)).isEmpty();
  }

  @Test
  void aTemplateOfAnotherRegionIsNoticed() {
    String queue = "arn:aws:sqs:eu-west-1:123456789012:${topic}";

    assertThat(errors("sqs.queue", queue, "sqs.region", "us-east-1"))
        .containsOnlyKeys("sqs.region");
    assertThat(errors("sqs.queue", queue, "sqs.region", "eu-west-1")).isEmpty();
  }

  @Test
  void aTopicWithDotsNamesNoQueueUnlessATransformGivesItAnotherName() {
    assertThat(errors("sqs.queue", "${topic}", "topics", "orders, eu.orders"))
        .hasEntrySatisfying(
            "sqs.queue", messages -> assertThat(messages.toString()).contains("eu.orders"))
        .hasSize(1);
    assertThat(
            errors(
                "sqs.queue", "${topic}",
                "topics", "eu.orders",
                "transforms", "name",
                "transforms.name.type", "org.apache.kafka.connect.transforms.RegexRouter",
                "transforms.name.regex", ".*\\.",
                "transforms.name.replacement", ""))
        .isEmpty();
    assertThat(errors("sqs.queue", "${topic}", "topics", "", "topics.regex", "eu.*")).isEmpty();
  }

  @Test
  void aGroupIsForAllQueues() {
    assertThat(errors("sqs.queue", "orders.fifo", "sqs.message.group.id", "${key}")).isEmpty();
    assertThat(errors("sqs.queue", "orders", "sqs.message.group.id", "${key}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "http://me:CANARY@localhost/a",
    "http://me:CANARY@localhost/${x}",
    "x://u:CANARY@h/${"
  })
  void noErrorRepeatsAPasswordInAUrl(String url) {
    assertThat(errors("sqs.queue", url))
        .containsOnlyKeys("sqs.queue")
        .allSatisfy((key, messages) -> assertThat(messages.toString()).doesNotContain("CANARY"));
  }

  @ParameterizedTest
  @CsvSource({"orders.fifo, true", "${topic}.fifo, true", "orders, false", "${topic}, false"})
  void effectivelyOnceNeedsFifoQueues(String queue, boolean accepted) {
    assertThat(
            errors(
                    "sqs.queue",
                    queue,
                    "delivery.guarantee",
                    "effectively-once",
                    "consumer.override.isolation.level",
                    "read_committed")
                .keySet())
        .isEqualTo(accepted ? Set.of() : Set.of("delivery.guarantee"));
  }

  @Test
  void refusesADelayThatWouldDeadLetterEveryRecord() {
    String key = "message.delay.ms";
    assertThat(errors(key, "900000")).isEmpty();
    assertThat(errors(key, "900001")).containsOnlyKeys(key);
    assertThat(errors("sqs.queue", "orders.fifo", key, "1")).containsOnlyKeys(key);
    assertThat(errors("sqs.queue", "orders.fifo", key, "0")).isEmpty();
  }

  @Test
  void effectivelyOnceDoesNotGoByTheBody() {
    assertThat(
            errors(
                "sqs.queue",
                "orders.fifo",
                "delivery.guarantee",
                "effectively-once",
                "consumer.override.isolation.level",
                "read_committed",
                "sqs.content.based.deduplication",
                "true"))
        .containsOnlyKeys("sqs.content.based.deduplication");
  }

  @Test
  void validationLooksForTheQueueAtTheBroker() {
    broker.createQueue("validated");

    assertThat(connected("sqs.queue", "validated")).isEmpty();
    assertThat(connected("sqs.queue", "not-there")).containsOnlyKeys("sqs.queue");
    assertThat(connected("sqs.queue", "${meta.queue}")).isEmpty();
    assertThat(connected("sqs.queue", "validated", "sqs.endpoint", "http://127.0.0.1:1"))
        .containsOnlyKeys("sqs.endpoint");
  }

  private Map<String, List<String>> errors(String... pairs) {
    return errors(Map.of(ConnectionKeys.VALIDATE_CONNECTION.key(), "false"), pairs);
  }

  private Map<String, List<String>> connected(String... pairs) {
    return errors(broker.connection(broker.address()), pairs);
  }

  /** Errors by key, of settings that are good but for the pairs given. */
  private Map<String, List<String>> errors(Map<String, String> more, String... pairs) {
    Map<String, String> props = new HashMap<>(more);
    props.put("name", "test");
    props.put("connector.class", SqsSinkConnector.class.getName());
    props.put("topics", "orders");
    props.put("sqs.queue.allowed", "orders*");
    props.put("errors.tolerance", "all");
    props.put("errors.deadletterqueue.topic.name", "dead");
    props.putIfAbsent(SqsSinkConfig.QUEUE.key(), "orders");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return ConfigErrors.byKey(connector, props);
  }
}
