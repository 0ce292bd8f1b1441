package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.contract.SinkOnceContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;

/** A FIFO queue drops a message whose id it has had. */
class SqsSinkOnceIT extends SinkOnceContract {
  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.startFifo();
  }

  @Override
  protected String guarantee() {
    return "effectively-once";
  }
}
