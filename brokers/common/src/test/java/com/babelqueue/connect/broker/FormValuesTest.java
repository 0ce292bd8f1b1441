package com.babelqueue.connect.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.Setting;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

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
  @Test
  void aNamedUserKeepsAnEmptyPassword() {
    assertThat(FormValues.withoutEmpty(def, Map.of("mq.password", "", "mq.username", "app")))
        .containsKey("mq.password");
    assertThat(FormValues.withoutEmpty(def, Map.of("mq.password", "", "mq.uri", "mq://app@host")))
        .containsKey("mq.password");
    assertThat(FormValues.withoutEmpty(def, Map.of("mq.password", "", "mq.uri", "mq://a:b@host")))
        .doesNotContainKey("mq.password");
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
