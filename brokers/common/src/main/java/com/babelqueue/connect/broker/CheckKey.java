package com.babelqueue.connect.broker;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigValue;

/**
 * The hidden keys that the command line adds to a validation request to ask a plugin for further
 * information. No other REST request reaches a plugin without a REST extension. The keys are not
 * user settings, and a plugin ignores the keys of later releases. Released command lines and
 * plugins rely on each key and on the form of its response.
 */
public enum CheckKey {
  /**
   * Asks validation to also refuse topics that would stall the connector later. Has no response.
   */
  TOPICS(false),
  /** Asks a source for a warning if the worker has no JMX metrics. */
  JMX(true),
  /** Asks for a warning for each unknown key, in an entry whose name ends with that key. */
  UNKNOWN(false),
  /** Asks for the findings that do not fail validation, one per line. Since 1.5.0. */
  WARNINGS(false),
  /** Asks, together with {@link #WARNINGS}, for the {@code SurveyResult} as JSON. Since 1.6.0. */
  QUEUES(false),

  /**
   * Reports the consumers of a source's queues. Never requested directly: a request for {@link
   * #WARNINGS} without {@link #QUEUES} returns it.
   */
  CONSUMERS(false),

  /**
   * Reports that a sink's destination has sessions. Never requested directly: a request for {@link
   * #WARNINGS} without {@link #QUEUES} returns it.
   */
  SESSIONS(false),

  /** Passes the worker's Kafka cluster id to the plugin, which cannot look it up. Since 1.4.0. */
  CLUSTER(false),
  /**
   * The response to {@link #CLUSTER} if {@code kafka.bootstrap.servers} names a different cluster
   * than the worker's.
   */
  CLUSTER_MISMATCH(false),
  /** Asks for the {@code ConnectionCheck.Code} of a failed connection. Since 1.3.0. */
  CONNECTION(false),
  /**
   * Asks for the depth of a source's queues. There is no response if the queue names have
   * wildcards, or if validation fails.
   */
  DEPTH(true),
  /**
   * Asks why a connector stalls; the key's value is the connector's name. Has no response if {@link
   * #DEPTH} is also requested.
   */
  TASKS(true),
  /**
   * Asks for the {@code TaskReport} of each task of the named connector, and since 1.6.0 for its
   * {@code TaskDetails}. Validation is skipped.
   */
  REPORTS(true);

  private static final String PREFIX = "cli.check.";

  /**
   * Whether the response travels in the validation entry's error messages, instead of in its value.
   */
  private final boolean asErrors;

  CheckKey(boolean asErrors) {
    this.asErrors = asErrors;
  }

  public String key() {
    return PREFIX + name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /** Whether a key is a check key, of this release or a later one. */
  public static boolean isOne(String key) {
    return key.startsWith(PREFIX);
  }

  public boolean isAskedIn(Map<String, ?> settings) {
    return settings.containsKey(key());
  }

  /** Returns the entry that carries this key's response in a validation result. */
  public ConfigValue answer(List<String> lines) {
    String value = asErrors ? null : String.join("\n", lines);
    return new ConfigValue(key(), value, List.of(), new ArrayList<>(asErrors ? lines : List.of()));
  }

  /**
   * Returns one entry of a multi-entry response, such as the {@link #UNKNOWN} warning for one key.
   */
  public ConfigValue answerOn(String subject, String text) {
    return new ConfigValue(key() + "." + subject, text, List.of(), new ArrayList<>());
  }

  /** Returns this key's response in a validation result; empty if the plugin gave none. */
  public Optional<List<String>> answerIn(List<ConfigValue> result) {
    return result.stream()
        .filter(entry -> entry.name().equals(key()))
        .findFirst()
        .map(
            entry ->
                asErrors
                    ? entry.errorMessages()
                    : Objects.toString(entry.value(), "").lines().toList());
  }

  public Optional<String> firstLineIn(List<ConfigValue> result) {
    return answerIn(result).flatMap(lines -> lines.stream().findFirst());
  }

  /** Reads the entries that {@link #answerOn} created from a validation result, by subject. */
  public Map<String, String> answersIn(List<ConfigValue> result) {
    Map<String, String> answers = new LinkedHashMap<>();
    result.stream()
        .filter(entry -> entry.name().startsWith(key() + "."))
        .forEach(
            entry ->
                answers.put(
                    entry.name().substring(key().length() + 1), String.valueOf(entry.value())));
    return answers;
  }
}
