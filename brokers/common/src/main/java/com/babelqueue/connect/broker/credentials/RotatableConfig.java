package com.babelqueue.connect.broker.credentials;

import com.babelqueue.connect.broker.definition.FormValues;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/**
 * Settings whose credentials may be replaced while a task runs. All other values stay as they were
 * parsed. A client that reads its credentials at each connect picks up rotated credentials when its
 * receiver or sender reconnects, as after any outage. Thread-safe.
 */
public abstract class RotatableConfig extends AbstractConfig {

  private final ConfigDef definition;

  /**
   * The rotated credentials; null outside a task. Set by the thread that created this config,
   * before it shares the config.
   */
  private volatile @Nullable CredentialRotation rotation;

  protected RotatableConfig(ConfigDef definition, Map<String, String> props, boolean log) {
    super(definition, FormValues.withoutEmpty(definition, props), log);
    this.definition = definition;
  }

  /**
   * Turns on credential rotation for a task's settings.
   *
   * @param started the settings that the task was started with
   * @param resolved supplies the settings with freshly resolved config providers: {@code
   *     context.configs()}
   */
  public final void rotateCredentialsFrom(
      Map<String, String> started, Supplier<Map<String, String>> resolved) {
    rotation = new CredentialRotation(definition, started, resolved, System::nanoTime);
  }

  /** Shares the rotated credentials of another config of the same task. */
  public final void rotateCredentialsWith(RotatableConfig task) {
    rotation = task.rotation;
  }

  /**
   * Reads the credentials again after a server has refused the settings. Waits for the config
   * providers.
   *
   * @return the new {@link #credentialsVersion}
   */
  public static int rereadCredentials(AbstractConfig config) {
    CredentialRotation rotation = rotationOf(config);
    return rotation == null ? 0 : rotation.reread();
  }

  /**
   * How often the credentials have been replaced; always 0 for a config that is not a {@code
   * RotatableConfig}.
   */
  public static int credentialsVersion(AbstractConfig config) {
    CredentialRotation rotation = rotationOf(config);
    return rotation == null ? 0 : rotation.version();
  }

  private static @Nullable CredentialRotation rotationOf(AbstractConfig config) {
    return config instanceof RotatableConfig rotatable ? rotatable.rotation : null;
  }

  @Override
  protected Object get(String key) {
    Object rotated = rotated().get(key);
    return rotated == null ? super.get(key) : rotated;
  }

  @Override
  public Map<String, Object> originalsWithPrefix(String prefix) {
    Map<String, Object> passed = super.originalsWithPrefix(prefix);
    rotated()
        .forEach((key, value) -> {
          if (key.startsWith(prefix)) {
            passed.put(key.substring(prefix.length()), value);
          }
        });
    return passed;
  }

  private Map<String, Object> rotated() {
    CredentialRotation current = rotation;
    return current == null ? Map.of() : current.values();
  }
}
