package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.contract.SinkPluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import org.junit.jupiter.api.Tag;

/** Jar, example and secrets of the Redis sink. */
@Tag("reference")
class RedisSinkPluginIT extends SinkPluginContract {
  RedisSinkPluginIT() {
    super(8, "redis/clients/jedis/Connection.class");
  }

  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }
}
