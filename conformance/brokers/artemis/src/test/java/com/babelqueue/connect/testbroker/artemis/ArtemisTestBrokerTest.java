package com.babelqueue.connect.testbroker.artemis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.BrokerKinds;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.NativeMessage;
import jakarta.jms.InvalidDestinationException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class ArtemisTestBrokerTest extends BrokerKinds {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @ParameterizedTest
  @ValueSource(strings = {"docker", "embedded"})
  void aBrokerServesUntilItIsClosed(String kind) throws Exception {
    choose(kind);
    int port;
    try (ArtemisTestBroker broker = ArtemisTestBroker.start()) {
      port = broker.address().getPort();
      assertThat(broker.describe()).matches("ActiveMQ Artemis \\d.* \\((container|embedded)\\)");
      broker.createQueue("orders");
      broker.send("orders", List.of("left over"));
      broker.createQueue("orders");
      broker.send("orders", List.of("bare"));
      Map<String, Object> properties = Map.of("bq_attempts", "1");
      broker.send(
          "orders",
          new NativeMessage(
              new byte[] {-1},
              Map.of("jms_type", "urn:x", "properties", properties),
              Map.of("note", "ğ", "rank", 5)));
      broker.deliverInVain("orders");
      assertThat(broker.unsettled("orders")).isEqualTo(2);

      List<NativeMessage> taken = broker.take("orders", 2, LIMIT);

      assertThat(taken.get(0).text()).isEqualTo("bare");
      assertThat(taken.get(1).body()).containsExactly(-1);
      assertThat(taken.get(1).projection())
          .containsEntry("subject", "urn:x")
          .containsEntry("properties", properties);
      assertThat(taken.get(1).headers()).isEqualTo(Map.of("note", "ğ", "rank", 5));
      assertThat(broker.ready("orders")).isZero();
    }
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void aQueueIsCreatedByUse() throws Exception {
    choose("embedded");
    try (ArtemisTestBroker broker = ArtemisTestBroker.start()) {
      broker.send("unheard-of", List.of("first"));

      assertThat(broker.ready("unheard-of")).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBrokenQueueOrTopicIsNotCreatedAgainByUse(boolean topics) throws Exception {
    choose("embedded");
    try (ArtemisTestBroker broker =
        topics ? ArtemisTestBroker.startWithTopics() : ArtemisTestBroker.start()) {
      broker.createQueue("prices");

      broker.breakQueue("prices");

      assertThatThrownBy(() -> broker.consume(broker.session(), "prices"))
          .isInstanceOf(InvalidDestinationException.class);
    }
  }

  @Test
  void aGivenAddressComesFirstAndIsLeftAlone() throws Exception {
    try (ArtemisTestBroker running = ArtemisTestBroker.start()) {
      Map<String, String> connection = running.connection(running.address());
      String credentials =
          connection.get("artemis.username") + ":" + connection.get("artemis.password") + "@";
      System.setProperty(BrokerChoice.PROPERTY, "");
      System.setProperty(
          ArtemisTestBroker.ADDRESS_PROPERTY,
          connection.get("artemis.uri").replace("//", "//" + credentials));
      try (ArtemisTestBroker given = ArtemisTestBroker.start()) {
        assertThat(given.connection(given.address())).isEqualTo(connection);
        assertThat(given.describe()).contains("given address");
      }
      running.createQueue("still-there");
    }
  }

  @Test
  void aBrokenAddressIsNotRepeatedWithItsPassword() {
    System.setProperty(ArtemisTestBroker.ADDRESS_PROPERTY, "amqp://user:canary secret@host");

    assertThatThrownBy(ArtemisTestBroker::start)
        .isInstanceOf(HarnessException.class)
        .hasMessageContaining(ArtemisTestBroker.ADDRESS_PROPERTY)
        .message()
        .doesNotContain("canary");
  }
}
