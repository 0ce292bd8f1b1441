package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.conformance.BlockRunner;
import com.babelqueue.connect.conformance.Case;
import com.babelqueue.connect.conformance.Fields;
import com.babelqueue.connect.conformance.SuiteDirectories;
import com.babelqueue.connect.conformance.SuiteTests;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/**
 * The suite's blocks about how a message is settled after the version gate has refused it. One
 * engine decides that for all brokers. An SDK without dead letters is {@code poison.policy=reject}.
 */
class VersionGateConformanceTest {
  @TestFactory
  Stream<DynamicNode> suites() {
    BlockRunner runner = VersionGateConformanceTest::settle;
    SuiteTests tests =
        new SuiteTests(
            Map.of(
                "version_gate_sqs", runner,
                "version_gate_asb", runner,
                "version_gate_pulsar", runner,
                "version_gate_artemis", runner),
            Map.of());
    return SuiteDirectories.load().stream().flatMap(tests::ofKnownBlocks);
  }

  private static void settle(Case c) throws InterruptedException {
    Fields fields = c.fields();
    String expected = fields.object("expect").get("outcome").asString();
    Assumptions.assumeFalse(expected.equals("ack"), "a source never discards a refused message");
    for (JsonNode incoming : c.shared().value("incoming_bodies")) {
      assertThat(outcome(fields, incoming.get("body").asString())).isEqualTo(expected);
    }
  }

  private static String outcome(Fields fields, String body) throws InterruptedException {
    boolean deadLetters = fields.text("dead_letter").equals("on");
    EngineWalk walk =
        EngineWalk.over(
            "message.format", "babelqueue",
            "poison.sdk.format", "true",
            "poison.policy", deadLetters ? "dead-letter-topic" : "reject");
    List<NativeHeader> headers =
        fields.has("bq_attempts")
            ? List.of(new NativeHeader("bq-attempts", fields.text("bq_attempts")))
            : List.of();
    walk.broker.sendOdd(body, delivery -> delivery.versionField("2").headers(headers));

    List<SourceRecord> records = walk.poll();
    assertThat(EngineWalk.bodies(records)).isEqualTo(deadLetters ? List.of(body) : List.of());
    assertThat(records).allMatch(record -> record.topic().endsWith(".dlq"));
    if (fields.has("dlq_write") && fields.text("dlq_write").equals("fails")) {
      walk.refuse(records);
    } else {
      walk.acknowledge(records);
    }
    walk.walk();
    walk.settleDue();

    if (!walk.broker.rejected.isEmpty()) {
      return "native";
    }
    if (walk.broker.settled.isEmpty()) {
      return "unsettled";
    }
    return records.isEmpty() ? "ack" : "dlq_raw";
  }
}
