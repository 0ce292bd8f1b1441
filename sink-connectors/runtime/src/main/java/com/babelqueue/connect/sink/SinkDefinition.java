package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.ConfigSection;
import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import com.babelqueue.connect.sink.SinkConfig.NullValues;
import com.babelqueue.connect.sink.SinkConfig.PoisonPolicy;
import com.babelqueue.connect.sink.errors.WorkTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/**
 * Describes the settings of {@link SinkConfig} to Connect: types, defaults, limits and what a user
 * reads about each.
 */
abstract class SinkDefinition extends AbstractConfig {
  /** The record's topic after all transforms, as a template's variable. */
  public static final String VARIABLE_TOPIC = "topic";

  /** What the dead-letter topic may name. */
  static final Set<String> DEAD_LETTER_VARIABLES = Set.of(VARIABLE_TOPIC);

  public static final Setting<Integer> MAX_IN_FLIGHT_MESSAGES =
      Setting.integer("max.in.flight.messages", 2000, Range.between(1, 60_000))
          .medium(
              "Messages in flight",
              "The most messages one task has sent and not yet seen confirmed. After a lost connection at most so "
                  + "many arrive twice; after a crash also those confirmed since the last commit of offsets "
                  + "(offset.flush.interval.ms of the worker).");

  public static final Setting<Long> MAX_IN_FLIGHT_BYTES =
      Setting.number("max.in.flight.bytes", 64L * 1024 * 1024, Range.atLeast(1024))
          .medium(
              "Bytes in flight",
              "The most bytes of messages one task holds: an eighth sent and not yet confirmed, a quarter "
                  + "waiting for its turn, and half waiting for destinations that take nothing. No part is smaller than "
                  + "4 MiB, or than a smaller setting. A single larger message travels alone.");

  public static final Setting<Duration> SEND_TIMEOUT =
      Setting.number("send.timeout.ms", 30_000, Range.atLeast(100))
          .as(Duration::ofMillis)
          .low(
              "Confirmation timeout",
              "How long in ms the broker may stay silent while messages are unconfirmed. After that the connection "
                  + "counts as lost, and what was not confirmed is sent again: one message at first, and with more "
                  + "time for the next answer. While the broker is known to be there, ten times as long.");

  public static final Setting<Duration> REFUSED_TIMEOUT =
      Setting.number("refused.timeout.ms", 300_000, Range.atLeast(0))
          .as(Duration::ofMillis)
          .medium(
              "Time for a place that refuses",
              "How long in ms a queue, exchange or topic may refuse every message before the records are at fault "
                  + "that chose it: each then has one more attempt and goes the way of records that can never be sent. "
                  + "A place that the settings fix may be full or busy for as long as it likes; only one that does not "
                  + "exist fails the task after this time. Other places go on meanwhile.");

  public static final Setting<Delivery> DELIVERY =
      Setting.oneOf("delivery.guarantee", Delivery.AT_LEAST_ONCE)
          .medium(
              "Delivery guarantee",
              "How often a record may arrive: at-least-once (twice after a crash or a lost connection), "
                  + "effectively-once (once, as long as the broker remembers what it has) or exactly-once. Each "
                  + "broker can keep some of these promises, see docs/exactly-once.md. All but the first need "
                  + "consumer.override.isolation.level=read_committed, and on Redis, Pulsar and Artemis "
                  + KafkaSettings.BOOTSTRAP_SERVERS
                  + ".");

  public static final Setting<NullValues> NULL_VALUES =
      Setting.oneOf("null.values", NullValues.SKIP)
          .medium(
              "Records without a value",
              "What happens to a record with a null value (a tombstone), which no queue can carry: skip, dead-letter or "
                  + "fail.");

  public static final Setting<PoisonPolicy> POISON_POLICY =
      Setting.oneOf("poison.policy", PoisonPolicy.DEAD_LETTER)
          .high(
              "Poison records",
              "What happens to a record that is not an acceptable envelope or that the version gate refuses: dead-letter "
                  + "(the way of every record that the broker can never take), fail (stop the task) or forward (send the "
                  + "value raw, without native projection).");

