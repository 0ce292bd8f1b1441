package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.NearestName;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.components.Versioned;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;

/**
 * The base of all transforms. It passes on null values and records that were already dead-lettered
 * ({@link PutAsideHeaders}), and refuses unknown settings.
 *
 * <p>Configured once, then called by the one task thread that owns the chain.
 */
abstract class RecordTransform<R extends ConnectRecord<R>> implements Transformation<R>, Versioned {
  /** Connect's own settings, which it also passes to a transform or predicate. */
  private static final Set<String> CONNECT_SETTINGS =
      Set.of("type", "predicate", "negate", "plugin.version");

  @Override
  public final void configure(Map<String, ?> settings) {
    read(parse(config(), settings));
  }

  /**
   * Parses and validates settings.
   *
   * @throws ConfigException naming an invalid or unknown setting
   */
  static AbstractConfig parse(ConfigDef definition, Map<String, ?> settings) {
    for (String key : new TreeSet<>(settings.keySet())) {
      if (!definition.names().contains(key) && !CONNECT_SETTINGS.contains(key)) {
        String nearest = NearestName.of(key, definition.names());
        throw new ConfigException(
            "Unknown setting "
                + key
                + (nearest == null
                    ? "; this transform has no settings"
                    : NearestName.isTypoOf(key, nearest)
                        ? "; the nearest known one is " + nearest
                        : "; the known settings are "
                            + String.join(", ", new TreeSet<>(definition.names()))));
      }
    }
    return new AbstractConfig(definition, settings, false);
  }

  @Override
  public final @Nullable R apply(R record) {
    return record.value() == null || PutAsideHeaders.areOf(record) ? record : transform(record);
  }

  /** Reads the transform's settings. */
  abstract void read(AbstractConfig config);

  /** Transforms a record that has a value; null drops it. */
  abstract @Nullable R transform(R record);

  @Override
  public final String version() {
    return PluginVersion.get();
  }

  @Override
  public void close() {}
}
