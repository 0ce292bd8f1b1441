package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.Map;

/** The promises of every sink, on standard queues. */
class SqsSinkContractIT extends SinkContract {
  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.start();
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  /** A trace id with a character that SQS refuses in an attribute. */
  @Override
  protected Untakable untakable() {
    return new Untakable(
        Envelopes.of(1).replace("6f1c2a52", "\\u0001"), Map.of(), "illegal_characters");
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
