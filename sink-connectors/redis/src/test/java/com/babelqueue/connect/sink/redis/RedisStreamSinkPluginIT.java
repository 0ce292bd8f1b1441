package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;

/** The example for streams, and their secrets. */
@Variant
class RedisStreamSinkPluginIT extends RedisSinkPluginIT {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }

  @Override
  protected String example() {
    return "redis-stream-sink.json";
  }
}
