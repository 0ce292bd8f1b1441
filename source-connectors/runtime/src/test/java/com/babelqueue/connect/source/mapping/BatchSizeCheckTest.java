package com.babelqueue.connect.source.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.TestSourceConfig;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which batch sizes validation refuses, and which it only warns of. */
@SystemTest
class BatchSizeCheckTest {
  private static KafkaServer kafka;

  @BeforeAll
  static void start() {
    kafka = KafkaServer.start();
    kafka.createTopic("usual", 1, Map.of());
    kafka.createTopic("small", 1, Map.of("max.message.bytes", "128000"));
    kafka.createTopic("from-q", 1, Map.of("max.message.bytes", "128000"));
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  @ParameterizedTest
  @CsvSource({
    "3.9.2, 128001, small, , refused: .*=128000 of topic small.*batch.size=115200.*",
    "3.9.2, 128000, small, , ''",
    "4.2.0, 128001, small, , .*WARN.*=128000 of topic small.*batch.size=115200.*",
    "3.9.2, 128000, small, producer.override.compression.type=zstd, .*WARN.*batch.size=115200.*",
    "3.9.2, 115200, small, producer.override.compression.type=zstd, ''",
    "3.9.2, 524288, usual, , ''",
    "3.9.2, 524288, from-${queue}, , refused: .*topic from-q.*",
    "3.9.2, 524288, usual, dead.letter.topic=small, .*WARN.*topic small.*",
    "3.9.2, 524288, ${header.to}, kafka.topic.allowed=sm*, .*WARN.*topic small.*",
    "3.9.2, 524288, ${header.to}, kafka.topic.allowed=us*, ''",
    "3.9.2, 524288, new, , ''",
    "3.9.2, 2000000, new, , refused: .*=1048588 of topic new.*",
    "3.9.2, 524288, new, topic.creation.default.max.message.bytes=9000, refused: .*=9000 of.*",
    "3.9.2, 2000000, new, topic.creation.groups=large, .*WARN.*=1048588 of topic new.*"
  })
  void comparesTheBatchWithTheLimitOfEachTopic(
      String worker, String batch, String topic, String more, String outcome) throws Exception {
    Map<String, String> settings =
        TestSourceConfig.settings(
            "kafka.bootstrap.servers",
            kafka.bootstrapServers(),
            "kafka.topic",
            topic,
            "producer.override.batch.size",
            batch);
    if (more != null) {
      settings.put(more.split("=", 2)[0], more.split("=", 2)[1]);
    }

    assertThat(outcome(new TestSourceConfig(settings), worker).strip()).matches(outcome);
  }

  private static String outcome(TestSourceConfig config, String worker) throws Exception {
    try (KafkaAdmin topics = KafkaAdmin.open(config.kafka(), "test");
        LogCapture log = LogCapture.of("producer.override.batch.size")) {
      SourceTopicRules.checkBatchSize(config, topics, kafka.topics(), worker);
      return String.join("\n", log.lines());
    } catch (BrokerException e) {
      assertThat(e.setting()).isEqualTo("producer.override.batch.size");
      return "refused: " + e.getMessage();
    }
  }

  @Test
  void knowsWhichWorkersResendABatchForEver() {
    assertThat(new String[] {"3.7.2", "3.9.2", "4.0.2", "4.1.2", "7.9.1-ccs", "8.1.0-ce"})
        .allMatch(WorkerVersion::isBefore42);
    assertThat(new String[] {"4.2.0", "4.10.0-SNAPSHOT", "5.0.0", "8.2.0-ccs", "unknown", ""})
        .noneMatch(WorkerVersion::isBefore42);
  }
}
