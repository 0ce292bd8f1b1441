package com.babelqueue.connect.testbroker.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.BrokerKinds;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.NativeMessage;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class PulsarTestBrokerTest extends BrokerKinds {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @ParameterizedTest
  @ValueSource(strings = {"docker", "embedded"})
  void aBrokerServesUntilItIsClosed(String kind) throws Exception {
    choose(kind);
    int port;
    try (PulsarTestBroker broker = PulsarTestBroker.start()) {
      port = broker.address().getPort();
      assertThat(broker.describe()).matches("Pulsar \\d.* \\((container|JVM of its own)\\)");
      broker.createQueue("orders");
      broker.send("orders", List.of("bare"));
      broker.send("orders", NativeMessage.of("dressed", Map.of("note", "ğ")));

      List<NativeMessage> taken = broker.take("orders", 2, LIMIT);

      assertThat(taken).extracting(NativeMessage::text).containsExactly("bare", "dressed");
      assertThat(taken.get(1).headers()).isEqualTo(Map.of("note", "ğ"));
    }
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
        .isInstanceOf(ConnectException.class);
  }

  /** A topic loads only after the system topic with its policies has been recovered. */
  @Test
  void aTopicOutlastsARestartAndACrash() throws Exception {
    choose("embedded");
    try (PulsarTestBroker broker = PulsarTestBroker.start()) {
      broker.createQueue("orders");
      broker.send("orders", List.of("first"));
      assertThat(broker.administrator().restart("orders")).isTrue();
      broker.send("orders", List.of("second"));

      broker.administrator().crash().orElseThrow().strike(false, () -> {});

      assertThat(broker.take("orders", 2, LIMIT))
          .extracting(NativeMessage::text)
          .containsExactly("first", "second");
    }
  }

  @Test
  void aGivenAddressComesFirstAndIsLeftAlone() throws Exception {
    try (PulsarTestBroker running = PulsarTestBroker.shared()) {
      InetSocketAddress address = running.address();
      System.setProperty(BrokerChoice.PROPERTY, "");
      System.setProperty(
          PulsarTestBroker.URL_PROPERTY, "pulsar://127.0.0.1:" + running.address().getPort());
      System.setProperty(PulsarTestBroker.ADMIN_URL_PROPERTY, running.admin().url().toString());
      try (PulsarTestBroker given = PulsarTestBroker.start()) {
        assertThat(given.address()).isEqualTo(address);
        assertThat(given.describe()).contains("given address");
      }
      new Socket(address.getHostString(), address.getPort()).close();
    }
  }

  /** The broker delivers the whole batch again, and counts it as one. */
  @Test
  void messagesOfABatchAreCountedAndTakenOneByOne() throws Exception {
    try (PulsarTestBroker broker = PulsarTestBroker.sharedWithBatches()) {
      broker.createQueue("batches");
      broker.send("batches", List.of("1", "2", "3", "4", "5"));
      assertThat(broker.ready("batches")).isEqualTo(5);

      assertThat(broker.take("batches", 2, LIMIT))
          .extracting(NativeMessage::text)
          .containsExactly("1", "2");
      assertThat(broker.ready("batches")).isEqualTo(3);
      assertThat(broker.take("batches", 3, LIMIT))
          .extracting(NativeMessage::text)
          .containsExactly("3", "4", "5");
      assertThat(broker.unsettled("batches")).isZero();

      broker.send("batches", List.of("6"));
      broker.createQueue("batches");
      assertThat(broker.unsettled("batches")).as("emptied").isZero();
    }
  }
}
