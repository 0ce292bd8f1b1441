package com.babelqueue.connect.broker.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.harness.LogCapture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What validation refuses is only a warning to a connector that runs already. */
class SettingsValidationTest {

  private static final ConfigDef DEFINITION = define();

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Test")
        .add(
            Setting.list("retry.tiers", List.of(), new RetryTiers.Validator()).low(""),
            Setting.text("template").low(""));
    return IdempotencySettings.define(def);
  }

  @ParameterizedTest
  @CsvSource({
    "retry.tiers, 5, write 5s or 5ms",
    "retry-tiers, 5s, did you mean retry.tiers",
    "template, orders # the queue, to a separate line",
    "template, \"orders\", has quotes",
    "template, ${QUEUE}, write ${env:NAME}",
    "template, amqp://me:$RABBIT_PASSWORD@host, write ${env:NAME}",
    "template, $(QUEUE), write ${env:NAME}",
    "connector.class, PulsarSource, pulsar.subscription.name must be set",
    "topics, ${TOPIC}, write ${env:NAME}",
    "transforms.x.field, a, add x to transforms",
    "owner, me, Unknown setting owner",
    "template, a-${secrets:/etc/x:y}, add secrets to config.providers",
    "idempotency.ttl.ms, 5, has no effect with the current idempotency.store"
  })
  void aRunningConnectorIsWarned(String key, String value, String warning) {
    DEFINITION.parse(Map.of(key, value));

    assertThat(SettingsValidation.warnings(Map.of(key, value), DEFINITION, List.of()))
        .singleElement()
        .asString()
        .contains(warning);
  }

  @Test
  void goodSettingsGiveNoWarning() {
    Map<String, String> props =
        Map.of(
            "retry.tiers",
            "5s,60000",
            "template",
            "${topic}.${header:a}",
            "idempotency.store",
            "memory",
            "idempotency.ttl.ms",
            "5");

    assertThat(SettingsValidation.warnings(props, DEFINITION, List.of())).isEmpty();
  }

  @Test
  void aFailedConnectionCheckIsLoggedSinceAWorkerMayWithholdTheError() {
    ConfigDef def = define();
    new ConfigSection(def, "Check")
        .add(ConnectionKeys.VALIDATE_CONNECTION, ConnectionKeys.VALIDATE_TIMEOUT);

    try (LogCapture log = LogCapture.of("The connection check of orders")) {
      SettingsValidation.validate(Map.of("name", "orders"), def, new RefusedLogin(def));

      assertThat(log.lines()).singleElement().asString().contains("INFO", "the login is refused");
    }
  }

  @Test
  void aSilentBrokerCostsOnlyTheFactsThatItHasNotTold() {
    CountDownLatch never = new CountDownLatch(1);

    List<ConfigValue> result =
        validate(
            survey -> {
              survey.update("orders", queue -> queue.waiting = 3L);
              survey.attempt(
                  "the consumers",
                  () -> {
                    throw BrokerException.misconfigured("address", "denied", null);
                  });
              never.await();
            },
            CheckKey.WARNINGS,
            CheckKey.QUEUES);

    assertThat(result).allMatch(value -> value.errorMessages().isEmpty());
    assertThat(SurveyResult.in(result, List.of()).json().toString())
        .isEqualTo(
            """
            {"queues":[{"name":"orders","waiting":3}],"queue_count":1,"skipped_count":0,"unseen":["the consumers",\
            "the facts that the broker did not report within validate.connection.timeout.ms"]}\
            """);
  }

  @Test
  void aWorkersOwnValidationMakesNoSurvey() {
    AtomicBoolean asked = new AtomicBoolean();

    assertThat(validate(survey -> asked.set(true)))
        .noneMatch(value -> CheckKey.isOne(value.name()));
    assertThat(asked).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"idempotency.ttl.ms, 0", "template, 1"})
  void aRefusedSettingGetsNoWarningThatItHasNoEffect(String refused, int warnings) {
    ConfigDef def = define();
    Map<String, String> props = Map.of("idempotency.ttl.ms", "5", CheckKey.WARNINGS.key(), "true");
    RefusedLogin rules =
        new RefusedLogin(def) {
          @Override
          public void checkTogether(AbstractConfig parsed, ConfigErrors problems) {
            problems.add(refused, "needs another setting");
          }
        };

    assertThat(PluginFindings.in(SettingsValidation.validate(props, def, rules).configValues()))
        .filteredOn(finding -> finding.cause().contains("has no effect"))
        .hasSize(warnings);
  }

  private interface Broker {
    void describe(QueueSurvey survey) throws InterruptedException;
  }

  private static List<ConfigValue> validate(Broker broker, CheckKey... questions) {
    ConfigDef def = define();
    new ConfigSection(def, "Check")
        .add(ConnectionKeys.VALIDATE_CONNECTION, ConnectionKeys.VALIDATE_TIMEOUT);
    Map<String, String> props =
        new HashMap<>(Map.of(ConnectionKeys.VALIDATE_TIMEOUT.key(), "2000"));
    Stream.of(questions).forEach(question -> props.put(question.key(), "true"));
    return SettingsValidation.validate(
            props,
            def,
            new RefusedLogin(def) {
              @Override
              public void connect(AbstractConfig parsed) {}

              @Override
              public void survey(AbstractConfig parsed, QueueSurvey survey) {
                try {
                  broker.describe(survey);
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              }
            })
        .configValues();
  }

  private static class RefusedLogin implements SettingsValidation.Rules<AbstractConfig> {
    private final ConfigDef def;

    RefusedLogin(ConfigDef def) {
      this.def = def;
    }

    @Override
    public List<Finding> checkRaw(ConnectorSettings settings) {
      return List.of();
    }

    @Override
    public AbstractConfig parse(Map<String, String> props) {
      return new AbstractConfig(def, props);
    }

    @Override
    public void checkTogether(AbstractConfig parsed, ConfigErrors problems) {}

    @Override
    public void connect(AbstractConfig parsed) throws BrokerException {
      throw BrokerException.misconfigured(address(), "the login is refused", null);
    }

    @Override
    public String address() {
      return "template";
    }
  }
}
