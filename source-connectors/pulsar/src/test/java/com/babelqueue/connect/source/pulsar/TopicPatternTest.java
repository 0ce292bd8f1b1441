package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicPatternTest {
  private static final String NAMESPACE = "public/default/";
  private static final List<String> TOPICS =
      List.of("orders", "orders-dlq", "orders-shop-DLQ", "orders_error");

  @ParameterizedTest
  @CsvSource({
    "orders.*, '', false, orders orders_error, orders-dlq orders-shop-DLQ",
    "orders.*, orders, false, orders-dlq orders_error, orders orders-shop-DLQ",
    "orders.*, '', true, orders orders-dlq orders-shop-DLQ orders_error, ''",
    ".*-DLQ, '', false, orders-shop-DLQ, ''"
  })
  void skipsDeadLetterTopicsUnlessTheyAreAskedFor(
      String regex, String exclude, String include, String read, String skipped) {
    PulsarSourceConfig config =
        new PulsarSourceConfig(
            Map.of(
                "name", "bridge",
                "kafka.topic", "orders",
                "pulsar.service.url", "pulsar://localhost:6650",
                "pulsar.subscription.name", "bridge",
                "pulsar.topics.pattern", regex,
                "queues.exclude", exclude,
                "queues.include.dead.letters", include));
    TopicPattern pattern = new TopicPattern(config.pattern(), config);
    Pattern client = Pattern.compile(pattern.forClient().pattern().replace("persistent://", ""));

    assertThat(TOPICS.stream().filter(topic -> client.matcher(NAMESPACE + topic).matches()))
        .containsExactly(read.split(" "));
    assertThat(
            pattern.skippedAmong(TOPICS.stream().map(topic -> NAMESPACE + topic).toList()).keySet())
        .containsExactlyInAnyOrder(skipped.isEmpty() ? new String[0] : skipped.split(" "));
  }
}
