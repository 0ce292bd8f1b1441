package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SettingRules;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The sink accepts {@code effectively-once}, but stores offsets only for {@code exactly-once}. */
class EffectivelyOnceTest {
  @Test
  void getsAWarning() {
    assertThat(advice("effectively-once").get("delivery.guarantee")).contains("Set exactly-once");
    assertThat(advice("exactly-once")).doesNotContainKey("delivery.guarantee");
  }

  @Test
  void allowsAReplay() {
    Map<TopicPartition, Long> reset =
        Collections.singletonMap(new TopicPartition("orders", 0), null);
    RedisSinkConnector connector = new RedisSinkConnector();

    assertThat(connector.alterOffsets(with("effectively-once"), reset)).isTrue();
    assertThatThrownBy(() -> connector.alterOffsets(with("exactly-once"), reset))
        .hasMessageContaining("would drop the replayed records");
  }

  private static Map<String, String> advice(String guarantee) {
    return SettingRules.of(new ConnectorSettings(with(guarantee)), false).stream()
        .collect(Collectors.toMap(Finding::setting, Finding::line));
  }

  private static Map<String, String> with(String guarantee) {
    return Map.of(
        "name",
        "orders",
        "connector.class",
        RedisSinkConnector.class.getName(),
        "redis.queue",
        "orders",
        "delivery.guarantee",
        guarantee);
  }
}
