package com.babelqueue.connect.broker.idempotency;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Creates idempotency stores that all tasks share on a server. It is loaded as a service, since the
 * module with the server's client depends on this one. The server's settings have a prefix that
 * ends with a dot. Stateless.
 */
public interface SharedStores {
  /** Adds the server's settings to a definition. */
  void define(ConfigDef def, String prefix);

  /**
   * Reports errors that involve several settings.
   *
   * @param problems takes the key at fault and a message
   */
  void check(AbstractConfig config, String prefix, BiConsumer<String, String> problems);

  /**
   * Creates a store, which connects on first use.
   *
   * @param client the connections' name at the server unless the settings give one
   * @param namespace stores with the same namespace share their ids
   * @param ttl how long an id is remembered, at least 1 ms
   */
  IdempotencyStore open(
      AbstractConfig config, String prefix, String client, String namespace, Duration ttl);
}
