package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.contract.SinkOnceContract;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;

/** A queue with duplicate detection drops a message whose id it has had. */
@Variant
class ServiceBusSinkOnceIT extends SinkOnceContract {
  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.start(EntityOptions.standard().withDuplicateDetection());
  }

  @Override
  protected String guarantee() {
    return "effectively-once";
  }
}
