package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SourceConformance;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;

/** The suite's Redis block: a bare element crosses as it is. */
class RedisConformanceIT extends SourceConformance {
  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }

  @TestFactory
  Stream<DynamicNode> poison() throws Exception {
    return poisonBlocks();
  }
}
