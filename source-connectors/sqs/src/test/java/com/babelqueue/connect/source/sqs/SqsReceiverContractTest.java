package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.Map;

@SystemTest
class SqsReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new SqsReceiver(new SqsSourceConfig(settings), System::nanoTime);
  }

  @Override
  protected Map<String, String> shortLocks() {
    return Map.of("sqs.visibility.timeout.seconds", "10");
  }
}
