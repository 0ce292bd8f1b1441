package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.cli.connector.KafkaDefinitions;
import com.babelqueue.connect.cli.connector.StartRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;

/** Validates the settings that belong to Connect and not to a connector's plugin. Stateless. */
public final class ConnectRules {
  private static final List<String> CONVERTERS =
      List.of(Keys.KEY_CONVERTER, Keys.VALUE_CONVERTER, Keys.HEADER_CONVERTER);

  private ConnectRules() {}

  /**
   * Returns problems that pass a worker's validation but prevent startup. Skips checks that need a
   * plugin.
   */
  public static List<Finding> beyondValidation(ConnectorSettings posted) {
    StandIns standIns = new StandIns(posted);
    try (PluginPath none = new PluginPath("")) {
      return standIns
          .settle(settings -> {
            List<Finding> found = atStart(none, settings, settings.isSource(), standIns.keys());
            found.addAll(new TransformSteps(none, settings, null, standIns.keys()).refusals());
            return found;
          })
          .stream()
          .filter(finding -> !standIns.mayCause(finding))
          .toList();
    }
  }

  /**
   * Predicts the findings of a worker's validation and connector start, except those about
   * transforms.
   */
  static List<Finding> withoutWorker(
      PluginPath plugins, ConnectorSettings settings, boolean source, Set<String> madeUp) {
    List<Finding> found =
        new ArrayList<>(KafkaDefinitions.refused(settings, "", KafkaDefinitions.ofConnect(source)));
    if (!source
        && found.stream().noneMatch(finding -> finding.setting().equals(Keys.TOPICS_REGEX))) {
      subscription(settings, madeUp).ifPresent(found::add);
    }
    for (Finding finding : atStart(plugins, settings, source, madeUp)) {
      // A value with a variable causes only a warning, since a deployment may still fill it in.
      found.add(
          finding.warningIf(
              settings.text(finding.setting()).matches("(?s).*(\\$[{(A-Z]|\\{\\{).*")));
    }
    for (String key : CONVERTERS) {
      String name = settings.text(key);
      // These converters are part of a worker, but not of the command line's jar.
      boolean ofWorker =
          name.matches(
              "(org\\.apache\\.kafka\\.connect\\.converters\\.)?(ByteArray|Boolean|Short|Integer|Long|Float|Double)(Converter)?");
      if (!name.isEmpty() && !ofWorker && converter(plugins, settings, key).isEmpty()) {
        found.add(
            Finding.problem(key, "No plugin has the class " + name, plugins.remedy())
                .warningIf(!PluginPath.resemblesKafkaClass(name)));
      }
    }
    return found;
  }

  private static Optional<Finding> subscription(ConnectorSettings sink, Set<String> madeUp) {
    Map<String, String> known = new HashMap<>(sink.asMap());
    if (madeUp.contains(Keys.ERRORS_TOPIC)) {
      known.remove(Keys.ERRORS_TOPIC);
    }
    return KafkaDefinitions.refusedSubscription(known);
  }

  private static List<Finding> atStart(
      PluginPath plugins, ConnectorSettings settings, boolean source, Set<String> madeUp) {
    // The finding is only a warning if the class name lacks "Sink": the connector may be a source
    // with a topics setting, like MirrorMaker's.
    boolean certain = source || settings.text(Keys.CLASS).contains("Sink");
    List<Finding> found = new ArrayList<>();
    StartRules.of(settings, source, madeUp)
        .forEach(finding -> found.add(finding.warningIf(!certain)));
    for (String key : CONVERTERS) {
      converter(plugins, settings, key)
          .filter(type -> type.getName().startsWith("org.apache.kafka."))
          .ifPresent(
              type -> found.addAll(KafkaDefinitions.refused(settings, key + ".", defOf(type))));
    }
    return found;
  }

  private static ConfigDef defOf(Class<?> converter) {
    Object made = PluginPath.newInstance(converter);
    ConfigDef def =
        new ConfigDef(
            made instanceof Converter plain ? plain.config() : ((HeaderConverter) made).config());
    // The worker overrides this setting.
    def.configKeys().remove("converter.type");
    return def;
  }

  static Optional<Class<?>> converter(PluginPath plugins, ConnectorSettings settings, String key) {
    return plugins.find(
        settings.text(key),
        "",
        null,
        key.equals(Keys.HEADER_CONVERTER) ? HeaderConverter.class : Converter.class);
  }
}
