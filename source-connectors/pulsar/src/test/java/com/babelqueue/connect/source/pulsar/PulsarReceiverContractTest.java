package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class PulsarReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return PulsarTestBroker.shared();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new PulsarReceiver(new PulsarSourceConfig(settings), System::nanoTime);
  }

  @Override
  protected boolean pausesQueues() {
    return true;
  }

  @Override
  protected Map<String, String> forGroups() {
    return Map.of("pulsar.subscription.type", "Key_Shared");
  }

  /** The client follows a pattern by itself. */
  @Override
  protected boolean switchesQueues() {
    return false;
  }

  @Test
  void seesAnotherConsumer() throws Exception {
    assertSeesAnotherConsumer(
        new PulsarSourceConnector()::depthCheck,
        Map.of(
            "pulsar.subscription.type",
            "Shared",
            "pulsar.admin.url",
            PulsarTestBroker.shared().admin().url().toString()));
  }
}
