package com.babelqueue.connect.emulator.servicebus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The code for somebody's account, with the emulator in the account's place. */
@SystemTest
class ServiceBusAccountTest {
  @AutoClose private final ServiceBusEmulator emulator = ServiceBusEmulator.start(Tier.STANDARD);

  @Test
  void queuesGetThePrefixAndAreDeletedAfterwards() throws Exception {
    emulator.createQueue("orders", EntityOptions.standard());
    Map<String, String> environment =
        Map.of(
            "SERVICEBUS_CONNECTION_STRING", emulator.connectionString(emulator.address()),
            "SERVICEBUS_MANAGEMENT_URL", emulator.managementUrl());
    try (ServiceBusTestBroker broker =
        ServiceBusTestBroker.on(new ServiceBusAccount("bqtest-1", environment))) {
      broker.createQueue("orders", EntityOptions.standard().withSessions());
      broker.send("orders", List.of("a", "b"));

      assertThat(emulator.depth("bqtest-1-orders")).isEqualTo(2);
      assertThat(broker.source("orders", broker.address()))
          .containsEntry("servicebus.queues", "bqtest-1-orders");
      assertThat(broker.take("orders", 2, Duration.ofMinutes(1)))
          .extracting(NativeMessage::text)
          .containsExactly("a", "b");
    }
    assertThatThrownBy(() -> emulator.depth("bqtest-1-orders"))
        .hasRootCauseMessage("no entity bqtest-1-orders");
    assertThat(emulator.depth("orders")).as("somebody else's queue").isZero();
  }
}
