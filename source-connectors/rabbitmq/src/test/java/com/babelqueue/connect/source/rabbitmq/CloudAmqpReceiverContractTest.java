package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.CloudAmqpProfile;
import java.util.HashMap;
import java.util.Map;

/** The promises of every receiver, under the rules of CloudAMQP's shared plans. */
@SystemTest
class CloudAmqpReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return CloudAmqpProfile.start();
  }

  /**
   * Uses the guide's limit for these plans, unless a test sets its own. With the default, a backlog
   * causes one reconnect, which {@link CloudAmqpSourceTest} covers.
   */
  @Override
  protected Receiver receiver(Map<String, String> settings) {
    Map<String, String> limited = new HashMap<>(settings);
    limited.putIfAbsent("max.in.flight.messages", "900");
    return new RabbitMqReceiver(new RabbitMqSourceConfig(limited));
  }

  /** Null where there is no RabbitMQ. */
  @Override
  protected void stopBroker(TestBroker started) {
    if (started != null) {
      started.close();
    }
  }
}
