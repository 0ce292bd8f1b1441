package com.babelqueue.connect.cli.connector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line names the dead-letter topic to which a sink's task writes. */
class SinkDeadLetterTopicsTest {
  @ParameterizedTest
  @CsvSource({
    "orders, ${topic}.dlq, orders.dlq",
    "orders.dlq, ${topic}.dlq, orders.dlq.dlq",
    "orders.dlq, dead.${topic}, dead.orders",
    "orders.return-to.billing, ${topic}.dlq, orders.dlq"
  })
  void namesTheTopicOfTheTask(String read, String template, String written) {
    ConnectorState sink =
        ConnectorState.ofFile(
            Map.of(
                "connector.class",
                "RabbitMqSink",
                "topics",
                read,
                "dead.letter.topic",
                template,
                "kafka.bootstrap.servers",
                "kafka:9092"));

    assertThat(sink.deadLetterTopics(Set.of(read, written), Set.of())).containsExactly(written);
  }
}
