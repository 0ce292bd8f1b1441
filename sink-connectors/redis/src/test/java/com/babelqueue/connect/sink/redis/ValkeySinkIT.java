package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The sink with the plugin jar on Valkey. */
@SystemTest
class ValkeySinkIT {
  @Test
  void writesListsAndStreamsWithBothGuarantees() throws Exception {
    RedisTestBroker.assumeValkey();
    List<String> sent = Envelopes.range(0, 500);
    try (RedisTestBroker valkey = RedisTestBroker.startValkey();
        Stage stage = Stage.startWithoutCrashes(PluginJar.underTest())) {
      assertThat(valkey.describe()).startsWith("Valkey");
      stage.createTopic("orders");
      stage.feed(sent.stream().map(body -> Stage.record("orders", null, body, Map.of())).toList());
      for (TestBroker broker : List.of(valkey, RedisStreamBroker.on(valkey))) {
        for (String guarantee : List.of("at-least-once", "exactly-once")) {
          String queue = broker.getClass().getSimpleName() + "-" + guarantee;
          broker.createQueue(queue);
          Map<String, String> settings =
              Stage.envelopeSinkSettings("orders", 200, broker.sink(queue, broker.address()));
          settings.put("delivery.guarantee", guarantee);
          settings.put("kafka.bootstrap.servers", stage.kafka().bootstrapServers());
          settings.put("consumer.override.isolation.level", "read_committed");
          stage.rest().put(queue, settings);

          assertThat(broker.take(queue, sent.size(), Stage.LIMIT))
              .extracting(NativeMessage::text)
              .isEqualTo(sent);
        }
      }
    }
  }
}
