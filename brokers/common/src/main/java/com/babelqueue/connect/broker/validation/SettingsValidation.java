package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SettingRules;
import com.babelqueue.connect.broker.rules.WorkerFiles;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Validates a connector's settings as a whole, the same way for sources and sinks. It checks
 * individual and unknown keys first, and then combinations of keys. It connects to the broker last,
 * and only if nothing else is wrong, except to complete {@link MissingLines}. Stateless.
 */
public final class SettingsValidation {
  private static final EscapingLogger LOG = EscapingLogger.of(SettingsValidation.class);

  private static final String AUTO_COMMIT = "consumer.override.enable.auto.commit";
  private static final String SKIP_CHECK =
      "To skip this check, set " + ConnectionKeys.VALIDATE_CONNECTION.key() + "=false";

  /**
   * The time limit of a validation, including its {@link QueueSurvey}. Connect ends a REST request
   * after 90 s.
   */
  private static final Duration MAX_DURATION = Duration.ofSeconds(75);

  /** The time limit for asking whether a queue has sessions, while the worker loads classes. */
  private static final Duration MAX_SESSION_CHECK = Duration.ofSeconds(25);

  private SettingsValidation() {}

  /**
   * Runs each key's validator, and then the rules.
   *
   * @param posted the settings as the user wrote them
   * @param def every key of the connector
   * @param rules the connector's checks beyond its definition
   */
  public static <T extends AbstractConfig> Config validate(
      Map<String, String> posted, ConfigDef def, Rules<T> rules) {
    Map<String, String> props = new HashMap<>(posted);
    props.values().removeIf(Objects::isNull);
    List<Finding> findings = new ArrayList<>(SettingRules.of(rules.asPosted(props), isOldWorker()));
    findings.addAll(WorkerFiles.refusals(new ConnectorSettings(props)));
    Config checked = check(posted, props, def, rules, findings);
    List<String> refused = ConfigErrors.in(checked).stream().map(ConfigValue::name).toList();
    if (!CheckKey.TASKS.isAskedIn(props)) {
      MissingLines.offer(checked, rules.asPosted(props), () -> hasSessions(rules, props));
    }
    MisreadValues.explain(MisreadValues.in(posted, def, prefixes(rules)), checked.configValues());
    RestErrors.complete(checked, props, def);
    if (CheckKey.TASKS.isAskedIn(props)) {
      checked.configValues().add(CheckKey.TASKS.answer(true));
    }
    if (CheckKey.WARNINGS.isAskedIn(props)) {
      findings.addAll(0, UnknownSettings.warnings(props, def, prefixes(rules)));
      findings.addAll(rules.ofWorker(props));
      // A setting's error already says what it lacks.
      ignored(def, props).stream()
          .filter(finding -> !refused.contains(finding.setting()))
          .forEach(findings::add);
      findings.removeIf(finding -> finding.severity() == Finding.Severity.REFUSAL);
      checked.configValues().add(PluginFindings.answer(findings));
    }
    return checked;
  }

  /**
   * Runs the checks in order.
   *
   * @param findings the findings about the settings, to which the plugin's findings are added
   */
  private static <T extends AbstractConfig> Config check(
      Map<String, String> posted,
      Map<String, String> props,
      ConfigDef def,
      Rules<T> rules,
      List<Finding> findings) {
    ConnectorSettings settings = new ConnectorSettings(props);

    Config byKey = new Config(def.validate(props));
    Map<String, String> unresolved = MisreadValues.unresolved(settings, def, prefixes(rules));
    // A validator's error about an unresolved placeholder would only mislead.
    byKey.configValues().stream()
        .filter(value -> unresolved.containsKey(value.name()))
        .forEach(value -> value.errorMessages().clear());
    ConfigErrors problems = new ConfigErrors(byKey);
    unresolved.forEach(problems::add);
    // A worker accepts a JSON null, and then cannot start the connector.
    posted.keySet().stream()
        .filter(key -> !props.containsKey(key))
        .forEach(key -> problems.add(key, "must not be null; omit the setting to use its default"));
    IntendedValues.check(def, props, problems::add);
    UnknownSettings.in(props, def, prefixes(rules)).stream()
        .filter(UnknownSettings.Unknown::isMistake)
        .forEach(unknown -> problems.add(unknown.key(), unknown.message()));
    TransformRules.check(settings, problems);
    if (settings.is(AUTO_COMMIT, "true")) {
      problems.add(
          AUTO_COMMIT, "would commit offsets of records that are still in flight; set it to false");
    }
    // The following errors do not prevent parsing, so one response can list all errors.
    boolean parsable = !problems.any();
    Finding.refuse(rules.checkRaw(settings), problems);
    // The status command prints these findings itself, and still needs the connection test.
    if (!CheckKey.TASKS.isAskedIn(props)) {
      Finding.refuse(findings, problems);
    }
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
    if (CheckKey.TASKS.isAskedIn(props)) {
      // The status command then reports that it could not test the connection.
      Finding.refuse(WorkerFiles.refusals(settings), problems);
    }
    if (!problems.any() && mayConnect(parsed)) {
      checkServers(settings, rules, parsed, byKey, problems);
    }
    findings.addAll(PluginFindings.of(parsed));
    return byKey;
  }

