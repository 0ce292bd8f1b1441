package com.babelqueue.connect.testbroker.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.contract.BrokerKinds;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.NativeMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class RabbitMqTestBrokerTest extends BrokerKinds {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @ParameterizedTest
  @ValueSource(strings = {"binary", "docker", "embedded"})
  void aBrokerServesUntilItIsClosedAndLeavesNothingBehind(String kind) throws Exception {
    assumeTrue(
        !kind.equals("binary") || RabbitMqInstallation.preferred().isPresent(),
        RabbitMqInstallation.missing());
    choose(kind);
    Set<Thread> threads = userThreads();
    try (RabbitMqTestBroker broker = RabbitMqTestBroker.start()) {
      assertThat(broker.describe())
          .matches(
              "(RabbitMQ|Apache Qpid).* \\d.* \\((rabbitmq-server process|container|embedded)\\)");
      assertThat(broker.isRabbitMq()).isEqualTo(!kind.equals("embedded"));
      broker.createQueue("orders");
      broker.createQueue("orders");
      broker.send("orders", List.of("bare"));
      Map<String, Object> fields =
          Map.of("properties", Map.of("type", "urn:x"), "headers", Map.of("x-attempts", 1));
      broker.send("orders", new NativeMessage(new byte[1], fields, Map.of("note", "ğ")));
      assertThat(broker.unsettled("orders")).isEqualTo(2);

      List<NativeMessage> taken = broker.take("orders", 2, LIMIT);

      assertThat(taken.get(0).text()).isEqualTo("bare");
      assertThat(taken.get(1).projection()).isEqualTo(fields);
      assertThat(taken.get(1).headers()).isEqualTo(Map.of("note", "ğ"));
      assertThat(broker.unsettled("orders")).isZero();
    }
    assertThat(ProcessHandle.current().descendants()).isEmpty();
    Await.until(
        "no thread is left that keeps the JVM alive",
        LIMIT,
        () -> threads.containsAll(userThreads()));
  }

  private static Set<Thread> userThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.isAlive() && !thread.isDaemon())
        .collect(Collectors.toSet());
  }

  @Test
  void whatAConsumerHoldsIsNotSettled() throws Exception {
    try (RabbitMqTestBroker broker = RabbitMqTestBroker.startRabbitMq()) {
      assumeTrue(broker.describe().contains("process"), "nobody here administers a container");
      broker.createQueue("orders");
      broker.send("orders", List.of("held"));
      broker.channel().basicGet("orders", false);

      assertThat(broker.ready("orders")).isZero();
      assertThat(broker.unsettled("orders")).isEqualTo(1);
    }
  }

  @Test
  void aGivenAddressComesFirstAndIsLeftAlone() throws Exception {
    try (RabbitMqTestBroker running = RabbitMqTestBroker.start()) {
      String address = running.connection(running.address()).get("rabbitmq.uri");
      System.setProperty(BrokerChoice.PROPERTY, "");
      System.setProperty(RabbitMqTestBroker.ADDRESS_PROPERTY, address);
      try (RabbitMqTestBroker given = RabbitMqTestBroker.start()) {
        assertThat(given.connection(given.address())).containsEntry("rabbitmq.uri", address);
        assertThat(given.describe()).contains("given address").doesNotContain("guest");
      }
      running.createQueue("still-there");
    }
  }

  @Test
  void aBrokenAddressIsNotRepeatedWithItsPassword() {
    System.setProperty(BrokerChoice.PROPERTY, "");
    System.setProperty(RabbitMqTestBroker.ADDRESS_PROPERTY, "amqp://user:canary secret@host");

    assertThatThrownBy(RabbitMqTestBroker::start)
        .isInstanceOf(HarnessException.class)
        .hasMessageContaining(RabbitMqTestBroker.ADDRESS_PROPERTY)
        .hasNoCause()
        .message()
        .doesNotContain("canary");
  }
}
