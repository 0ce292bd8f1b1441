package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.rules.BrokerFacts;
import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.ValidationFindings;
import com.babelqueue.connect.cli.console.Suggestion;
import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.jspecify.annotations.Nullable;

/**
 * A connector of a file with its plugin, validated as far as that needs no server. The code of
 * another project's connector is never run, since its validation may connect. For one thread.
 */
public final class OfflineConnector {
  private final PluginPath plugins;
  private final StandIns standIns;
  private final @Nullable Class<?> type;
  private final ConnectorSettings settings;
  private final TransformSteps transforms;

  /** The plugin's validation and the transforms themselves find some of them twice. */
  private final Set<Finding> findings = new LinkedHashSet<>();

  private final List<String> unchecked = new ArrayList<>();

  public OfflineConnector(PluginPath plugins, ConnectorState connector) {
    this.plugins = plugins;
    this.standIns = new StandIns(connector.view());
    String name = connector.setting(Keys.CLASS);
    Optional<Class<?>> found =
        plugins.find(
            name,
            connector.setting("connector.plugin.version"),
            null,
            SourceConnector.class,
            SinkConnector.class);
    this.type = found.filter(OfflineConnector::isOfThisProject).orElse(null);
    if (type != null) {
      validate(type, connector);
    } else if (connector.isOurs()) {
      findings.add(
          Finding.problem(Keys.CLASS, "No plugin has the class " + name, plugins.remedy()));
    } else {
      unchecked.add(
          name + " is another project's connector, so its own settings were not checked.");
      if (found.isEmpty()) {
        ifMisspelled(name).ifPresent(findings::add);
      }
    }
    this.settings = new ConnectorSettings(standIns.settings());
    this.transforms =
        new TransformSteps(plugins, settings, type == null ? null : type.getClassLoader());
    transforms.problems().forEach(this::add);
    checkConnectsOwn();
    if (!standIns.keys().isEmpty()) {
      unchecked.add(
          "Only a worker resolves config providers, so made-up values stand for those in "
              + String.join(", ", standIns.keys())
              + ".");
    }
  }

  /** Only a warning, since Confluent's RabbitMQSourceConnector differs from ours in one letter. */
  private static Optional<Finding> ifMisspelled(String name) {
    Set<String> ours =
        BrokerFacts.ALL.stream()
            .flatMap(row -> Stream.of(row.name() + "Source", row.name() + "Sink"))
            .map(alias -> name.contains("Conn") ? alias + "Connector" : alias)
            .collect(Collectors.toSet());
    return Optional.ofNullable(Suggestion.of(name, ours))
        .map(
            nearest ->
                Finding.warning(
                    Keys.CLASS,
                    "No plugin has the class " + name,
                    "Did you mean " + nearest + "?"));
  }

  /** That includes a third party's broker on this project's runtimes. */
  private static boolean isOfThisProject(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .anyMatch(one -> one.getName().startsWith("com.babelqueue."));
  }

  private void validate(Class<?> found, ConnectorState connector) {
    Connector plugin =
        PluginPath.call(found, () -> (Connector) found.getConstructor().newInstance());
    List<ConfigValue> result;
    do {
      Map<String, String> asked = standIns.settings();
      asked.put(ConnectionKeys.VALIDATE_CONNECTION.key(), "false");
      asked.remove(ConnectionKeys.VALIDATE_TIMEOUT.key());
      Stream.of(CheckKey.UNKNOWN, CheckKey.WARNINGS)
          .forEach(question -> asked.put(question.key(), "true"));
      result = PluginPath.call(found, () -> plugin.validate(asked).configValues());
    } while (standIns.replaceRefused(result));
    Map<String, ConfigDef.ConfigKey> keys = plugin.config().configKeys();
    ValidationFindings.in(
            result, connector, key -> keys.containsKey(key) ? keys.get(key).documentation : "")
        .forEach(this::add);
  }

  private void add(Finding finding) {
    Optional<String> file = absentFileOf(finding);
    if (file.isPresent()) {
      unchecked.add(
          file.get()
              + " names a file that only the workers may have, so it was not checked, and further checks may depend on it.");
    } else if (!standIns.mayCause(finding)) {
      findings.add(finding);
    } else if (finding.isProblem()) {
      unchecked.add(
          "The check of "
              + finding.setting()
              + " depends on a config provider, and further checks may depend on it.");
    }
  }

  /**
   * The setting of a problem that is about an absolute path which this machine lacks, such as a
   * keystore.
   */
  private Optional<String> absentFileOf(Finding finding) {
    return standIns.settings().entrySet().stream()
        .filter(
            one -> finding.isProblem() && one.getKey().matches(".*\\.(file|location|directory)"))
        .filter(one -> one.getValue().startsWith("/") && !new File(one.getValue()).exists())
        .filter(
            one ->
                finding.setting().equals(one.getKey()) || finding.cause().contains(one.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** The commonest of the mistakes that a worker finds without the plugin. */
  private void checkConnectsOwn() {
    if (settings.number(Keys.TASKS_MAX, 1).orElse(0) < 1) {
      add(
          Finding.problem(
              Keys.TASKS_MAX, "The value is not a number of tasks", "Set it to 1 or more."));
    }
    if (settings.has(Keys.TOLERANCE) && !settings.is(Keys.TOLERANCE, "none", "all")) {
      add(
          Finding.problem(
              Keys.TOLERANCE, "Connect does not know this value", "Set it to none or all."));
    }
    if (!isSource() && settings.has(Keys.TOPICS) == settings.has(Keys.TOPICS_REGEX)) {
      add(
          Finding.problem(
              Keys.TOPICS,
              "A sink needs either topics or topics.regex",
              "Set exactly one of them."));
    }
    if (settings.list(Keys.TOPICS).contains(settings.text(Keys.ERRORS_TOPIC))) {
      add(
          Finding.problem(
              Keys.ERRORS_TOPIC,
              "The sink would read its own dead letters",
              "Name a topic that is not in topics."));
    }
    for (String key : List.of(Keys.KEY_CONVERTER, Keys.VALUE_CONVERTER, Keys.HEADER_CONVERTER)) {
      String name = settings.text(key);
      // The command line's jar lacks these, which are part of a worker.
      boolean ofWorker =
          name.matches(
              "(org\\.apache\\.kafka\\.connect\\.converters\\.)?(ByteArray|Boolean|Short|Integer|Long|Float|Double)(Converter)?");
      if (!name.isEmpty() && !ofWorker && converter(key).isEmpty()) {
        add(
            Finding.problem(key, "No plugin has the class " + name, plugins.remedy())
                .warningIf(!name.startsWith("org.apache.kafka.")));
      }
    }
  }

  /** The class of the converter that a setting names. */
  public Optional<Class<?>> converter(String key) {
    return plugins.find(
        settings.text(key),
        "",
        null,
        key.equals(Keys.HEADER_CONVERTER) ? HeaderConverter.class : Converter.class);
  }

  public boolean isSource() {
    return type == null ? settings.isSource() : SourceConnector.class.isAssignableFrom(type);
  }

  /** Empty for another project's connector, and for one whose plugin is missing. */
  public Optional<Class<?>> type() {
    return Optional.ofNullable(type);
  }

  /** With made-up values for those of config providers. */
  public ConnectorSettings settings() {
    return settings;
  }

  public TransformSteps transforms() {
    return transforms;
  }

  public List<Finding> findings() {
    return List.copyOf(findings);
  }

  /** What was not checked, and why. */
  public List<String> unchecked() {
    return unchecked;
  }
}