  /**
   * Whether a validation may connect to servers. Anybody can pose as the status command, so even
   * that sends no file that the worker has not allowed.
   */
  public static boolean mayConnect(AbstractConfig parsed) {
    return ConnectionKeys.VALIDATE_CONNECTION.of(parsed)
        && WorkerFiles.refusals(ConnectorSettings.of(parsed)).isEmpty();
  }

  private static <T extends AbstractConfig> void checkServers(
      ConnectorSettings settings, Rules<T> rules, T parsed, Config result, ConfigErrors problems) {
    long began = System.nanoTime();
    ConnectionCheck.runWithWarmUp(
            () -> rules.connect(parsed),
            rules.otherServers(parsed),
            rules.address(parsed),
            ConnectionKeys.validateTimeout(parsed))
        .ifPresent(failure -> {
          // Log the failure too, since newer workers hide a setting's error if its value comes
          // from a config provider.
          LOG.info(
              "The connection check of {} failed: {}",
              settings.text("name", "a connector"),
              failure.message());
          // Skipping the check is no remedy for a refused setting, or for a running connector
          // that the status command is checking.
          problems.add(
              failure.setting(),
              failure.refused() || CheckKey.TASKS.isAskedIn(settings.asMap())
                  ? failure.message()
                  : RestErrors.joined(failure.message(), SKIP_CHECK));
          failure.addCode(settings.asMap(), result);
        });
    if (!problems.any()) {
      ClusterCheck.addTo(result, parsed);
      if (PluginFindings.areWanted(parsed)) {
        Duration left = MAX_DURATION.minusNanos(System.nanoTime() - began);
        result.configValues().add(CheckKey.QUEUES.answer(survey(rules, parsed, left)));
      }
    }
  }

  /** Asks the broker whether the queues have sessions; false if it does not say so in time. */
  private static <T extends AbstractConfig> boolean hasSessions(
      Rules<T> rules, Map<String, String> props) {
    T parsed;
    try {
      parsed = rules.parse(props);
    } catch (ConfigException e) {
      return false;
    }
    // Another error may have kept these checks from running, and they guard every connection.
    ConfigErrors problems = new ConfigErrors(new Config(new ArrayList<>()));
    rules.checkTogether(parsed, problems);
    AtomicBoolean sessions = new AtomicBoolean();
    return !problems.any()
        && mayConnect(parsed)
        && ConnectionCheck.succeeds(
            () -> sessions.set(rules.hasSessions(parsed)),
            ConnectionKeys.validateTimeout(parsed),
            MAX_SESSION_CHECK)
        && sessions.get();
  }

  /**
   * Asks the broker to describe the connector's queues, with a separate time limit. Its failures
   * cannot fail the validation.
   */
  private static <T extends AbstractConfig> SurveyResult survey(
      Rules<T> rules, T parsed, Duration left) {
    QueueSurvey survey = new QueueSurvey();
    if (!ConnectionCheck.succeeds(
        () ->
            survey.attempt(
                "some queues (the worker's debug log says why)",
                () -> rules.survey(parsed, survey)),
        ConnectionKeys.validateTimeout(parsed),
        left)) {
      survey.timedOut();
    }
    return survey.result();
  }

  /**
   * Logs a starting connector's unknown, misread and ignored settings, and the findings of {@link
   * SettingRules}. Validation's other checks are not repeated, and their errors do not stop the
   * connector.
   *
   * @throws ConfigException if a setting that {@link DemandRules} demands is missing
   */
  public static void atStart(Map<String, String> props, ConfigDef def, Rules<?> rules) {
    DemandRules.enforce(props);
    for (String key : props.keySet()) {
      if (CheckKey.isOne(key)) {
        // Such a key makes a validation leave out its refusals.
        throw new ConfigException(key + " is only for the command line's requests; remove it");
      }
    }
    WorkerFiles.refusals(new ConnectorSettings(props))
        .forEach(file -> LOG.warn("The connector's next update will be refused: {}", file.line()));
    warnings(props, def, prefixes(rules)).forEach(warning -> LOG.warn("{}", warning));
  }

