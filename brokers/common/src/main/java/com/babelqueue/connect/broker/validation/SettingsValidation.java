package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConfigErrors;
import com.babelqueue.connect.broker.ConfigSection;
import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.rules.ConverterCheck;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Validates a connector's settings as a whole, the same way for sources and sinks: unknown keys
 * first, then what needs several keys, and the broker itself last and only when nothing else is
 * wrong. Stateless.
 */
public final class SettingsValidation {
  private static final EscapingLogger LOG = EscapingLogger.of(SettingsValidation.class);

  private static final String AUTO_COMMIT = "consumer.override.enable.auto.commit";
  private static final String SKIP_CHECK =
      "To skip this check, set " + ConnectionKeys.VALIDATE_CONNECTION.key() + "=false";

  private SettingsValidation() {}

  /**
   * Has every key's own validator look at the settings, and then the rules.
   *
   * @param posted the settings as the user wrote them
   * @param def every key of the connector
   * @param rules what the connector knows beyond its definition
   */
  public static <T extends AbstractConfig> Config validate(
      Map<String, String> posted, ConfigDef def, Rules<T> rules) {
    Map<String, String> props = new HashMap<>(posted);
    props.values().removeIf(Objects::isNull);
    Config checked = check(posted, props, def, rules);
    MisreadValues.explain(
        MisreadValues.in(posted, def, rules.passThroughPrefixes()), checked.configValues());
    RestErrors.complete(checked, props, def);
    checked
        .configValues()
        .addAll(UnknownSettings.requested(props, def, rules.passThroughPrefixes()));
    return checked;
  }

  private static <T extends AbstractConfig> Config check(
      Map<String, String> posted, Map<String, String> props, ConfigDef def, Rules<T> rules) {

    Config byKey = new Config(def.validate(props));
    Map<String, String> unresolved =
        Placeholders.unresolved(props, def, rules.passThroughPrefixes());
    // What a validator says of a placeholder's own text would only mislead.
    byKey.configValues().stream()
        .filter(value -> unresolved.containsKey(value.name()))
        .forEach(value -> value.errorMessages().clear());
    ConfigErrors problems = new ConfigErrors(byKey);
    unresolved.forEach(problems::add);
    // A worker takes a JSON null, and then cannot start the connector.
    posted.keySet().stream()
        .filter(key -> !props.containsKey(key))
        .forEach(key -> problems.add(key, "must not be null; leave it out for its default"));
    IntendedValues.check(def, props, problems::add);
    UnknownSettings.in(props, def, rules.passThroughPrefixes()).stream()
        .filter(UnknownSettings.Unknown::isMistake)
        .forEach(unknown -> problems.add(unknown.key(), unknown.message()));
    TransformCheck.check(props, problems);
    if (Boolean.parseBoolean(props.getOrDefault(AUTO_COMMIT, "").strip())) {
      problems.add(
          AUTO_COMMIT, "would commit offsets of records that are still in flight; set it to false");
    }
    // A converter does not keep the settings from being parsed, so one answer can have all errors.
    boolean parsable = !problems.any();
    rules.checkRaw(props, problems);
    if (!parsable) {
      return byKey;
    }
    T parsed;
    try {
      parsed = rules.parse(props);
    } catch (ConfigException e) {
      problems.add(rules.address(), String.valueOf(e.getMessage()));
      return byKey;
    }
    rules.checkTogether(parsed, problems);
    if (!problems.any() && ConnectionKeys.VALIDATE_CONNECTION.of(parsed)) {
      ConnectionCheck.runWithWarmUp(
              () -> rules.connect(parsed),
              rules.otherServers(parsed),
              rules.address(parsed),
              ConnectionKeys.validateTimeout(parsed))
          .ifPresent(
              failure -> {
                // Newer workers withhold the error of a setting that a config provider has filled.
                LOG.info(
                    "The connection check of {} failed: {}",
                    props.getOrDefault("name", "a connector"),
                    failure.message());
                // Skipping the check is no remedy for a running connector, about which status asks.
                problems.add(
                    failure.setting(),
                    props.containsKey(ConnectionKeys.CHECK_TASKS)
                        ? failure.message()
                        : RestErrors.joined(failure.message(), SKIP_CHECK));
                failure.addCode(props, byKey);
              });
      if (!problems.any()) {
        ClusterCheck.addTo(byKey, parsed);
      }
    }
    return byKey;
  }

  /**
   * Logs what validation would refuse or cannot warn of, at the start of a connector. Its settings
   * may be older than a rule, so it keeps running.
   */
  public static void warn(Map<String, String> props, ConfigDef def, Rules<?> rules) {
    warnings(props, def, rules.passThroughPrefixes()).forEach(warning -> LOG.warn("{}", warning));
  }

