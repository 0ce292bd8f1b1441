package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogWarnings;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the source finds out about the delivery limit of a real broker's queue, and says. */
@SystemTest
class DeliveryLimitTest extends ReceiverFixture {
  @BeforeEach
  void needsTheDefaultLimit() {
    Assumptions.assumeFalse(broker.isVersion3(), "RabbitMQ 3 has no default limit");
  }

  @ParameterizedTest
  @CsvSource({
    ", '', 20",
    "5, '', 5",
    "0, '', 1",
    "-1, '', 0",
    ", 50, 50",
    ", -1, 0",
    "9, 3, 3",
    "9, -1, 9"
  })
  void theLimitIsTheQueuesThePolicysOrTheDefault(Integer argument, String policy, int limit)
      throws Exception {
    Map<String, Object> arguments = new HashMap<>(Map.of("x-queue-type", "quorum"));
    if (argument != null) {
      arguments.put("x-delivery-limit", argument);
    }
    broker.createQueue(queue, arguments);

    assertThat(inspect(Map.of("rabbitmq.delivery.limit.by.policy", policy)))
        .isEqualTo(new DeliveryLimit(limit, false));
  }

  @Test
  void theLimitIsReadAmongOtherArguments() throws Exception {
    broker.createQueue(
        queue,
        Map.of(
            "x-queue-type", "quorum",
            "x-dead-letter-exchange", "",
            "x-dead-letter-routing-key", "404",
            "x-overflow", "reject-publish",
            "x-single-active-consumer", true,
            "x-message-ttl", 60_000,
            "x-queue-leader-locator", "balanced",
            "x-delivery-limit", 7));

    assertThat(inspect(Map.of())).isEqualTo(new DeliveryLimit(7, true));
  }

  @Test
  void aUserWhoMayOnlyReadAssumesTheDefault() throws Exception {
    declare("quorum");
    broker.addUser("only-reads", "secret", "^$", "^$", ".*");

    assertThat(inspect(Map.of("rabbitmq.username", "only-reads", "rabbitmq.password", "secret")))
        .isEqualTo(new DeliveryLimit(20, false));
  }

  @Test
  void aClassicQueueHasNone() throws Exception {
    declare("classic");

    assertThat(inspect(Map.of())).isEqualTo(DeliveryLimit.NONE);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void validationWarnsOfAQueueThatDropsAndAcceptsIt(boolean exists) throws Exception {
    Map<String, String> settings = broker.source(queue, broker.address());
    settings.put("kafka.topic", "orders");
    if (exists) {
      declare("quorum");
    } else {
      settings.put("rabbitmq.queue.declare", "active");
      settings.put("rabbitmq.queue.type", "quorum");
    }
    try (LogWarnings warnings = LogWarnings.collect()) {
      assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();
      settings.put("poison.policy", "fail");
      assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();
      settings.put("rabbitmq.dead.letters.by.policy", "true");
      assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();

      assertThat(warnings.lines())
          .filteredOn(line -> line.contains(queue))
          .singleElement()
          .asString()
          .contains("(limit 20)", "x-dead-letter-exchange");
    }
  }

  @Test
  void aTaskWarnsOnceHoweverOftenItConnects() throws Exception {
    declare("quorum");
    try (LogWarnings warnings = LogWarnings.collect()) {
      open(Map.of("poison.policy", "fail"));
      receiver.close();
      receiver.open();

      assertThat(warnings.lines())
          .filteredOn(line -> line.contains(queue + " (limit 20)"))
          .hasSize(1);
    }
  }

  private DeliveryLimit inspect(Map<String, String> more) throws Exception {
    RabbitMqSourceConfig config = config(more);
    InspectedQueues inspected = new InspectedQueues();
    new RabbitMqConnections(config.broker(), "test")
        .look((connection, failures) -> inspected.update(config, failures, connection));
    return inspected.of(queue).limit();
  }
}
