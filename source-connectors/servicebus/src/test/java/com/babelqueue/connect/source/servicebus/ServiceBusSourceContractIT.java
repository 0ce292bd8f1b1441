package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.contract.GroupedQueue;
import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The promises of every source, with queues without sessions on the Standard tier. */
class ServiceBusSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.start(tier(), queues());
  }

  Tier tier() {
    return Tier.STANDARD;
  }

  EntityOptions queues() {
    return EntityOptions.standard();
  }

  @Override
  protected String versionHeader() {
    return "bq-schema-version";
  }

  @Override
  protected boolean takesPatterns() {
    return true;
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    return Map.of("servicebus.management.url", ((ServiceBusTestBroker) from).managementUrl());
  }

  /** What is on its way when a connection is lost stays locked, and comes after later messages. */
  @Override
  protected boolean keepsOrder() {
    return false;
  }

  /** With half the usual lock; tests wait it out after a kill. */
  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    createLockingQueue(at, name, Duration.ofSeconds(30));
  }

  /** It has sessions, or none, against the setting. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
    return new UnfitQueue(
        "servicebus.sessions.enabled",
        Map.of(
            "servicebus.sessions.enabled",
            Boolean.toString(!queues().sessions()),
            "kafka.key",
            "none"));
  }

  @Override
  protected Optional<Map<String, String>> createLockingQueue(
      TestBroker at, String name, Duration lock) throws Exception {
    ((ServiceBusTestBroker) at).createQueue(name, queues().withLockDuration(lock));
    return Optional.of(Map.of());
  }

  /** One session at a time, so that the held one would keep the task from all others. */
  @Override
  protected Optional<GroupedQueue> createGroupedQueue(TestBroker at, String name) {
    ((ServiceBusTestBroker) at).createQueue(name, queues().withSessions());
    return Optional.of(
        new GroupedQueue(
            Map.of(
                "servicebus.sessions.enabled", "true", "servicebus.sessions.max.concurrent", "1"),
            true,
            (session, bodies) -> send(at, name, bodies, () -> session)));
  }

  static void send(TestBroker to, String queue, List<String> bodies, Supplier<String> session) {
    ((ServiceBusTestBroker) to)
        .send(
            queue,
            bodies.stream()
                .map(body -> new ServiceBusMessage(body).setSessionId(session.get()))
                .toArray(ServiceBusMessage[]::new));
  }
}
