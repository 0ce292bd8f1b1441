package com.babelqueue.connect.sink.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.harness.ConfigErrors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RabbitMqSinkConfigTest {
  private static final Map<String, String> SHORTEST =
      Map.of("rabbitmq.uri", "amqp://localhost", "rabbitmq.queue", "orders");

  @Test
  void theShortestConfigurationIsComplete() {
    assertThat(blamed(Map.of())).isEmpty();
    RabbitMqSinkConfig config = new RabbitMqSinkConfig(SHORTEST);

    assertThat(config.destination().render(name -> null)).isEqualTo("orders");
    assertThat(config.destinationSetting()).isEqualTo("rabbitmq.queue");
    assertThat(config.toExchange()).isFalse();
    assertThat(config.maxMessageBytes()).isEqualTo(134_217_728);
  }

  @ParameterizedTest
  @CsvSource({
    "rabbitmq.exchange, e, rabbitmq.queue",
    "rabbitmq.routing.key, k, rabbitmq.routing.key",
    "rabbitmq.queue, ${meta.quue}, rabbitmq.queue",
    "rabbitmq.queue, '', rabbitmq.queue",
    "message.delay.ms, 5000, rabbitmq.delay",
    "message.delay.ms, ${header.wait}, rabbitmq.delay",
    "message.delay.ms, 5s, message.delay.ms",
    "message.delay.ms, -1, message.delay.ms",
    "message.delay.ms, ${header.wait}s, message.delay.ms",
    "headers.set, x-delay=5000, headers.set",
    "headers.rename, wait=x-delay, headers.rename",
    "rabbitmq.delay, sometimes, rabbitmq.delay",
    "rabbitmq.delay, exchange, rabbitmq.delay.exchange",
    "rabbitmq.delay.exchange, delaying, rabbitmq.delay.exchange",
    "rabbitmq.delay.queues.max, 0, rabbitmq.delay.queues.max",
    "rabbitmq.max.message.bytes, 536870913, rabbitmq.max.message.bytes",
    "rabbitmq.quue, orders, rabbitmq.quue",
    "rabbitmq.addresses, localhost, rabbitmq.addresses",
    "rabbitmq.client.chanel, 1, rabbitmq.client.chanel",
    "rabbitmq.queue.arguments.x-max-length, 1, rabbitmq.queue.arguments.x-max-length"
  })
  void theSettingAtFaultIsNamed(String key, String value, String blamed) {
    assertThat(blamed(Map.of(key, value))).containsExactly(blamed);
  }

  @ParameterizedTest
  @CsvSource({
    "priority, 256",
    "priority, high",
    "expiration, -1",
    "delivery.mode, 3",
    "user.id, me",
    "reply.to, ${nothing}"
  })
  void aPropertyThatNoMessageCanHaveIsRefused(String name, String value) {
    String key = "rabbitmq.property." + name;

    assertThat(blamed(Map.of(key, value))).containsExactly(key);
  }

  /** RabbitMQ would move the message on when it expires, before its delay is over. */
  @Test
  void whatExpiresCannotWaitInAQueue() {
    String key = "rabbitmq.property.expiration";

    assertThat(blamed(Map.of(key, "1000"))).isEmpty();
    assertThat(blamed(Map.of(key, "1000", "rabbitmq.delay", "queue"))).containsExactly(key);
  }

  @Test
  void aDestinationIsNeededAndItsNameHasABound() {
    Map<String, String> none = new HashMap<>(SHORTEST);
    none.remove("rabbitmq.queue");

    assertThat(allBlamed(none)).containsExactly("rabbitmq.queue");
    assertThatThrownBy(() -> new RabbitMqSinkConfig(none).destination())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("rabbitmq.queue");
    assertThat(blamed(Map.of("rabbitmq.queue", "é".repeat(128)))).containsExactly("rabbitmq.queue");
    assertThat(blamed(Map.of("rabbitmq.queue", "é".repeat(127)))).isEmpty();
  }

  @Test
  void anExchangeGoesWithARoutingKeyButNotWithQueues() {
    Map<String, String> exchange = new HashMap<>(SHORTEST);
    exchange.remove("rabbitmq.queue");
    exchange.put("rabbitmq.exchange", "events");
    exchange.put("rabbitmq.routing.key", "${urn}");
    assertThat(allBlamed(exchange)).isEmpty();
    assertThat(new RabbitMqSinkConfig(exchange).destinationSetting())
        .isEqualTo("rabbitmq.exchange");

    exchange.put("rabbitmq.delay", "queue");
    assertThat(allBlamed(exchange)).containsExactly("rabbitmq.delay");
    exchange.put("rabbitmq.delay", "none");
    exchange.put("rabbitmq.queue.declare", "active");
    assertThat(allBlamed(exchange)).containsExactly("rabbitmq.queue.declare");
  }

  @ParameterizedTest
  @CsvSource({
    "${property.reply.to}, amq.gen-*, amq.gen-Ab_c, true",
    "${property.reply.to}, amq.gen-Ab_c, amq.gen-Ab_c, true",
    "${property.reply.to}, 'amq.gen*,orders-*', orders-eu, true",
    "${property.reply.to}, amq.*, amq.gen-Ab_c, false",
    "${property.reply.to}, *gen-*, amq.gen-Ab_c, false",
    "${property.reply.to}, *amq.gen-*, amq.gen-Ab_c, false",
    "${property.reply.to}, 'amq.gen-X*,a*', amq.gen-Ab_c, false",
    "${property.reply.to}, 'amq.gen-*,amq.rabbitmq.*', amq.rabbitmq.reply-to.x, false",
    "${topic}, '', amq.gen-Ab_c, false",
    "${topic}, amq.gen-*, amq.gen-Ab_c, false"
  })
  void onlyAnEntryThatSpellsOutItsPrefixAllowsAReplyQueue(
      String template, String list, String queue, boolean allowed) {
    Map<String, String> props = new HashMap<>(SHORTEST);
    props.putAll(Map.of("rabbitmq.queue", template, "rabbitmq.queue.allowed", list));

    assertThat(new RabbitMqSinkConfig(props).allowedDestinations().allow(queue)).isEqualTo(allowed);
  }

  @ParameterizedTest
  @CsvSource({"amq.rabbitmq.reply-to.*, 1", "amq.gen-*, 0", "'orders-*, amq.*', 0"})
  void warnsOfAnAllowListEntryThatNoMessageCanReach(String list, int warnings) {
    Map<String, String> props = new HashMap<>(SHORTEST);
    props.put("name", "replies");
    props.put("rabbitmq.queue", "${property.reply.to}");
    props.put("rabbitmq.queue.allowed", list);
    props.put("kafka.bootstrap.servers", "localhost:9092");
    props.put("validate.connection", "false");
    props.put(CheckKey.WARNINGS.key(), "true");
    for (String part : List.of("key", "value", "header")) {
      props.put(part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    }

    assertThat(PluginFindings.in(new RabbitMqSinkConnector().validate(props).configValues()))
        .filteredOn(finding -> finding.setting().equals("rabbitmq.queue.allowed"))
        .hasSize(warnings);
  }

  private static List<String> blamed(Map<String, String> more) {
    Map<String, String> props = new HashMap<>(SHORTEST);
    props.putAll(more);
    return allBlamed(props);
  }

  private static List<String> allBlamed(Map<String, String> settings) {
    Map<String, String> props = new HashMap<>(settings);
    props.put("validate.connection", "false");
    return ConfigErrors.of(new RabbitMqSinkConnector(), props).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