  static List<String> warnings(Map<String, String> props, ConfigDef def, List<String> prefixes) {
    List<String> warnings = new ArrayList<>(Placeholders.unresolved(props, def, prefixes).values());
    UnknownSettings.in(props, def, prefixes).forEach(unknown -> warnings.add(unknown.message()));
    IntendedValues.check(def, props, (key, message) -> warnings.add(message));
    warnings.addAll(MisreadValues.in(props, def, prefixes).values());
    warnings.addAll(ConfigSection.ignored(def, props));
    warnings.addAll(advice(props).values());
    return warnings;
  }

  /** The warnings that need no definition, so that {@code check} has them too, by setting. */
  public static Map<String, String> advice(Map<String, String> props) {
    Map<String, String> advice = new LinkedHashMap<>();
    if (ConverterCheck.lackingFormat(props).isPresent()) {
      advice.put(
          "message.format",
          "message.format is not set, so every message that is no BabelQueue envelope is poison. Set raw for ordinary messages, babelqueue for envelopes, or auto for both.");
    }
    if (props.getOrDefault("connector.class", "").matches(".*(Redis|Pulsar)Sink.*")
        && props.getOrDefault("delivery.guarantee", "").strip().matches("(?i)effectively.once")) {
      advice.put(
          "delivery.guarantee",
          "delivery.guarantee=effectively-once removes no duplicates on Redis and Pulsar, so a record can arrive twice. Set exactly-once; docs/exactly-once.md says what that needs");
    }
    unusedTasks(props).ifPresent(warning -> advice.put("tasks.max", warning));
    advice.putAll(ConverterCheck.warnings(props));
    return advice;
  }

  /**
   * Takes problems where nobody collects them, at the start of a connector whose settings were
   * accepted before a rule was there: the first one is a {@link ConfigException}.
   */
  public static BiConsumer<String, String> failing() {
    return (setting, message) -> {
      throw new ConfigException(setting + " " + message);
    };
  }

  /**
   * What a connector knows beyond its definition. Called by the thread that validates, except for
   * {@link #connect}.
   *
   * @param <T> the connector's parsed settings
   */
  public interface Rules<T extends AbstractConfig> {
    /** Prefixes, with their dot, of keys that go to the client's own loader unseen. */
    List<String> passThroughPrefixes();

    /** Adds what can be seen before anything is parsed. */
    void checkRaw(Map<String, String> props, ConfigErrors problems);

    /**
     * Parses settings whose keys are good one by one.
     *
     * @throws ConfigException naming the key at fault
     */
    T parse(Map<String, String> props);

    /** Adds what single-key validators cannot see. */
    void checkTogether(T parsed, ConfigErrors problems);

    /**
     * Reaches the broker, on a thread of its own that is interrupted after {@link
     * ConnectionKeys#VALIDATE_TIMEOUT}. A cold worker may call it again.
     *
     * @throws BrokerException naming the setting at fault, or an outage
     * @throws InterruptedException when the time is up
     */
    void connect(T parsed) throws BrokerException, InterruptedException;

    /** The servers to try after {@link #connect}, on its thread. */
    default List<ConnectionCheck.OtherServer> otherServers(T parsed) {
      return List.of();
    }

    /** The key that holds the broker's address, blamed when the broker cannot be reached. */
    String address();

    /** The same where the settings choose among several such keys. */
    default String address(T parsed) {
      return address();
    }
  }

  /** The warning for a source that has fewer queues to assign than {@code tasks.max}. */
  private static Optional<String> unusedTasks(Map<String, String> props) {
    String tasks = props.getOrDefault("tasks.max", "1").strip();
    String readers = props.getOrDefault("consumers.per.queue", "1").strip();
    if (!(tasks + " " + readers).matches("\\d{1,6} \\d{1,3}")) {
      return Optional.empty();
    }
    return props.entrySet().stream()
        .filter(
            one ->
                one.getKey().matches("(?!redrive)\\w+\\.queues|pulsar\\.topics")
                    && !one.getValue().matches("(?s).*[*$].*"))
        .map(one -> one.getValue().split(",", -1).length * Integer.parseInt(readers))
        .filter(used -> used < Integer.parseInt(tasks))
        .findFirst()
        .map(
            used ->
                "tasks.max is %s, but only %d can run, since each needs a queue. To let tasks share a queue, at the cost of its order, raise consumers.per.queue"
                    .formatted(tasks, used));
  }
}
