package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.dialect.Dialects;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.WorkerFiles;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.ValidationFindings;
import com.babelqueue.connect.cli.console.Suggestion;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.jspecify.annotations.Nullable;

/**
 * Loads a connector's plugin and validates its settings without contacting a server. A third-party
 * connector is run only if it extends one of our classes, since its validation may open
 * connections. For one thread.
 */
public final class OfflineConnector {
  private final PluginPath plugins;
  private final StandIns standIns;
  private final @Nullable Class<?> type;
  private final boolean source;
  private final ConnectorSettings settings;
  private final TransformSteps transforms;

  /**
   * The findings, without duplicates, since the plugin's validation and the transforms may report
   * the same one.
   */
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
    if (type == null
        && (connector.isOurs() || (found.isEmpty() && PluginPath.resemblesOurClass(name)))) {
      findings.add(
          Finding.problem(Keys.CLASS, "No plugin has the class " + name, plugins.remedy()));
    } else if (type == null) {
      unchecked.add(
          name + " is another project's connector, so its own settings were not checked.");
      if (found.isEmpty()) {
        warnIfMisspelled(name);
      }
    }
    this.source = found.map(SourceConnector.class::isAssignableFrom).orElse(connector.isSource());
    standIns.settle(tried -> validate(tried, connector)).forEach(this::add);
    this.settings = standIns.settings();
    this.transforms = transformsOf(settings);
    transforms.missing().forEach(this::addMissing);
    // Compares the unresolved values, since identical placeholders name the same topic.
    if (!source
        && standIns.keys().contains(Keys.ERRORS_TOPIC)
        && connector.list(Keys.TOPICS).contains(connector.setting(Keys.ERRORS_TOPIC))) {
      findings.add(
          Finding.problem(
              Keys.ERRORS_TOPIC,
              "The sink would read its own dead letters",
              "Name a topic that is not in topics."));
    }
    if (!standIns.keys().isEmpty()) {
      unchecked.add(
          "Only a worker resolves config providers, so made-up values stand for the placeholders in "
              + String.join(", ", standIns.keys())
              + ".");
    }
  }

  /**
   * Warns of a class name that resembles one of ours. This is only a warning, since Confluent's
   * RabbitMQSourceConnector differs from ours in one letter.
   */
  private void warnIfMisspelled(String name) {
    Set<String> ours =
        Dialects.ALL.stream()
            .flatMap(broker -> Stream.of(broker.name() + "Source", broker.name() + "Sink"))
            .map(alias -> name.contains("Conn") ? alias + "Connector" : alias)
            .collect(Collectors.toSet());
    String nearest = Suggestion.of(name, ours);
    if (nearest != null) {
      findings.add(
          Finding.warning(
              Keys.CLASS, "No plugin has the class " + name, "Did you mean " + nearest + "?"));
    }
  }

  /**
   * Whether a class belongs to this project or extends one of its classes, as a third party's
   * broker connector does.
   */
  private static boolean isOfThisProject(@Nullable Class<?> type) {
    return type != null
        && (type.getName().startsWith("com.babelqueue.") || isOfThisProject(type.getSuperclass()));
  }

  private TransformSteps transformsOf(ConnectorSettings tried) {
    return new TransformSteps(
        plugins, tried, type == null ? null : type.getClassLoader(), standIns.keys());
  }

  private List<Finding> validate(ConnectorSettings tried, ConnectorState connector) {
    List<Finding> found = new ArrayList<>();
    if (type != null) {
      found.addAll(validateWith(type, tried, connector));
    }
    found.addAll(transformsOf(tried).refusals());
    found.addAll(ConnectRules.withoutWorker(plugins, tried, source, standIns.keys()));
    return found;
  }

  private List<Finding> validateWith(
      Class<?> found, ConnectorSettings tried, ConnectorState connector) {
    Connector plugin = (Connector) PluginPath.newInstance(found);
    Map<String, String> request = new HashMap<>(tried.asMap());
    request.put(ConnectionKeys.VALIDATE_CONNECTION.key(), "false");
    request.remove(ConnectionKeys.VALIDATE_TIMEOUT.key());
    request.put(CheckKey.WARNINGS.key(), "true");
    List<ConfigValue> result =
        PluginPath.call(found, () -> plugin.validate(request).configValues());
    if (CheckKey.WARNINGS.isIgnoredIn(result)
        && !unchecked.contains(ValidationFindings.OTHER_RELEASE)) {
      unchecked.add(ValidationFindings.OTHER_RELEASE);
    }
    Map<String, ConfigDef.ConfigKey> keys = plugin.config().configKeys();
    return ValidationFindings.in(
        result,
        new ConnectorState(connector.name(), connector.status(), tried),
        key -> keys.containsKey(key) ? keys.get(key).documentation : "");
  }

  /**
   * Reports a missing transform or predicate. A missing third-party class is not an error, since
   * the workers may have it.
   */
  private void addMissing(Finding step) {
    String name = settings.text(step.setting());
    if (name.isEmpty()
        || PluginPath.resemblesOurClass(name)
        || PluginPath.resemblesKafkaClass(name)) {
      add(step);
    } else if (name.contains(".")) {
      unchecked.add(name + " is another project's plugin, so its settings were not checked.");
    } else {
      add(step.warningIf(true));
    }
  }

  private void add(Finding finding) {
    String file = absentFileOf(finding);
    if (finding.line().contains(WorkerFiles.PROPERTY)) {
      unchecked.add(
          "%s names a file that each worker must allow with -D%s. Only a worker can check that."
              .formatted(finding.setting(), WorkerFiles.PROPERTY));
    } else if (file != null) {
      unchecked.add(
          file
              + " names a file that only the workers may have, so the file was not checked, and further checks may depend on that file.");
    } else if (!standIns.mayCause(finding)) {
      findings.add(finding);
    } else if (finding.isProblem()) {
      unchecked.add(
          "The check of "
              + finding.setting()
              + " depends on a config provider, and further checks may depend on that setting.");
    }
  }

  /**
   * If a problem concerns an absolute path that this machine lacks, such as a keystore, returns the
   * path's setting; else null.
   */
  private @Nullable String absentFileOf(Finding finding) {
    for (var setting : standIns.settings().asMap().entrySet()) {
      String key = setting.getKey();
      String path = setting.getValue();
      if (finding.isProblem()
          && key.matches(".*\\.(file|location|directory)")
          && path.startsWith("/")
          && !new File(path).exists()
          && (finding.setting().equals(key) || finding.cause().contains(path))) {
        return key;
      }
    }
    return null;
  }

  public Optional<Class<?>> converter(String key) {
    return ConnectRules.converter(plugins, settings, key);
  }

  public boolean isSource() {
    return source;
  }

  /** Returns the connector's class; empty if it is another project's, or its plugin is missing. */
  public Optional<Class<?>> type() {
    return Optional.ofNullable(type);
  }

  /** Returns the settings, with made-up values for config providers' placeholders. */
  public ConnectorSettings settings() {
    return settings;
  }

  public TransformSteps transforms() {
    return transforms;
  }

  public List<Finding> findings() {
    return List.copyOf(findings);
  }

  /** Returns the skipped checks, with reasons. */
  public List<String> unchecked() {
    return unchecked;
  }
}
