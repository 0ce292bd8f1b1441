package com.babelqueue.connect.sink.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.conformance.Case;
import com.babelqueue.connect.conformance.Fields;
import com.babelqueue.connect.conformance.SuiteDirectories;
import com.babelqueue.connect.conformance.SuiteTests;
import com.babelqueue.connect.contract.SendProbe;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/** The suite's block about delays, put to what makes the entries of a request. */
class SqsDelayConformanceTest {
  @TestFactory
  Stream<DynamicNode> suites() {
    SuiteTests tests = new SuiteTests(Map.of("delay", SqsDelayConformanceTest::delay), Map.of());
    return SuiteDirectories.load().stream().flatMap(tests::ofKnownBlocks);
  }

  private static void delay(Case c) throws InterruptedException {
    Fields fields = c.fields();
    boolean fifo = fields.text("queue_type").equals("fifo");
    String name = fifo ? "orders.fifo" : "orders";
    SqsSinkConfig config =
        new SqsSinkConfig(Map.of("name", "test", "sqs.region", "eu-west-1", "sqs.queue", name));
    SendProbe send =
        SendProbe.of(
            SendProbe.envelope(name, c.bodyWithAttempts(0))
                .delay(Duration.ofSeconds(fields.integer("delay_seconds")))
                .build());
    ResolvedQueue queue =
        new ResolvedQueue(
            name, name, fifo, Duration.ZERO, 0, 1 << 20, false, false, Duration.ofDays(4));

    BatchEntry entry = new EntryFactory(config).entry(send, queue);

    JsonNode expected = fields.value("expect");
    if (expected.asString("").equals("reject")) {
      assertThat(entry).isNull();
      assertThat(send.outcome(Duration.ZERO).reason()).isEqualTo("delay");
    } else {
      assertThat(entry.request().build().delaySeconds())
          .isEqualTo(expected.get("delay_seconds_attribute").intValue());
    }
  }
}
