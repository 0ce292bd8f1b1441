package com.babelqueue.connect.broker.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.config.StrictValidator;
import com.rabbitmq.client.ConnectionFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each part of an address does what it says, or is refused with the cause and without the secret.
 */
class AmqpUriTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "amqp://u:canary@a@h | @ as %40",
        "amqp://u:12#canary@h | # as %23",
        "amqp://u:12?canary@h | ? as %3F",
        "amqp://u:canary@my_host | underscore",
        "amqp://a:1,b:2 | several hosts",
        "amqp://h:99999 | port",
        "\"amqp://h\" | quotes",
        "h:5672 | scheme",
        "amqp://h/a/b | %2F",
        "amqp://h?heartbeat=soon | whole numbers",
        "amqp://h?cacertfile=canary | rabbitmq.ssl.",
        "amqp://h?auth_mechanism=external | rabbitmq.login",
        "amqp://h?heartbeats=5 | heartbeats"
      })
  void isRefusedWithTheCause(String address, String cause) {
    StrictValidator validator = AmqpUri.VALIDATOR;

    assertThatThrownBy(
            () -> {
              validator.ensureValid("rabbitmq.uri", new Password(address));
              validator.ensureIntended("rabbitmq.uri", new Password(address));
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("canary");
  }

  @ParameterizedTest
  @CsvSource({"'', /", "/, /", "//, /", "/%2f, /", "/shop, shop"})
  void readsTheVirtualHostAndParameters(String path, String virtualHost) {
    ConnectionFactory factory = new ConnectionFactory();
    Password address =
        new Password("AMQP://h:5672" + path + "?heartbeat=7&connection_timeout=900&channel_max=5");

    AmqpUri.VALIDATOR.ensureIntended("uri", address);
    AmqpUri.parse("uri", address).applyTo("uri", factory);

    assertThat(factory.getVirtualHost()).isEqualTo(virtualHost);
    assertThat(AmqpUri.parse("uri", address).virtualHost()).isEqualTo(virtualHost);
    assertThat(
            List.of(
                factory.getRequestedHeartbeat(),
                factory.getConnectionTimeout(),
                factory.getRequestedChannelMax()))
        .containsExactly(7, 900, 5);
  }

  @Test
  void aSettingThatAParameterOverridesIsRefused() {
    List<String> blamed = new ArrayList<>();

    AmqpUri.parse("uri", new Password("amqp://h?heartbeat=7"))
        .check(
            Set.of("rabbitmq.heartbeat.seconds", "rabbitmq.connection.timeout.ms"),
            (key, message) -> blamed.add(key));

    assertThat(blamed).containsExactly("rabbitmq.heartbeat.seconds");
  }
}
