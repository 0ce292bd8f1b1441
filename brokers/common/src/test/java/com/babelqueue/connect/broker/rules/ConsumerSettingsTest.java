package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerSettingsTest {
  private static final String BUFFER = "consumer.override.receive.buffer.bytes";
  private static final String FETCH = "consumer.override.max.partition.fetch.bytes";

  @ParameterizedTest
  @CsvSource({
    "orders, 1, 1, 8388608, reads 1 partition,",
    "orders, 8, 4, 4194304, 16 MiB",
    "orders, 6, 1, 1398101, 6 partitions",
    "orders, 8, 1, , too much heap",
    "orders, 6, ${env:TASKS}, 1398101, 6 partitions",
    "'orders,refunds', 3 1, 2, 2796202, 3 partitions",
    "${env:TOPICS}, 1, 1, , a config provider",
    "'', 1, 1, , topics.regex"
  })
  void thePartitionsOfTheBusiestTaskShareTheFetch(
      String topics, String partitions, String tasks, String fetch, String remark) {
    ConsumerSettings rule =
        ConsumerSettings.of(
            new ConnectorSettings(Map.of("topics", topics, "tasks.max", tasks)),
            Stream.of(partitions.split(" ", -1)).map(Integer::valueOf).toList());

    assertThat(rule.overrides())
        .isEqualTo(fetch == null ? Map.of(BUFFER, "-1") : Map.of(BUFFER, "-1", FETCH, fetch));
    assertThat(rule.assumptions()).contains(remark);
  }

  @Test
  void keepsWhatTheSinkHasChosen() {
    ConnectorSettings sink =
        new ConnectorSettings(Map.of("topics", "orders", BUFFER, "4096", FETCH, "1000"));

    assertThat(ConsumerSettings.of(sink, List.of(1)).overrides()).isEmpty();
  }
}
