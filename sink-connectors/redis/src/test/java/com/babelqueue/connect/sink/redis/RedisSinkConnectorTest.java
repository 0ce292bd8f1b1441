package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Validation, which names the key at fault, with a real server where it takes one. */
class RedisSinkConnectorTest {
  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
    broker.client().set("text", "no list");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void goodSettingsAreFoundGood() {
    assertThat(errors()).isEmpty();
    assertThat(errors("redis.queue", "queues:${meta.queue}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "redis.queues, orders, redis.queues, redis.queue",
    "redis.queue, ' ', redis.queue, name",
    "redis.queue, '${queue}', redis.queue, '${meta.queue}'",
    "redis.queue, text, redis.queue, list",
    "redis.queue, text, redis.queue, its type is string",
    "redis.max.element.bytes, 0, redis.max.element.bytes, 1024",
    "redis.host.and.ports, 127.0.0.1:1, redis.host.and.ports, redis.host.and.ports",
    "redis.password, wrong, redis.password, password",
    "redis.mode, cluster, redis.mode, cluster",
    "redis.uri, redis://localhost, redis.host.and.ports, Only one"
  })
  void validationNamesTheKeyAtFault(String key, String value, String fault, String word) {
    Map<String, List<String>> errors = errors(key, value);

    assertThat(errors).containsOnlyKeys(fault);
    assertThat(errors.get(fault)).anyMatch(message -> message.contains(word));
  }

  @ParameterizedTest
  @CsvSource({"'queues:${meta.queue}',1", "'queues:{${meta.queue}}',0"})
  void aClusterNeedsAHashTagForLaravelsQueues(String queue, int problems) {
    assertThat(
            errors(
                    "redis.mode", "cluster",
                    "validate.connection", "false",
                    "redis.laravel", "true",
                    "redis.queue", queue)
                .getOrDefault("redis.queue", List.of()))
        .hasSize(problems);
  }

  @Test
  void onlyLaravelsQueuesTakeADelay() {
    String key = "message.delay.ms";
    assertThat(errors("validate.connection", "false", key, "1000")).containsOnlyKeys(key);
    assertThat(errors("validate.connection", "false", key, "1000", "redis.laravel", "true"))
        .isEmpty();
  }

  private static Map<String, List<String>> errors(String... pairs) {
    Map<String, String> props = broker.sink("orders", broker.address());
    props.put("name", "bridge");
    props.put("topics", "orders");
    props.put("redis.queue.allowed", "queues:*");
    props.put("errors.tolerance", "all");
    props.put("errors.deadletterqueue.topic.name", "dead");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return ConfigErrors.byKey(new RedisSinkConnector(), props);
  }
}
