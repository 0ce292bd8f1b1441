package com.babelqueue.connect.broker.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.Setting;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormValuesTest {
  private final ConfigDef def = new ConfigDef();

  FormValuesTest() {
    new ConfigSection(def, "Connection")
        .add(Setting.secret("mq.password").low(""), Setting.text("mq.suffix", ".dlq").low(""));
    new ConfigSection(def, "Message properties")
        .add(Setting.text("message.id").low(""), Setting.text("message.type").low(""));
  }

  @Test
  void anEmptyValueIsUnsetOnlyWithoutADefault() {
    assertThat(FormValues.withoutEmpty(def, Map.of("mq.password", "", "mq.suffix", "", "x", "")))
        .containsOnlyKeys("mq.suffix", "x");
  }

  /** Without the password, Redis' client would connect as the default user. */
  @ParameterizedTest
  @CsvSource({
    "redis, app, '', password, true",
    "redis, '', redis://app@host, password, true",
    "redis, app, redis://a:b@host, password, false",
    "redis, app, '', token, false",
    "mq, app, '', password, false"
  })
  void aNamedRedisUserKeepsAnEmptyPassword(
      String broker, String user, String uri, String login, boolean kept) {
    new ConfigSection(def, "Redis").add(Setting.secret("redis.password").low(""));
    Map<String, String> props =
        Map.of(
            broker + ".password", "",
            broker + ".username", user,
            broker + ".uri", uri,
            broker + ".login", login);

    assertThat(FormValues.withoutEmpty(def, props).containsKey(broker + ".password"))
        .isEqualTo(kept);
  }

  @Test
  void aSingleEmptyTemplateStillOmitsItsProperty() {
    assertThat(FormValues.withoutEmpty(def, Map.of("message.id", ""))).containsKey("message.id");
  }

  @Test
  void theUntouchedTemplatesOfAFormOmitNoProperty() {
    assertThat(FormValues.withoutEmpty(def, Map.of("message.id", "", "message.type", "order")))
        .containsOnlyKeys("message.type");
  }
}
