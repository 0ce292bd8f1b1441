package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SourcePluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import org.junit.jupiter.api.Tag;

/** Jar, example and secrets of the Redis source. */
@Tag("reference")
class RedisSourcePluginIT extends SourcePluginContract {
  RedisSourcePluginIT() {
    super(8, "redis/clients/jedis/Connection.class");
  }

  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }
}
