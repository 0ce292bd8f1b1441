package com.babelqueue.connect.broker.redis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.config.StrictValidator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each part of an address does what it says, or is refused with the cause and without the secret.
 */
class RedisUriTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "redis://h?ssl=true | rediss://",
        "redis://h?db=2 | redis.database",
        "redis://h?password=canary | redis.password",
        "redis://h/two | number",
        "redis://:canary/x@h | / as %2F"
      })
  void isRefusedWithTheCause(String address, String cause) {
    StrictValidator validator = RedisUri.VALIDATOR;

    assertThatThrownBy(
            () -> {
              validator.ensureValid("redis.uri", new Password(address));
              validator.ensureIntended("redis.uri", new Password(address));
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("canary");
  }
}
