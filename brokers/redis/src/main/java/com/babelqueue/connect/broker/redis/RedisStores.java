package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.idempotency.IdempotencyStore;
import com.babelqueue.connect.broker.idempotency.SharedStores;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Provides the Redis idempotency store to connectors of any broker; named in {@code
 * META-INF/services}.
 */
public final class RedisStores implements SharedStores {
  @Override
  public void define(ConfigDef def, String prefix) {
    RedisSettings.define(def, prefix);
  }

  @Override
  public void check(AbstractConfig config, String prefix, BiConsumer<String, String> problems) {
    new RedisSettings(config, prefix).check(problems);
  }

  @Override
  public IdempotencyStore open(
      AbstractConfig config, String prefix, String client, String namespace, Duration life) {
    RedisSettings settings = new RedisSettings(config, prefix);
    return new RedisStore(
        new RedisExpiringKeys(settings, client, IdempotencySettings.NAMESPACE.key()),
        namespace,
        life);
  }
}
