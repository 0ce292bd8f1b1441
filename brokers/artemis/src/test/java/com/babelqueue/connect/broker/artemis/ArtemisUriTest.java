package com.babelqueue.connect.broker.artemis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.config.StrictValidator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each part of an address does what it says, or is refused with the cause and without the secret.
 */
class ArtemisUriTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tcp://h:61616 | write amqp://",
        "failover:(amqp://a,tcp://b) | write amqp://",
        "ssl://h:61617 | amqp+ssl://, port 5671",
        "failover:(amqp://a | close the failover list",
        "amqp://h/orders | path",
        "amqp://u:12#canary@h | %23",
        "amqp://h?jms.connectTimeout | name=value"
      })
  void isRefusedWithTheCause(String address, String cause) {
    StrictValidator validator = ArtemisUri.VALIDATOR;

    assertThatThrownBy(
            () -> {
              validator.ensureValid("artemis.uri", new Password(address));
              validator.ensureIntended("artemis.uri", new Password(address));
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("canary");
  }
}
