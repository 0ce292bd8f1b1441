package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The same on partitioned Premium queues with duplicate detection and sessions, each of which keeps
 * its order over a lost connection.
 */
@Variant
class ServiceBusSessionContractIT extends ServiceBusSourceContractIT {
  @Override
  EntityOptions queues() {
    return super.queues().withSessions().withPartitions().withDuplicateDetection();
  }

  @Override
  Tier tier() {
    return Tier.PREMIUM;
  }

  /** After each lost connection the whole session waits for its lock to expire. */
  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    createLockingQueue(at, name, Duration.ofSeconds(15));
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    Map<String, String> settings = new HashMap<>(super.listing(from));
    settings.put("servicebus.sessions.enabled", "true");
    settings.put("kafka.key", "none");
    return settings;
  }

  @Override
  protected boolean keepsOrder() {
    return true;
  }

  @Override
  protected void sendUnrelated(TestBroker to, String queue, List<String> bodies) {
    send(to, queue, bodies, () -> UUID.randomUUID().toString());
  }
}
