package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PulsarSourceConfigTest {
  private static final String READ_COMPACTED = "pulsar.consumer.readCompacted";

  @ParameterizedTest
  @CsvSource({"true, 1", "' TRUE ', 1", "false, 0"})
  void warnsOfReadingTheCompactedTopic(String value, int warnings) {
    PulsarSourceConfig config =
        new PulsarSourceConfig(
            Map.ofEntries(
                Map.entry("name", "test"),
                Map.entry("pulsar.service.url", "pulsar://localhost:6650"),
                Map.entry("pulsar.topics", "prices"),
                Map.entry("pulsar.subscription.type", "Exclusive"),
                Map.entry("kafka.topic", "prices"),
                Map.entry(READ_COMPACTED, value),
                Map.entry(CheckKey.WARNINGS.key(), "true")));

    config.check((key, problem) -> fail(key + ": " + problem));

    assertThat(PluginFindings.of(config))
        .hasSize(warnings)
        .allMatch(finding -> finding.setting().equals(READ_COMPACTED))
        .allMatch(finding -> finding.severity() == Finding.Severity.WARNING);
  }
}