  public static final Setting<List<String>> RETRY_TIERS =
      Setting.list("retry.tiers", List.of(), new RetryTiers.Validator())
          .medium(
              "Retry tiers",
              "After which delays a delivery that the broker refused is tried again, such as 5s,30s,5m,30m. The record "
                  + "waits in <topic>.retry.<n>, where 1 is the shortest, and the re-injection connector, with the "
                  + "same list, brings it back. Empty: it is sent again at once, before anything else to its "
                  + "destination. Needs "
                  + KafkaSettings.BOOTSTRAP_SERVERS
                  + ".");

  public static final Setting<Integer> MAX_ATTEMPTS =
      Setting.integer("max.attempts", 3, Range.atLeast(1))
          .medium(
              "Attempts",
              "How often a delivery may be refused; the last time the record goes to the dead-letter topic. Counts only "
                  + "with "
                  + RETRY_TIERS
                  + ".");

  public static final Setting<String> DEAD_LETTER_TOPIC =
      Setting.text(
              "dead.letter.topic",
              TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC,
              new TopicTemplate.Validator(DEAD_LETTER_VARIABLES))
          .medium(
              "Dead-letter topic",
              "The topic for records that can never be sent, or not within their attempts: a name, or a template with "
                  + "${topic}. Written only with "
                  + KafkaSettings.BOOTSTRAP_SERVERS
                  + "; without it Connect's own errors.* settings decide about such records.");

  public static final Setting<List<String>> WORK_TOPICS =
      Setting.list("work.topics", List.of(), new WorkTopic.Validator())
          .low(
              "Work topics",
              "Topics that any record may name in its header bq-original-topic as the one it belongs to, so that its "
                  + "retries and dead letters go to the topics named after that one. A record that names none of "
                  + "them belongs to the topic it was read from.");

  public static final Setting<List<String>> HEADERS_INCLUDE =
      Setting.list("headers.include", List.of("*"))
          .low(
              "Headers carried",
              "Record headers to carry, as names in which * stands for any text. The bq- headers of the contract are "
                  + "never copied, since the broker's own projection replaces them. Headers that a source added with "
                  + "headers.metadata, and RabbitMQ's x-death and the like, are carried only where this list names them in full.");

  public static final Setting<List<String>> HEADERS_EXCLUDE =
      Setting.list("headers.exclude", List.of())
          .low(
              "Headers left behind",
              "Record headers to leave behind, as names in which * stands for any text. Stronger than "
                  + HEADERS_INCLUDE
                  + ".");

  SinkDefinition(ConfigDef definition, Map<String, String> props) {
    super(definition, props);
  }

  static ConfigDef addTo(ConfigDef def, Setting<Integer> inFlight) {
    flow(def, inFlight);
    failure(def);
    retries(def);
    headers(def);
    return IdempotencySettings.define(def);
  }

  private static void flow(ConfigDef def, Setting<Integer> inFlight) {
    ConfigSection flow =
        new ConfigSection(def, "Flow").add(inFlight, MAX_IN_FLIGHT_BYTES, DELIVERY, SEND_TIMEOUT);
    ConnectionKeys.addTo(flow);
  }

  private static void failure(ConfigDef def) {
    new ConfigSection(def, "Failure").add(POISON_POLICY, REFUSED_TIMEOUT, NULL_VALUES);
  }

  private static void retries(ConfigDef def) {
    ConfigSection retries =
        new ConfigSection(def, "Retries and dead letters")
            .add(RETRY_TIERS)
            .addWith(Map.of(RETRY_TIERS, "."), MAX_ATTEMPTS)
            .addWith(Map.of(KafkaSettings.BOOTSTRAP_SERVERS, "."), DEAD_LETTER_TOPIC, WORK_TOPICS);
    KafkaSettings.addTo(
        retries,
        "",
        "to which the connector itself writes retries and dead letters; empty: it writes none, and records that can never be sent go the way of "
            + "Connect's errors.* settings");
  }

  private static void headers(ConfigDef def) {
    new ConfigSection(def, "Headers").add(HEADERS_INCLUDE, HEADERS_EXCLUDE);
  }
}
