package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What only validation refuses on a broker, so that a running connector goes on. */
class BrokerDemandsTest {
  /** Reads a connector's class, and then its settings. */
  private static Map<String, String> connector(String words) {
    Map<String, String> settings = new HashMap<>();
    for (String word : (Keys.CLASS + "=" + words).split(" ", -1)) {
      String[] entry = word.split("=", 2);
      settings.put(entry[0], entry[1]);
    }
    return settings;
  }

  private static List<Finding> refusals(String words) {
    return SettingRules.of(new ConnectorSettings(connector(words)), false).stream()
        .filter(finding -> finding.severity() == Finding.Severity.REFUSAL)
        .toList();
  }

  private static void assertRefusedInValidationOnly(String words, String setting, String said) {
    assertThat(refusals(words)).extracting(Finding::setting).containsExactly(setting);
    assertThat(refusals(words).getFirst().line()).contains(said);
    assertThatCode(() -> DemandRules.enforce(connector(words))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RedisSource | redis.list.push | right
          RedisSource message.format=raw redis.queue.type=LIST redis.laravel=false redis.list.push= | redis.list.push | right
          RedisSink redis.frame.enabled=false | redis.list.push | right
          RedisSink redis.list.push=left | redis.frame.enabled | envelopes
          ArtemisSource | kafka.key | none
          ArtemisSource message.format=babelqueue kafka.key= | kafka.key | none
          PulsarSource pulsar.subscription.name=s | kafka.key | none
          PulsarSource kafka.key=group | pulsar.subscription.name | babelqueue
          """)
  void demandsAChoiceAndNamesTheValueThatAppliedSoFar(String words, String setting, String value) {
    assertRefusedInValidationOnly(words, setting, setting + " must be set");
    assertThat(refusals(words).getFirst().line())
        .containsPattern("without the setting( used|,) " + value);
    assertThat(refusals(words + " " + setting + "=" + value)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RedisSource redis.queues=orders,bull:mail:wait | redis.queues | BullMQ
          RedisSource redis.queues={bull}:mail:wait | redis.queues | BullMQ
          RedisSource redis.queues=bull:{mail}:wait | redis.queues | BullMQ
          RedisSource redis.queues=rq:queue:default | redis.queues | RQ
          RedisSource redis.queues=rq:queue:* | redis.queues | RQ
          RedisSource redis.queues=dramatiq:default | redis.queues | Dramatiq
          RedisSink redis.queue=bull:mail:wait | redis.queue | BullMQ
          RedisSink redis.queue=rq:queue:${topic} | redis.queue | RQ
          RedisSink redis.queue=${header.to} redis.queue.allowed=a,dramatiq:* | redis.queue.allowed | Dramatiq
          ArtemisSource kafka.key=none artemis.subscription=s artemis.selector=JMSPriority>5 | artemis.selector | AMQPriority
          ArtemisSource kafka.key=none artemis.subscription=s artemis.selector=JMSTimestamp>5 | artemis.selector | AMQTimestamp
          """)
  void refusesANameThatLosesMessages(String words, String setting, String said) {
    assertRefusedInValidationOnly(words + " message.format=babelqueue", setting, said);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RedisSource redis.queue.type=stream redis.queues=bull:mail:wait",
        "RedisSink redis.queue.type=stream redis.queue=rq:queue:a",
        "RedisSource redis.laravel=true",
        "RedisSink redis.laravel=true",
        "RedisSource message.format=babelqueue",
        "RedisSink message.format=babelqueue",
        "RedisSink redis.queue.type=${env:TYPE}",
        "RedisSink redis.laravel=${env:LARAVEL}",
        "RedisSink message.format=${env:FORMAT}",
        "RedisSource redis.list.push=left redis.queues=shop:orders:wait,rq:orders,bull:orders,dramatiq",
        "RedisSink message.format=babelqueue redis.queue=shop:orders:wait redis.queue.allowed=rq:orders",
        "ArtemisSource transforms=k transforms.k.type=ValueToKey",
        "ArtemisSource kafka.key=none artemis.selector=JMSPriority>5",
        "ArtemisSource kafka.key=none artemis.subscription=s artemis.selector=kind='JMSPriority'",
        "ArtemisSource kafka.key=none artemis.subscription=s artemis.selector=JMSXGroupID='g'",
        "ArtemisSink",
        "PulsarSink",
        "RabbitMqSource",
        "RabbitMqSink idempotency.store=redis"
      })
  void refusesNothingElse(String words) {
    assertThat(refusals(words)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "RedisSink, true",
    "RedisSink redis.frame.enabled=envelopes, true",
    "RedisSink redis.frame.enabled=true, false",
    "RedisSink redis.queue.type=stream, false",
    "RedisSource, false",
    "RedisSource redis.frame.enabled=false, true",
    "RedisSource redis.laravel=true, true",
    "RabbitMqSink, false"
  })
  void refusesABridgeWhoseMarkAListWouldLose(String words, boolean refused) {
    assertThat(refusals(words + " message.format=babelqueue bridge.name=move"))
        .hasSize(refused ? 1 : 0)
        .allMatch(finding -> finding.setting().equals(Keys.BRIDGE_NAME));
  }
}
