package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;

/** Redis keeps the offsets beside the stream too. */
@Variant
class RedisStreamSinkOnceIT extends RedisSinkOnceIT {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }
}
