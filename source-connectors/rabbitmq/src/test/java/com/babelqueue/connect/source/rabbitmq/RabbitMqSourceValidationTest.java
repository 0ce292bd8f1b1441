package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.harness.ConfigErrors;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What only a look at the broker shows is said of the setting that it is about. */
class RabbitMqSourceValidationTest extends ReceiverFixture {
  @Test
  void aLookBindsNothing() throws Exception {
    declare("classic");
    String events = queue + "-events";
    channel.exchangeDeclare(events, "fanout", true);
    Map<String, String> settings = broker.source(queue, broker.address());
    settings.put("kafka.topic", "orders");
    settings.put("rabbitmq.queue.declare", "active");
    settings.put("rabbitmq.queue.type", "classic");
    settings.put("rabbitmq.queue.bindings", events);

    assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();

    broker.channel().basicPublish(events, "", null, new byte[1]);
    broker.channel().waitForConfirmsOrDie();
    assertThat(ready()).isZero();
  }

  @Test
  void aLookCreatesNoQueueAndDoesNotCompeteWithAnExclusiveConsumer() throws Exception {
    declare("classic");
    String missing = queue + "-missing";
    Map<String, String> settings = broker.source(queue + "," + missing, broker.address());
    settings.put("kafka.topic", "orders");
    settings.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    settings.put("rabbitmq.queue.declare", "active");
    settings.put("rabbitmq.queue.type", "classic");
    try (Channel only = channel.getConnection().createChannel()) {
      only.basicConsume(queue, false, "", false, true, null, new DefaultConsumer(only));

      assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();
    }

    assertThatThrownBy(() -> channel.getConnection().createChannel().queueDeclarePassive(missing))
        .rootCause()
        .hasMessageContaining("NOT_FOUND");
  }

  @ParameterizedTest
  @CsvSource({
    "rabbitmq.queues, nowhere",
    "rabbitmq.queue.bindings, nowhere",
    "rabbitmq.password, wrong",
    "rabbitmq.virtual.host, nowhere",
    "rabbitmq.uri, amqp://nowhere.invalid",
    "rabbitmq.uri, amqp://127.0.0.1:1",
    "rabbitmq.ssl.enabled, true"
  })
  void theSettingAtFaultIsNamed(String key, String value) throws Exception {
    declare("classic");
    Map<String, String> settings = broker.source(queue, broker.address());
    settings.put("name", "test");
    settings.put("kafka.topic", "orders");
    settings.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    RabbitMqSourceConnector connector = new RabbitMqSourceConnector();
    settings.put("rabbitmq.queue.declare", key.endsWith("bindings") ? "active" : "passive");
    assertThat(ConfigErrors.of(connector, settings)).isEmpty();

    settings.put(key, value);

    assertThat(ConfigErrors.of(connector, settings))
        .extracting(ConfigErrors::key)
        .containsExactly(key);
  }
}
