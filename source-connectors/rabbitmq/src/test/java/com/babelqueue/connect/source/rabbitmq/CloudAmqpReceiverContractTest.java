package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.CloudAmqpProfile;
import java.util.Map;

/** The promises of every receiver, under the rules of CloudAMQP's shared plans. */
@SystemTest
class CloudAmqpReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return CloudAmqpProfile.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new RabbitMqReceiver(new RabbitMqSourceConfig(settings));
  }

  /** Null where there is no RabbitMQ. */
  @Override
  protected void stopBroker(TestBroker started) {
    if (started != null) {
      started.close();
    }
  }
}
