package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.JsonTrees;
import com.babelqueue.connect.allbrokers.ManualPage;
import com.babelqueue.connect.allbrokers.OfflineCommand;
import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Runs the README's commands, connectors and transforms from its text, on a stock worker. */
@SystemTest
class ReadmeIT {
  private static final ManualPage README = ManualPage.read("README.md");
  private static final String PROMPT = "$ babelqueue-connect ";

  @TempDir Path folder;

  @Test
  void initCheckAndApplyPrintWhatItShows() throws Exception {
    List<String> steps = List.of(README.block("text", PROMPT + "init").split("(?m)(?=^\\$ )", -1));
    assertThat(steps).hasSize(3);
    try (SqsTestBroker sqs = SqsTestBroker.start();
        ProductionSite site = new ProductionSite()) {
      List<String> bodies = List.of("{\"orderId\":1}", "{\"orderId\":2}", "{\"orderId\":3}");
      sqs.createQueue("orders");
      sqs.send("orders", bodies);
      site.kafka.createTopic("orders", ProductionSite.PARTITIONS, Map.of());

      run(steps.get(0), "");
      Path file = folder.resolve("orders.json");

      // The emulator takes the place of AWS, and the tests' servers that of the default addresses.
      ObjectNode connector = (ObjectNode) JsonTrees.read(Files.readString(file));
      sqs.connection(sqs.address()).forEach(connector.withObjectProperty("config")::put);
      connector.withObjectProperty("config").put("validate.connection.timeout.ms", "25000");
      Files.writeString(file, connector.toString());
      String servers =
          " --timeout=60s --worker=%s --bootstrap-server=%s"
              .formatted(site.worker.rest().address(), site.kafka.bootstrapServers());
      for (String step : steps.subList(1, 3)) {
        run(step.replace("localhost:9092", site.kafka.bootstrapServers()), servers);
      }

      assertThat(site.records("orders", 3))
          .map(record -> RecordText.text(record.value()))
          .containsExactlyInAnyOrderElementsOf(bodies);
    }
  }

  @Test
  void theTransformsRunAsPrintedInTheSmallestSourceAndInTheSink() throws Exception {
    Map<String, String> chain = README.fragment("\"transforms\"");
    List<String> shown = README.block("text", "before ").lines().map(String::strip).toList();
    String before = shown.get(1);
    try (SqsTestBroker sqs = SqsTestBroker.start();
        RabbitMqTestBroker rabbit = RabbitMqTestBroker.startRabbitMq();
        ProductionSite site = new ProductionSite()) {
      sqs.createQueue("orders");
      sqs.send("orders", List.of(before));
      rabbit.createQueue("shipping");
      Map<String, String> source = README.connector("orders-from-sqs");
      // A source needs no header converter of its own until a transform writes bytes.
      source.remove("header.converter");
      source.putAll(sqs.connection(sqs.address()));
      source.putAll(chain);
      site.post(ProductionSite.with(source, "name", "orders-from-sqs"));

      assertThat(site.records("orders", 1).get(0).headers())
          .map(header -> header.key() + "=" + RecordText.text(header.value()))
          .contains("bq-schema-version=1", "bq-job=urn:babel:orders:paid");

      try (TopicWriter writer = site.kafka.writer()) {
        List<Header> headers =
            Stream.of(shown.get(0).split(" +", -1))
                .skip(1)
                .map(header -> header.split("=", 2))
                .map(header -> TopicWriter.header(header[0], header[1].getBytes(UTF_8)))
                .toList();
        writer.write("orders", null, before.getBytes(UTF_8), headers);
      }
      Map<String, String> sink = README.connector("orders-to-rabbitmq");
      sink.putAll(rabbit.connection(rabbit.address()));
      sink.putAll(chain);
      site.post(ProductionSite.with(sink, "name", "orders-to-rabbitmq"));

      assertThat(rabbit.take("shipping", 2, LIMIT))
          .map(NativeMessage::text)
          .containsExactlyInAnyOrder(before, shown.get(3));
    }
  }

  private void run(String step, String options) throws Exception {
    List<String> lines = step.lines().toList();
    OfflineCommand.Result result =
        new OfflineCommand(folder)
            .run(lines.getFirst().substring(PROMPT.length()) + options)
            .exits(0);

    // The source is flowing if it wrote its messages in the last second of the wait.
    assertThat((result.err() + result.out()).replace("flowing", "idle").lines())
        .filteredOn(line -> !line.startsWith("Picked up "))
        .containsExactlyElementsOf(lines.subList(1, lines.size()));
  }
}
