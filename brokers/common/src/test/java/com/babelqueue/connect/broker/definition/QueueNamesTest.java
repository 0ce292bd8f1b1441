package com.babelqueue.connect.broker.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.Setting;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

class QueueNamesTest {
  @Test
  void namesThatShareTheirTextAfterACommaAreNoDuplicates() {
    Setting<List<String>> queues =
        Setting.list("queues", List.of("q"), new QueueNames()).low("Queues.");
    AbstractConfig config =
        new AbstractConfig(
            Setting.define(new ConfigDef(), queues),
            Map.of("queues", "Paid\\, Shop,Sent\\, Shop,Sent\\,Shop"));

    assertThat(QueueNames.of(queues.of(config)))
        .containsExactly("Paid, Shop", "Sent, Shop", "Sent,Shop");
  }
}
