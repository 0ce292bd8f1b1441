package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;

/** The example for streams, and their secrets. */
@Variant
class RedisStreamPluginIT extends RedisSourcePluginIT {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }

  @Override
  protected String example() {
    return "redis-stream-source.json";
  }
}
