package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;

@SystemTest
class SqsPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return SqsTestBroker.start();
  }
}
