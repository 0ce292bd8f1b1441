package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.Map;

/** Every promise of a sink, on ActiveMQ Classic. */
@Variant
class ClassicSinkContractIT extends SinkContract {
  @Override
  protected TestBroker startBroker() {
    return ClassicTestBroker.start();
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  /** It keeps duplicates. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
    return new UnfitQueue(
        "delivery.guarantee",
        Map.of(
            "delivery.guarantee",
            "effectively-once",
            "consumer.override.isolation.level",
            "read_committed"));
  }
}
