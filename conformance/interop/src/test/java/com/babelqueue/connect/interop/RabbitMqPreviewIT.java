package com.babelqueue.connect.interop;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;

@SystemTest
class RabbitMqPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return RabbitMqTestBroker.start();
  }
}
