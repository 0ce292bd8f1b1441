package com.babelqueue.connect.broker.questions;

import com.babelqueue.connect.config.PluginVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigValue;

/**
 * The questions that the command line asks a plugin, as hidden keys of a validation request. No
 * other REST request reaches a plugin without a REST extension. Each answer is one JSON value, in
 * the result's entry for that key. A key includes the release, so a plugin of another release gives
 * no answer instead of a wrong one, and the answers' types may change freely.
 */
public enum CheckKey {
  /** Asks validation to also refuse topics that would stall the connector later. Has no answer. */
  TOPICS,
  /** Asks for the findings that do not fail validation. Always answered, with {@code Finding[]}. */
  WARNINGS,
  /** Asks, together with {@link #WARNINGS}, for the {@code SurveyResult}. */
  QUEUES,
  /**
   * Passes the id of the worker's Kafka cluster, which a plugin cannot look up. The answer is
   * {@code true} if {@code kafka.bootstrap.servers} names another cluster.
   */
  CLUSTER,
  /** Asks for the {@code ConnectionCheck.Answer} of a failed connection test. */
  CONNECTION,
  /**
   * Says that the connector is running, so that validation leaves out the checks that its tasks
   * have made. Always answered, with {@code true}.
   */
  TASKS,
  /** Asks a valid source without wildcards for the total depth of its queues, a {@code Long}. */
  DEPTH,
  /**
   * Asks for the reports of the named connector's tasks instead of a validation. Sources and sinks
   * always answer, with {@code TaskReport[]}.
   */
  REPORTS;

  private static final String PREFIX = "cli.check.";

  public String key() {
    return PREFIX + PluginVersion.get() + "." + name().toLowerCase(Locale.ROOT);
  }

  /** Whether a key is a check key of any release. */
  public static boolean isOne(String key) {
    return key.startsWith(PREFIX);
  }

  public boolean isAskedIn(Map<String, ?> settings) {
    return settings.containsKey(key());
  }

  /** Returns the entry that carries this key's answer in a validation result. */
  public ConfigValue answer(Object value) {
    return new ConfigValue(key(), AnswerJson.of(value).toString(), List.of(), new ArrayList<>());
  }

  /** Returns this key's answer in a validation result; empty if the plugin gave none. */
  public <T> Optional<T> answerIn(List<ConfigValue> result, Class<T> type) {
    return result.stream()
        .filter(entry -> entry.name().equals(key()))
        .findFirst()
        .map(entry -> AnswerJson.read(String.valueOf(entry.value()), type));
  }

  /**
   * Whether a plugin of another release gave this result, for a key that is always answered. False
   * if the worker asked no plugin, since it has none of the connector's version.
   */
  public boolean isIgnoredIn(List<ConfigValue> result) {
    return result.stream()
        .noneMatch(entry ->
            entry.name().equals(key())
                || (entry.name().matches("connector\\.(class|plugin\\.version)")
                    && !entry.errorMessages().isEmpty()));
  }
}
