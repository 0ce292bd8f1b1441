package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import org.junit.jupiter.api.Tag;

/** The promises of every source, with a real Redis server. */
@Tag("reference")
class RedisSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }

  @Override
  protected boolean numbersMessages() {
    return false;
  }

  @Override
  protected boolean missesAnOutageWhileIdle() {
    return true;
  }

  @Override
  protected boolean takesPatterns() {
    return true;
  }

  /** A key of another type. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((RedisTestBroker) at).client().set(name, "text");
    return new UnfitQueue("redis.queues");
  }
}
