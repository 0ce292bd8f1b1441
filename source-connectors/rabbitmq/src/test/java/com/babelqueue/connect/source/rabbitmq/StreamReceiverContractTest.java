package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqStreamBroker;
import java.util.Map;

@SystemTest
class StreamReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return RabbitMqStreamBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new StreamReceiver(
        new RabbitMqSourceConfig(settings), queues -> Map.of(), System::nanoTime);
  }

  /** A reconnect costs no delivery, since it continues at the next offset. */
  @Override
  protected boolean switchesQueues() {
    return false;
  }
}
