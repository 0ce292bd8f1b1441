package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.conformance.Case;
import com.babelqueue.connect.conformance.Fields;
import com.babelqueue.connect.conformance.SuiteDirectories;
import com.babelqueue.connect.conformance.SuiteTests;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/** The suite's blocks about retry topics, put to a task whose broker refuses a record. */
class BackoffConformanceTest {
  @TestFactory
  Stream<DynamicNode> suites() {
    SuiteTests tests =
        new SuiteTests(
            Map.of(
                "backoff.retry_republish", c -> retry(c.fields(), "attempts"),
                "backoff.retry_attempt_tier", c -> retry(c.fields(), "attempts_before"),
                "backoff.topic_names", BackoffConformanceTest::name),
            Map.of());
    return SuiteDirectories.load().stream().flatMap(tests::ofKnownBlocks);
  }

  private static void name(Case c) {
    assertThat(new RetryTopic(c.fields().text("work_topic"), c.fields().integer("n")).name())
        .isEqualTo(c.fields().text("expect_topic"));
  }

  private static void retry(Fields fields, String counter) {
    int attempts = fields.integer(counter);
    List<String> tiers =
        fields.value("retry_tiers_ms").valueStream().map(JsonNode::asString).toList();
    JsonNode expected = fields.value("expect");
    if (expected.asString("").equals("reject")) {
      assertThatThrownBy(() -> RetryTiers.parse("tiers", tiers).afterFailure(attempts))
          .isInstanceOf(IllegalStateException.class);
      return;
    }
    TopicPartition partition = new TopicPartition(fields.text("work_topic"), 0);
    byte[] key = fields.has("key") ? Refusals.utf8(fields.text("key")) : null;
    ScriptedKafka kafka = new ScriptedKafka();

    Refusals.refuse(
        kafka,
        Records.keyed(partition, 0, key, Refusals.body(attempts)),
        SinkConfig.RETRY_TIERS.key(),
        String.join(",", tiers),
        SinkConfig.MAX_ATTEMPTS.key(),
        "100");

    ProducerRecord<byte[], byte[]> retry = kafka.only();
    assertThat(retry.topic()).isEqualTo(expected.get("topic").asString());
    assertThat(retry.key()).isEqualTo(key);
    assertThat(Refusals.scan(retry).attempts()).isEqualTo(expected.get("body_attempts").intValue());
    expected
        .get("headers")
        .forEachEntry((name, value) ->
            assertThat(ScriptedKafka.header(retry, name)).isEqualTo(value.asString()));
  }
}
