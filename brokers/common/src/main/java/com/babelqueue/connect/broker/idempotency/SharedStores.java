package com.babelqueue.connect.broker.idempotency;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Creates idempotency stores that all tasks share through a server such as Redis. The
 * implementation is found with {@code ServiceLoader}, since its module depends on this module. Each
 * {@code prefix} parameter ends with a dot. Stateless.
 */
public interface SharedStores {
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
   * @param client the client name that the server shows, unless the settings give another name
   * @param namespace stores with the same namespace share their ids
   * @param ttl how long an id is remembered, at least 1 ms
   */
  IdempotencyStore open(
      AbstractConfig config, String prefix, String client, String namespace, Duration ttl);
}
