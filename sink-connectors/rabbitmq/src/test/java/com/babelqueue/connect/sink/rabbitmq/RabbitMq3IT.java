package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** A smoke test of sink and source on the RabbitMQ 3 that the operating system has. */
@SystemTest
class RabbitMq3IT {
  private static final int COUNT = 200;

  @Test
  void messagesGoOutAndComeBackInOrder() throws Exception {
    RabbitMqTestBroker broker = RabbitMqTestBroker.startSystemPackage();
    try (ConnectFixture<RabbitMqTestBroker> fixture =
            ConnectFixture.start(
                broker, worker -> worker.withPlugin(PluginJar.of("source-connectors/rabbitmq")));
        LogWarnings warnings = LogWarnings.collect()) {
      Assumptions.assumeTrue(broker.isVersion3(), "the system has " + broker.describe());
      broker.createQueue("orders");
      broker.createQueue("limited", Map.of("x-queue-type", "quorum", "x-delivery-limit", 5));
      broker.createQueue("classic", Map.of());
      fixture.kafka().createTopic("out", 1, Map.of());
      try (TopicWriter writer = fixture.kafka().writer()) {
        for (String envelope : Envelopes.range(0, COUNT)) {
          writer.write("out", null, envelope.getBytes(UTF_8), List.of());
        }
      }

      fixture
          .rest()
          .put(
              "out",
              Stage.envelopeSinkSettings("out", COUNT, broker.sink("orders", broker.address())));
      // Only with this policy does a source warn of delivery limits.
      fixture.connectSource(
          "orders", "rabbitmq.queues", "orders,limited,classic", "poison.policy", "fail");

      assertThat(fixture.records("orders", COUNT))
          .extracting(Envelopes::number)
          .isEqualTo(IntStream.range(0, COUNT).boxed().toList());
      fixture.awaitEmpty("orders");
      assertThat(warnings.lines())
          .as("RabbitMQ 3 has no default delivery limit")
          .filteredOn(line -> line.contains("delivery limit"))
          .isNotEmpty()
          .allMatch(line -> line.contains("found for limited (limit 5)."));
    }
  }
}
