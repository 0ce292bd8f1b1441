package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Clock;
import java.util.Map;

@SystemTest
class ListReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new ListReceiver(new RedisSourceConfig(settings), Clock.systemUTC());
  }

  /** A reconnect costs no delivery, since a list counts none. */
  @Override
  protected boolean switchesQueues() {
    return false;
  }
}
