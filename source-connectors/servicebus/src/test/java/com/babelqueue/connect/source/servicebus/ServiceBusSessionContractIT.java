package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.TestBroker;
import java.util.HashMap;
import java.util.Map;

/** The same with sessions, each of which keeps its order over a lost connection. */
@Variant
class ServiceBusSessionContractIT extends ServiceBusSourceContractIT {
  @Override
  EntityOptions queues() {
    return super.queues().withSessions();
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    Map<String, String> settings = new HashMap<>(super.listing(from));
    settings.put("servicebus.sessions.enabled", "true");
    return settings;
  }

  @Override
  protected boolean keepsOrder() {
    return true;
  }
}
