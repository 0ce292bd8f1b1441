package com.babelqueue.connect.broker.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.validation.UnknownSettings.Unknown;
import com.babelqueue.connect.config.Setting;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mistyped key is refused with its remedy, a stranger's gets a warning, and Connect's pass. */
class UnknownSettingsTest {

  private static final ConfigDef DEFINITION =
      Setting.define(
          new ConfigDef(),
          Stream.of(
                  "rabbitmq.uri",
                  "rabbitmq.addresses",
                  "rabbitmq.login",
                  "rabbitmq.virtual.host",
                  "kafka.topic",
                  "poison.policy")
              .map(key -> Setting.text(key).low(""))
              .toArray(Setting<?>[]::new));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "poison-policy | mean poison.policy",
        "posion.policy | mean poison.policy",
        "POISON_POLICY | mean poison.policy",
        "poisonPolicy | mean poison.policy",
        "kafka.topics | mean kafka.topic",
        "'\uFEFFpoison.policy' | byte order mark",
        "ï»¿name | byte order mark",
        "'poison.policy ' | a space",
        "'\uFEFFproducer.override.acks' | byte order mark",
        "exactly.once.suport | mean exactly.once.support",
        "error.tolerance | mean errors.tolerance",
        "task.max | mean tasks.max",
        "producer.overide.acks | producer.override.",
        "rabitmq.client.x | rabbitmq.client.",
        "rabbitmq.host | use rabbitmq.uri or rabbitmq.addresses",
        "rabbitmq.vhost | use rabbitmq.virtual.host",
        "kafka.security.protocol | use kafka.client.security.protocol",
        "rabbitmq.prefetch | remove it"
      })
  void aMistakeIsRefusedWithItsRemedy(String key, String remedy) {
    assertThat(unknown(key))
        .singleElement()
        .matches(Unknown::isMistake)
        .extracting(Unknown::message)
        .asString()
        .contains(key, remedy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "owner",
        "team.name",
        "note",
        "other.rabbitmq.uri",
        "topic",
        "producer.linger.ms",
        "transforms.unlisted.type",
        "",
        "."
      })
  void anotherKeyIsOnlyWarnedOf(String key) {
    assertThat(unknown(key)).singleElement().matches(found -> !found.isMistake());
  }

  @Test
  void warnsOnlyOfUnknownSettingsThatAreNoError() {
    ConfigDef def = new ConfigDef();
    Map<String, String> asked =
        Map.of(
            CheckKey.WARNINGS.key(),
            "true",
            "filter.condition",
            "x",
            "task.max",
            "1",
            "transforms.x.type",
            "a.B");

    assertThat(UnknownSettings.warnings(asked, def, List.of()))
        .singleElement()
        .satisfies(warning -> {
          assertThat(warning.setting()).isEqualTo("filter.condition");
          assertThat(warning.cause()).startsWith("Unknown setting filter.condition");
          assertThat(warning.isProblem()).isFalse();
        });
  }

  @Test
  void anotherVendorsKeyNamesOursAndLeavesTheFormatToItsOwnRule() {
    ConfigDef sqs =
        Setting.define(
            new ConfigDef(DEFINITION),
            Setting.text("sqs.queues").low(""),
            Setting.text("sqs.endpoint").low(""));

    assertThat(UnknownSettings.in(Map.of("sqs.url", "x"), sqs, List.of()))
        .map(Unknown::message)
        .singleElement()
        .asString()
        .contains("sqs.queues")
        .doesNotContain("sqs.endpoint", "message.format");
  }

  @ParameterizedTest
  @CsvSource({
    "servicebus.queue, servicebus.entity",
    "servicebus.topic, servicebus.entity",
    "servicebus.entity, servicebus.queues",
    "pulsar.queue, pulsar.topic",
    "pulsar.queues, pulsar.topics",
    "artemis.topic, artemis.queue",
    "redis.topics, redis.queues"
  })
  void anotherBrokersWordForTheQueueGetsOurs(String key, String ours) {
    ConfigDef def = Setting.define(new ConfigDef(DEFINITION), Setting.text(ours).low(""));

    assertThat(UnknownSettings.in(Map.of(key, "x"), def, List.of()))
        .map(Unknown::advice)
        .containsExactly("did you mean " + ours + "?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rabbitmq.uri",
        "name",
        "transforms.x.type",
        "value.converter.schemas.enable",
        "errors.tolerance",
        "rabbitmq.client.anything",
        "task.id",
        "kafka.api.key"
      })
  void leavesKnownKeysAlone(String key) {
    assertThat(unknown(key)).isEmpty();
  }

  private static List<Unknown> unknown(String key) {
    return UnknownSettings.in(
        Map.of(key, "x", "transforms", "y, x"),
        DEFINITION,
        List.of("rabbitmq.client.", "kafka.client.", "task.id"));
  }

  @ParameterizedTest
  @CsvSource({
    "pulsar.topics.exclude, true, use queues.exclude",
    "topics.exclude, false, use queues.exclude",
    "queues.refresh.ms, true, remove it"
  })
  void offersTheWildcardSettings(String key, boolean refused, String advice) {
    ConfigDef def = new ConfigDef();
    for (String own : List.of("pulsar.topics", "queues.exclude", "queues.include.dead.letters")) {
      def.define(own, ConfigDef.Type.STRING, "", ConfigDef.Importance.LOW, "");
    }

    assertThat(UnknownSettings.in(Map.of(key, "x"), def, List.of()))
        .singleElement()
        .matches(one -> one.isMistake() == refused && one.advice().startsWith(advice));
  }
}
