package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The topics that a pattern skips by their names. */
class TopicPatternTest {

  private static final String NAMESPACE = "persistent://dead/letters/";

  private static final List<String> TOPICS =
      Stream.of("orders", "orders-billing-DLQ", "orders-billing-RETRY", "orders.dlq")
          .map(name -> NAMESPACE + name)
          .toList();

  @ParameterizedTest
  @CsvSource({
    "orders.*,       false, orders",
    "orders.*,       true,  orders orders-billing-DLQ orders.dlq",
    "orders.*-DLQ,   false, orders-billing-DLQ",
    "orders.*-RETRY, false, orders-billing-RETRY"
  })
  void deadLetterAndRetryTopicsAreReadOnlyOnRequest(String regex, String include, String read) {
    PulsarSourceConfig config =
        new PulsarSourceConfig(
            Map.of(
                "pulsar.service.url",
                "pulsar://localhost:1",
                "pulsar.topics.pattern",
                NAMESPACE + regex,
                "kafka.topic",
                "t",
                "queues.include.dead.letters",
                include));
    TopicPattern pattern = new TopicPattern(config.pattern(), config);
    List<String> expected = Stream.of(read.split(" ", -1)).map(name -> NAMESPACE + name).toList();

    assertThat(TOPICS)
        .filteredOn(
            topic -> pattern.forClient().matcher(topic.replace("persistent://", "")).matches())
        .isEqualTo(expected);
    assertThat(pattern.skippedAmong(TOPICS))
        .hasSize(
            (int) TOPICS.stream().filter(config.pattern().asMatchPredicate()).count()
                - expected.size());
  }
}
