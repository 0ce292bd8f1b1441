package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StarterSettingsTest {
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));

  private static final Pattern CONNECTOR =
      Pattern.compile(
          "(?s)\"connector.class\": \"([\\w.]*(Sqs|RabbitMq|ServiceBus|Pulsar|Redis|Artemis)\\w+)\".*?\\n\\s*}");

  @Test
  void theReadmeAndEveryExampleHaveTheClientLinesThatAreOffered() throws IOException {
    List<MatchResult> connectors = new ArrayList<>();
    for (String path : List.of("README.md", "docs/brokers", "config-examples")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(path))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          CONNECTOR.matcher(Files.readString(file)).results().forEach(connectors::add);
        }
      }
    }

    assertThat(connectors.size()).isGreaterThan(50);
    for (MatchResult connector : connectors) {
      assertThat(connector.group()).contains(clientLines(connector.group(1)));
    }
  }

  @Test
  void theClientLinesNeedNoCodecAndNoMoreMemory() {
    assertThat(clientLines("SqsSourceConnector"))
        .containsExactly(
            "\"producer.override.batch.size\": \"128000\"",
            "\"producer.override.linger.ms\": \"0\"",
            "\"producer.override.send.buffer.bytes\": \"-1\"");
    assertThat(clientLines("SqsSinkConnector"))
        .containsExactly(
            "\"consumer.override.isolation.level\": \"read_committed\"",
            "\"consumer.override.receive.buffer.bytes\": \"-1\"");
  }

  @ParameterizedTest
  @CsvSource({"orders, none, 128000", "orders, body.id, 65536", "${header.to}, none, 65536"})
  void aSourceThatSpreadsItsRecordsGetsSmallerBatches(String topic, String key, String batch) {
    ConnectorSettings source =
        new ConnectorSettings(
            Map.of(Keys.CLASS, "SqsSource", Keys.KAFKA_TOPIC, topic, Keys.KAFKA_KEY, key));

    assertThat(new StarterSettings(source, "orders", Set.of()).lines())
        .containsEntry(ProducerSettings.BATCH_SIZE, batch);
  }

  private static List<String> clientLines(String connectorClass) {
    ConnectorSettings settings =
        new ConnectorSettings(Map.of(Keys.CLASS, connectorClass, Keys.KAFKA_TOPIC, "orders"));
    return new StarterSettings(settings, "orders", Set.of())
        .lines().entrySet().stream()
            .filter(line -> line.getKey().contains(".override."))
            .map(line -> "\"%s\": \"%s\"".formatted(line.getKey(), line.getValue()))
            .toList();
  }
}
