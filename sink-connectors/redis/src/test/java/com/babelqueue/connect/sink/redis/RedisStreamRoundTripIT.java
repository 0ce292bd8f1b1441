package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.contract.RoundTripContract;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;

/** From Kafka through a Redis stream and back. */
@Variant
class RedisStreamRoundTripIT extends RoundTripContract {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }
}
