package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import java.util.Map;

/** The promises of every source, with streams of a real Redis server. */
@Variant
class RedisStreamContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }

  @Override
  protected boolean missesAnOutageWhileIdle() {
    return true;
  }

  @Override
  protected boolean takesPatterns() {
    return true;
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    return ((RedisStreamBroker) from).settings();
  }

  /** A key of another type. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((RedisStreamBroker) at).redis().client().set(name, "text");
    return new UnfitQueue("redis.queues");
  }
}
