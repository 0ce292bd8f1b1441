package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.Map;

/** The promises of every sink on FIFO queues, order included. */
@Variant
class SqsFifoContractIT extends SinkContract {
  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.startFifo();
  }

  @Override
  protected Untakable untakable() {
    return Untakable.largerThan(256 * 1024);
  }

  /** It takes no message without a deduplication id. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
    return new UnfitQueue(
        "sqs.content.based.deduplication", Map.of("sqs.content.based.deduplication", "true"));
  }
}
