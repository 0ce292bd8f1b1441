package com.babelqueue.connect.testbroker.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.contract.BrokerKinds;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.MicrosoftContainers;
import com.babelqueue.connect.harness.NativeMessage;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class ServiceBusTestBrokerTest extends BrokerKinds {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @ParameterizedTest
  @ValueSource(strings = {"docker", "embedded"})
  void aBrokerServesUntilItIsClosed(String kind) throws Exception {
    assumeTrue(
        !kind.equals("docker") || System.getProperty(MicrosoftContainers.LICENCE_PROPERTY) != null,
        "no Docker, or nobody who accepts Microsoft's licences");
    choose(kind);
    InetSocketAddress address;
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.start()) {
      address = broker.address();
      broker.createQueue("orders");
      broker.send("orders", List.of("bare"));
      NativeMessage sent =
          new NativeMessage(
              "full".getBytes(UTF_8),
              Map.of(
                  "message", Map.of("subject", "urn:x", "partition_key", "7"),
                  "application_properties", Map.of("bq-schema-version", 1)),
              Map.of("note", "ğ"));
      broker.send("orders", sent);
      broker.deliverInVain("orders");

      List<NativeMessage> taken = broker.take("orders", 2, LIMIT);

      assertThat(taken).extracting(NativeMessage::text).containsExactly("bare", "full");
      assertThat(taken.get(1).projection()).isEqualTo(sent.projection());
      assertThat(taken.get(1).headers()).isEqualTo(sent.headers());
      assertThat(broker.unsettled("orders")).isZero();
    }
    assertThatThrownBy(() -> new Socket(address.getHostString(), address.getPort()).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void whatBelongsToSeveralSessionsIsTakenWhole() throws Exception {
    try (ServiceBusTestBroker broker =
        ServiceBusTestBroker.start(EntityOptions.standard().withSessions())) {
      broker.createQueue("orders");
      broker.send("orders", List.of("a", "b"));
      broker.send("orders", List.of("c"));
      broker.send("orders", new ServiceBusMessage("d").setSessionId("mine"));

      assertThat(broker.take("orders", 4, LIMIT))
          .extracting(NativeMessage::text)
          .containsExactly("a", "b", "c", "d");
    }
  }
}
