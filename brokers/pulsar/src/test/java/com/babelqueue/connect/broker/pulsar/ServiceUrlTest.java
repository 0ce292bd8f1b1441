package com.babelqueue.connect.broker.pulsar;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.config.StrictValidator;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each part of an address does what it says, or is refused with the cause and without the secret.
 */
class ServiceUrlTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pulsar://h:6650?useTls=true | pulsar+ssl://",
        "pulsar://h:6650/public/default | path",
        "pulsar://u:canary@h | pulsar.auth.token"
      })
  void isRefusedWithTheCause(String address, String cause) {
    StrictValidator validator = ServiceUrl.VALIDATOR;

    assertThatThrownBy(
            () -> {
              validator.ensureValid("pulsar.service.url", address);
              validator.ensureIntended("pulsar.service.url", address);
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("canary");
  }
}
