package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.sink.BridgeSinkTask;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Clock;
import java.util.Map;

public final class RedisSinkTask extends BridgeSinkTask {
  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new RedisSinkConfig(props);
  }

  @Override
  protected Sender sender(SinkConfig config, Clock clock) {
    RedisSinkConfig redis = (RedisSinkConfig) config;
    RedisSinkConnector.warnOfLaravelKey(redis);
    return new ListSender(redis);
  }
}
