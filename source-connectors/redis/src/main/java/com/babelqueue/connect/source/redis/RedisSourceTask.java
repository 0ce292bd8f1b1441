package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.redis.RedisBinding;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.BridgeSourceTask;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;

public final class RedisSourceTask extends BridgeSourceTask {
  @Override
  protected BridgeSourceConnector connector() {
    return new RedisSourceConnector();
  }

  @Override
  protected BrokerBinding binding(SourceConfig config) {
    return RedisBinding.BINDING;
  }

  @Override
  protected Receiver receiver(SourceConfig config, Clock clock) {
    RedisSourceConfig redis = (RedisSourceConfig) config;
    return redis.readsStreams() ? new StreamReceiver(redis, clock) : new ListReceiver(redis, clock);
  }
}
