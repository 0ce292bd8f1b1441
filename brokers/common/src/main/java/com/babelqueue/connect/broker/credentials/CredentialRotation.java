package com.babelqueue.connect.broker.credentials;

import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Holds the credentials that config providers have rotated since a task started.
 *
 * <p>No other change is applied, not even the address in a URI: unsettled messages, offsets and
 * deduplication keys belong to the broker and the queues that the task started with. Shared by all
 * threads of a task.
 */
final class CredentialRotation {

  private static final EscapingLogger LOG = EscapingLogger.of(CredentialRotation.class);

  /**
   * The minimum time between reads of the config providers, which may be remote: many sends fail at
   * once, and each failure triggers a read.
   */
  private static final long MIN_READ_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** Matches the authentication settings whose type is not {@code PASSWORD}. */
  private static final Pattern AUTH_KEYS =
      Pattern.compile(
          ".*\\.(username|(access\\.key|client|tenant|external)\\.id"
              + "|(truststore|keystore|certificate)\\.location)");

  /** Matches the authentication settings that are passed through to a client. */
  private static final Pattern CLIENT_AUTH_KEYS =
      Pattern.compile("kafka\\.client\\.(sasl|ssl)\\..*|\\w+\\.client\\..*(?i:password|FilePath)");

  /**
   * Matches the ids and key files that belong to a role or an address. They wait while any other
   * change is ignored, since that change may be their new role or address.
   */
  private static final Pattern DEPENDENT_KEYS =
      Pattern.compile(".*\\.((?<!oauth2\\.)client|tenant|external)\\.id|.*(?i:FilePath)");

  private static final Pattern ADDRESS = Pattern.compile(".*\\.(uri|connection\\.string)");

  /** The credentials within a URI or a connection string. */
  private static final Pattern EMBEDDED =
      Pattern.compile("(?<=://)[^/@]*@|(?i:;?\\s*SharedAccess\\w+\\s*=[^;]*)");

  /** Matches a placeholder that Connect left unresolved, since its provider has no value for it. */
  private static final Pattern UNRESOLVED = Pattern.compile("\\$\\{[\\w.-]+:[^}]*}");

  private final ConfigDef definition;
  private final Map<String, String> started;
  private final Supplier<Map<String, String>> resolved;
  private final LongSupplier ticker;

  // These fields are written under this object's lock, and read without the lock.
  private volatile Map<String, Object> values = Map.of();
  private volatile int version;

  // Guarded by this.
  private final Map<String, String> inUse;
  private long lastReadNanos;
  private Set<String> ignored = Set.of();
  private boolean unreadable;

  CredentialRotation(
      ConfigDef definition,
      Map<String, String> started,
      Supplier<Map<String, String>> resolved,
      LongSupplier ticker) {
    this.definition = definition;
    this.started = new HashMap<>(started);
    this.inUse = new HashMap<>(started);
    this.resolved = resolved;
    this.ticker = ticker;
    this.lastReadNanos = ticker.getAsLong() - MIN_READ_INTERVAL_NANOS;
  }

  /**
   * Returns the replaced credentials by key: parsed if the setting is defined, otherwise as text.
   */
  Map<String, Object> values() {
    return values;
  }

  int version() {
    return version;
  }

  /**
   * Rereads the credentials and returns their version. A failure keeps the old credentials, and is
   * not thrown.
   */
  synchronized int reread() {
    if (ticker.getAsLong() - lastReadNanos < MIN_READ_INTERVAL_NANOS) {
      return version;
    }
    try {
      applyChanges(resolved.get());
      unreadable = false;
    } catch (RuntimeException e) {
      if (!unreadable) {
        // The provider's message is left out, since it may quote a secret.
        LOG.warn(
            "Cannot reload the configuration to look for rotated credentials ({}), so the task keeps its current credentials; check the"
                + " worker's config providers",
            e.getClass().getSimpleName());
      }
      unreadable = true;
    }
    lastReadNanos = ticker.getAsLong();
    return version;
  }

  private void applyChanges(Map<String, String> latest) {
    Map<String, Object> taken = new TreeMap<>();
    Set<String> left = new TreeSet<>();
    latest.forEach((key, text) -> {
      if (text == null || text.equals(inUse.getOrDefault(key, text))) {
        return;
      }
      Object value = credential(key, text);
      if (value == null) {
        left.add(key);
      } else {
        taken.put(key, value);
      }
    });
    if (!left.isEmpty()) {
      taken.keySet().stream().filter(DEPENDENT_KEYS.asMatchPredicate()).forEach(left::add);
      taken.keySet().removeAll(left);
    }
    if (!taken.isEmpty()) {
      taken.keySet().forEach(key -> inUse.put(key, latest.get(key)));
      Map<String, Object> next = new HashMap<>(values);
      next.putAll(taken);
      values = Map.copyOf(next);
      version = Math.incrementExact(version);
      LOG.info("Read new credentials from {}; the next attempt uses them", taken.keySet());
    }
    if (!left.isEmpty() && !left.equals(ignored)) {
      LOG.warn(
          "Ignored new values of {}: a running task applies only valid credentials for the same broker address. Correct the values, or restart the connector to apply them",
          left);
    }
    ignored = left;
  }

  /**
   * Parses a credential; null if the key is not a credential setting or the value is invalid, as in
   * a half-written file.
   */
  private @Nullable Object credential(String key, String text) {
    if (text.isBlank() || UNRESOLVED.matcher(text).find()) {
      return null;
    }
    ConfigKey defined = definition.configKeys().get(key);
    if (defined == null) {
      return CLIENT_AUTH_KEYS.matcher(key).matches() ? text : null;
    }
    boolean isCredential =
        defined.type == ConfigDef.Type.PASSWORD || AUTH_KEYS.matcher(key).matches();
    if (!isCredential || movesAddress(key, text)) {
      return null;
    }
    try {
      Object value = ConfigDef.parseType(key, text, defined.type);
      if (defined.validator != null) {
        defined.validator.ensureValid(key, value);
      }
      return value;
    } catch (ConfigException e) {
      return null;
    }
  }

  private boolean movesAddress(String key, String text) {
    return ADDRESS.matcher(key).matches()
        && !withoutCredentials(text).equals(withoutCredentials(started.getOrDefault(key, "")));
  }

  private static String withoutCredentials(String address) {
    return EMBEDDED.matcher(address.strip()).replaceAll("").replaceFirst(";$", "");
  }
}
