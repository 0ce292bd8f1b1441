package com.babelqueue.connect.testbroker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.BrokerKinds;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.NativeMessage;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class SqsTestBrokerTest extends BrokerKinds {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @ParameterizedTest
  @ValueSource(strings = {"docker", "embedded"})
  void aServiceServesUntilItIsClosedByWhomItWasStarted(String kind) throws Exception {
    choose(kind);
    Map<String, Object> version =
        MessageAttributes.projection(
            Map.of("bq-schema-version", MessageAttributes.typed("Number", "1")));
    InetSocketAddress address;
    try (SqsTestBroker broker = SqsTestBroker.startFifo()) {
      address = new InetSocketAddress(broker.address().getHostString(), broker.address().getPort());
      broker.createQueue("orders");
      broker.send("orders", List.of("first"));
      System.setProperty(BrokerChoice.PROPERTY, "address");
      System.setProperty(
          SqsTestBroker.ADDRESS_PROPERTY, address.getHostString() + ":" + address.getPort());
      try (SqsTestBroker given = SqsTestBroker.start()) {
        assertThat(given.describe()).contains("given address");
        given.send(
            "orders.fifo",
            new NativeMessage("second".getBytes(UTF_8), version, Map.of("note", "ğ", "count", 7)));
      }

      List<NativeMessage> taken = broker.take("orders", 2, LIMIT);

      assertThat(taken).extracting(NativeMessage::text).containsExactly("first", "second");
      assertThat(taken.get(1).headers()).isEqualTo(Map.of("note", "ğ", "count", "7"));
      assertThat(taken.get(1).projection()).isEqualTo(version);
    }
    assertThatThrownBy(() -> new Socket(address.getAddress(), address.getPort()).close())
        .isInstanceOf(ConnectException.class);
  }
}
