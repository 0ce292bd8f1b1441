package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;

@SystemTest
class PulsarPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return PulsarTestBroker.start();
  }
}
