package com.babelqueue.connect.broker.idempotency;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.FormValues;
import com.babelqueue.connect.config.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication settings of all sources and sinks: whether and where the ids of delivered
 * messages are stored (IDM-1 to IDM-5). Immutable.
 */
public final class IdempotencySettings {
  public static final Setting<StoreKind> STORE =
      Setting.oneOf("idempotency.store", StoreKind.NONE)
          .medium(
              "Deduplication store",
              "Where the ids of delivered messages are stored, so that later duplicates"
                  + " are dropped. A memory store belongs to one task, and is lost when the task"
                  + " stops. All tasks share a redis store. Messages without an id are never"
                  + " deduplicated. Two tasks that get the same message at once may both deliver"
                  + " it. While the store is unavailable, the task waits.");

  private static final Setting<Duration> TTL =
      Setting.number(
              "idempotency.ttl.ms",
              Duration.ofHours(24).toMillis(),
              Range.between(1, Duration.ofDays(366).toMillis()))
          .as(Duration::ofMillis)
          .medium(
              "Deduplication period",
              "How long in ms a message id is kept for deduplication. Make it longer than the broker may take to redeliver "
                  + "a message.");

  private static final Setting<Integer> MAX_ENTRIES =
      Setting.integer("idempotency.max.entries", 100_000, Range.atLeast(1))
          .low(
              "Ids in memory",
              "How many message ids a task's memory store keeps, about 150 bytes each. "
                  + "The oldest are evicted first (metric IdempotencyEvictions).");

  public static final Setting<String> NAMESPACE =
      Setting.text("idempotency.namespace", null, new NonEmptyString())
          .low(
              "Namespace",
              "The namespace in the Redis keys "
                  + "babelqueue:idempotency:<namespace>:<id>; by default the connector's name. "
                  + "Connectors that share a namespace share the stored ids. Envelope ids are compared across queues, and ordinary message ids only within one queue.");

  private static final String PREFIX = "idempotency.";
  private static final String REDIS_PREFIX = PREFIX + "redis.";

  /**
   * The factory of Redis stores; empty if the plugin was packaged without {@code brokers/redis}.
   */
  private static final Optional<SharedStores> REDIS =
      ServiceLoader.load(SharedStores.class, SharedStores.class.getClassLoader()).findFirst();

  private final AbstractConfig config;
  private final String connectorName;

  /**
   * Reads the settings.
   *
   * @param config a config that has the keys of {@link #define}
   * @param connectorName the default namespace, and part of the Redis client name
   * @throws ConfigException naming the setting at fault
   */
  public IdempotencySettings(AbstractConfig config, String connectorName) {
    this.config = config;
    this.connectorName = connectorName;
    if (store() == StoreKind.REDIS && REDIS.isEmpty()) {
      throw new ConfigException(
          STORE.key(),
          STORE.of(config),
          "this plugin does not include the Redis store (babelqueue-connect-broker-redis); use memory, or a plugin that includes it");
    }
  }

  /**
   * Adds the deduplication settings, including the Redis connection settings, to a definition and
   * returns the definition.
   */
  public static ConfigDef define(ConfigDef def) {
    ConfigSection section = new ConfigSection(def, "Idempotency");
    section
        .add(STORE)
        .addWith(Map.of(STORE, "memory|redis"), TTL)
        .addWith(Map.of(STORE, "memory"), MAX_ENTRIES)
        .addWith(Map.of(STORE, "redis"), NAMESPACE);
    REDIS.ifPresent(stores -> {
      ConfigDef redis = new ConfigDef();
      stores.define(redis, PREFIX);
      section.embed(Map.of(STORE, "redis"), redis);
    });
    return def;
  }

  private StoreKind store() {
    return STORE.of(config);
  }

  public boolean enabled() {
    return store() != StoreKind.NONE;
  }

  /**
   * Reports errors that involve several settings.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    if (store() == StoreKind.REDIS) {
      REDIS.orElseThrow().check(config, PREFIX, problems);
      return;
    }
    for (String key : FormValues.changed(define(new ConfigDef()), config)) {
      if (key.startsWith(REDIS_PREFIX)) {
        problems.accept(key, key + " has no effect without " + STORE + "=redis");
      }
    }
  }

  /**
   * Tests a Redis store by running each of its commands with an id that no message has. Does
   * nothing for other stores.
   *
   * @throws BrokerException naming the setting at fault; an outage is reported under {@link #STORE}
   */
  public void tryConnection() throws BrokerException {
    if (store() != StoreKind.REDIS) {
      return;
    }
    String none = "";
    try (IdempotencyStore store = redisStore("-validation")) {
      store.seen(List.of(none));
      store.remember(List.of(none));
      store.forget(none);
      store.warnOfEviction();
    } catch (BrokerException e) {
      throw e.blaming(STORE.key());
    }
  }

  /**
   * Creates a deduplicator with a new store, which connects on first use.
   *
   * @param ticker nanoseconds from an arbitrary origin, such as {@link System#nanoTime}
   * @return null if deduplication is off
   */
  public <T> @Nullable Deduplicator<T> deduplicator(LongSupplier ticker) {
    return switch (store()) {
      case NONE -> null;
      case MEMORY ->
          new Deduplicator<>(new MemoryStore(TTL.of(config), MAX_ENTRIES.of(config), ticker));
      case REDIS -> new Deduplicator<>(redisStore(""));
    };
  }

  private IdempotencyStore redisStore(String role) {
    String namespace = NAMESPACE.of(config);
    return REDIS
        .orElseThrow()
        .open(
            config,
            PREFIX,
            "babelqueue-" + connectorName + "-idempotency" + role,
            namespace == null ? connectorName : namespace,
            TTL.of(config));
  }
}
