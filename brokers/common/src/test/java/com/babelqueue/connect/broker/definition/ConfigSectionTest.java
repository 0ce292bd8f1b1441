package com.babelqueue.connect.broker.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.tls.TlsSettings;
import com.babelqueue.connect.config.Setting;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user interface shows depends on the other settings. */
class ConfigSectionTest {
  private static final ConfigDef DEFINITION = define();

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    def.define("uri", Type.PASSWORD, null, ConfigDef.Importance.HIGH, "");
    new TlsSettings("").define(def, Setting.text("uri").high("", ""), "^amqps:");
    return IdempotencySettings.define(def);
  }

  @ParameterizedTest
  @CsvSource({
    "ssl.enabled, true, ssl.truststore.location",
    "uri, AMQPS://host, ssl.verify.hostname",
    "idempotency.store, memory, idempotency.max.entries",
    "idempotency.store, Redis, idempotency.namespace"
  })
  void aSettingIsShownWithWhatMakesItMatter(String key, String value, String shown) {
    assertThat(visible(Map.of(key, value))).contains(shown);
    assertThat(visible(Map.of("uri", "amqp://amqps:amqps@host")))
        .contains(key)
        .doesNotContain(shown);
  }

  private static List<String> visible(Map<String, String> settings) {
    return DEFINITION.validate(settings).stream()
        .filter(ConfigValue::visible)
        .map(ConfigValue::name)
        .toList();
  }
}