  static List<String> warnings(Map<String, String> props, ConfigDef def, List<String> prefixes) {
    ConnectorSettings settings = new ConnectorSettings(props);
    List<String> warnings =
        new ArrayList<>(MisreadValues.unresolved(settings, def, prefixes).values());
    UnknownSettings.in(props, def, prefixes).forEach(unknown -> warnings.add(unknown.message()));
    IntendedValues.check(def, props, (key, message) -> warnings.add(message));
    warnings.addAll(MisreadValues.in(props, def, prefixes).values());
    ignored(def, props).forEach(finding -> warnings.add(finding.line()));
    SettingRules.ofConnector(settings, isOldWorker()).stream()
        .filter(finding -> finding.severity() != Finding.Severity.NOTE)
        .forEach(finding -> warnings.add(finding.line()));
    return warnings;
  }

  /** Returns the warnings for settings without effect. */
  private static List<Finding> ignored(ConfigDef def, Map<String, String> props) {
    return ConfigSection.ignored(def, props).entrySet().stream()
        .map(off -> noEffect(off.getKey(), off.getValue()))
        .toList();
  }

  private static Finding noEffect(String key, List<String> switches) {
    return Finding.warning(
        key,
        key + " has no effect with the current " + String.join(" and ", switches),
        "change that setting, or remove " + key);
  }

  private static List<String> prefixes(Rules<?> rules) {
    return Stream.concat(
            rules.passThroughPrefixes().stream(), Stream.of(KafkaSettings.CLIENT_PREFIX))
        .toList();
  }

  private static boolean isOldWorker() {
    return WorkerVersion.isBefore42(WorkerVersion.current());
  }

  /**
   * Returns a problem handler that throws a {@link ConfigException} for the first problem. A
   * starting connector uses it, since its settings may predate a rule.
   */
  public static BiConsumer<String, String> failing() {
    return (setting, message) -> {
      throw new ConfigException(setting + " " + message);
    };
  }

  /**
   * A connector's checks beyond its definition. Called by the validating thread, unless a method
   * says otherwise.
   *
   * @param <T> the connector's parsed settings
   */
  public interface Rules<T extends AbstractConfig> {
    /** The prefixes, with their dot, of keys that are passed to the broker's client unchecked. */
    default List<String> passThroughPrefixes() {
      return List.of();
    }

    /**
     * Returns the settings as the user posted them. The validated settings may have example names
     * instead of wildcards.
     */
    default ConnectorSettings asPosted(Map<String, String> validated) {
      return new ConnectorSettings(validated);
    }

    /** Returns the warnings for {@code check} that depend on how the worker is set up. */
    default List<Finding> ofWorker(Map<String, String> props) {
      return List.of();
    }

    /** Returns the validation errors that can be found without parsing the settings. */
    List<Finding> checkRaw(ConnectorSettings settings);

    /**
     * Parses settings that have passed their individual validators.
     *
     * @throws ConfigException naming the key at fault
     */
    T parse(Map<String, String> props);

    /** Adds the errors that involve several settings. */
    void checkTogether(T parsed, ConfigErrors problems);

    /**
     * Connects to the broker, on a separate thread that is interrupted after {@link
     * ConnectionKeys#VALIDATE_TIMEOUT}. A worker that is still loading classes may call it again.
     *
     * @throws BrokerException naming the setting at fault, or an outage
     * @throws InterruptedException when the time is up
     */
    void connect(T parsed) throws BrokerException, InterruptedException;

    /**
     * Describes the connector's queues for {@code check}, on a separate thread after {@link
     * #connect} has succeeded. It may also report {@link PluginFindings}.
     */
    default void survey(T parsed, QueueSurvey survey) throws BrokerException {}

    /** Asks the broker whether the connector's queues have sessions, on a separate thread. */
    default boolean hasSessions(T parsed) throws BrokerException {
      return false;
    }

    /** Returns further servers to check after {@link #connect}, on the same thread. */
    default List<ConnectionCheck.OtherServer> otherServers(T parsed) {
      return List.of();
    }

    /** The key that holds the broker's address, blamed when the broker cannot be reached. */
    String address();

    /** The address key in use, for connectors that have several. */
    default String address(T parsed) {
      return address();
    }
  }
}
