package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class ArtemisReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return ArtemisTestBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new ArtemisReceiver(new ArtemisSourceConfig(settings), System::nanoTime);
  }

  @Override
  protected boolean pausesQueues() {
    return true;
  }

  @Test
  void seesAnotherConsumer() throws Exception {
    assertSeesAnotherConsumer(
        config ->
            DepthCheck.of(consumers -> new ArtemisSourceConnector().depths(config, consumers)),
        Map.of());
  }
}
