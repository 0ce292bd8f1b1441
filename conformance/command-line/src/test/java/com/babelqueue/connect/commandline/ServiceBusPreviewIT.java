package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;

@SystemTest
class ServiceBusPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return ServiceBusTestBroker.start();
  }
}
