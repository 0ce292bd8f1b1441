package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import java.time.Clock;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class StreamReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new StreamReceiver(new RedisSourceConfig(settings), Clock.systemUTC());
  }

  /** A reconnect keeps the pending entries. */
  @Override
  protected boolean switchesQueues() {
    return false;
  }

  @Test
  void seesAnotherConsumer() throws Exception {
    assertSeesAnotherConsumer(
        config -> DepthCheck.of(consumers -> new RedisSourceConnector().depths(config, consumers)),
        Map.of("redis.stream.group", "workers"));
  }
}
