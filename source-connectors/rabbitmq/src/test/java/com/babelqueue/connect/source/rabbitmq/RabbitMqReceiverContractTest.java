package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class RabbitMqReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return SharedRabbitMq.get();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new RabbitMqReceiver(new RabbitMqSourceConfig(settings));
  }

  /** It is shared, and ends with the JVM. */
  @Override
  protected void stopBroker(TestBroker broker) {}

  @Override
  protected boolean pausesQueues() {
    return true;
  }

  @Test
  void seesAnotherConsumer() throws Exception {
    assertSeesAnotherConsumer(
        config ->
            DepthCheck.of(consumers -> new RabbitMqSourceConnector().depths(config, consumers)),
        Map.of());
  }
}
