package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.util.Map;

/** The promises of every sink, with a queue without sessions. */
class ServiceBusSinkContractIT extends SinkContract {
  /** Below what Kafka takes, and with what the SDK adds above what the queue takes. */
  private static final int BYTES = 1024 * 1024 - 12 * 1024;

  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.start();
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  @Override
  protected Untakable untakable() {
    return new Untakable(Envelopes.of(1).replace("ğ ☕", "x".repeat(BYTES)), Map.of(), "too_large");
  }

  /** It takes no message without a session. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((ServiceBusTestBroker) at).createQueue(name, EntityOptions.standard().withSessions());
    return new UnfitQueue("servicebus.session.id");
  }
}
