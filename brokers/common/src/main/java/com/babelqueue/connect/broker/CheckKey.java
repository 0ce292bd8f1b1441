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
 * The hidden keys with which the command line asks a plugin for more than a validation. That is the
 * only request that a worker without extensions passes to a plugin. None is a setting, and a plugin
 * ignores those that are newer than itself. Released command lines and plugins rely on each key and
 * on the form of its answer.
 */
public enum CheckKey {
  /** Asks to refuse also the topics that would stall the connector only later. No answer. */
  TOPICS(false),
  /** Answer: the warning for a source on a worker without JMX metrics. */
  JMX(true),
  /** Answers: a warning for each unknown key, in an entry whose name ends with that key. */
  UNKNOWN(false),
  /** Answer: all other findings that a validation does not refuse, one a line. Since 1.5.0. */
  WARNINGS(false),
  /** Beside {@link #WARNINGS}. Answer: the {@code SurveyResult} as JSON. Since 1.6.0. */
  QUEUES(false),

  /** Never asked. Answers to {@link #WARNINGS} alone: the consumers of a source's queues. */
  CONSUMERS(false),

  /** Never asked. An answer to {@link #WARNINGS} alone: a sink's destination has sessions. */
  SESSIONS(false),

  /** Gives the id of the worker's Kafka cluster, which a plugin cannot see. Since 1.4.0. */
  CLUSTER(false),
  /** Never asked. An answer to {@link #CLUSTER}: {@code kafka.bootstrap.servers} is another one. */
  CLUSTER_MISMATCH(false),
  /** Answer: the {@code ConnectionCheck.Code} of a connection that failed. Since 1.3.0. */
  CONNECTION(false),
  /** Answer, if a source's validation passes: the depth of its queues. */
  DEPTH(true),
  /** Gives a running connector's name. Answer, unless {@link #DEPTH} is asked: why it stalls. */
  TASKS(true),
  /**
   * Gives a connector's name. Answer, in place of a validation: each {@code TaskReport}, and since
   * 1.6.0 the {@code TaskDetails}.
   */
  REPORTS(true);

  private static final String PREFIX = "cli.check.";

  /** Whether the lines of the answer are the entry's errors; otherwise they are its value. */
  private final boolean asErrors;

  CheckKey(boolean asErrors) {
    this.asErrors = asErrors;
  }

  public String key() {
    return PREFIX + name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /** Whether a key is one of these, or one of a later release. */
  public static boolean isOne(String key) {
    return key.startsWith(PREFIX);
  }

  public boolean isAskedIn(Map<String, ?> settings) {
    return settings.containsKey(key());
  }

  /** The entry for a validation's result. */
  public ConfigValue answer(List<String> lines) {
    String value = asErrors ? null : String.join("\n", lines);
    return new ConfigValue(key(), value, List.of(), new ArrayList<>(asErrors ? lines : List.of()));
  }

  /** One of several entries, as for {@link #UNKNOWN}. */
  public ConfigValue answerOn(String subject, String text) {
    return new ConfigValue(key() + "." + subject, text, List.of(), new ArrayList<>());
  }

  /** Empty if the plugin has not answered. */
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

  /** The texts of {@link #answerOn}, by subject. */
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
