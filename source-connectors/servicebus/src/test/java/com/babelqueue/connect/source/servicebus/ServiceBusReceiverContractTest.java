package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.util.Map;

@SystemTest
class ServiceBusReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new ServiceBusReceiver(
        new ServiceBusSourceConfig(settings), Clock.systemUTC(), System::nanoTime);
  }

  @Override
  protected boolean pausesQueues() {
    return true;
  }

  @Override
  protected String createGroupedQueue(TestBroker at, String name) {
    ((ServiceBusTestBroker) at).createQueue(name, EntityOptions.standard().withSessions());
    return name;
  }

  /** The emulator leaves the links of a deleted queue open. */
  @Override
  protected boolean reportsDeletedQueues() {
    return false;
  }
}
