package com.babelqueue.connect.source.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the exactly-once offsets of release 1.0.0 name a message of Service Bus by. */
class ServiceBusSourceGoldenTest {
  @Test
  void identityIsUnchanged() throws Exception {
    Clock clock = Clock.fixed(Instant.now(), ZoneOffset.UTC);
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start(clock))) {
      broker.createQueue("golden");
      broker.send("golden", List.of("x"));
      try (OpenReceiver receiver = OpenReceiver.of(clock, broker, "golden")) {
        Delivery delivery = receiver.receiveOne();

        String identity = (String) assertThat(delivery).extracting("identity").actual();
        GoldenFile.of("broker-identities")
            .assertUnchanged(
                "servicebus, first message",
                identity.replace(Long.toString(clock.millis()), "<enqueued ms>"));
      }
    }
  }
}
