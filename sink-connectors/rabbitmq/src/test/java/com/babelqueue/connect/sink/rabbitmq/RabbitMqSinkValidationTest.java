package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.harness.ConfigErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the broker must have and allow, as a look at it shows before a task starts. */
class RabbitMqSinkValidationTest extends SenderFixture {
  @ParameterizedTest
  @CsvSource({
    "rabbitmq.queue, nowhere",
    "rabbitmq.password, wrong",
    "rabbitmq.virtual.host, nowhere",
    "rabbitmq.uri, amqp://nowhere.invalid",
    "rabbitmq.uri, amqp://127.0.0.1:1",
    "rabbitmq.ssl.enabled, true",
    "rabbitmq.exchange, nowhere"
  })
  void theSettingAtFaultIsNamed(String key, String value) throws Exception {
    broker.createQueue(queue);
    assertThat(blamed(Map.of())).isEmpty();

    assertThat(blamed(Map.of(key, value))).containsExactly(key);
  }

  @ParameterizedTest
  @CsvSource({
    "rabbitmq.uri, amqp://127.0.0.1:1, true",
    "rabbitmq.password, wrong, false",
    "rabbitmq.queue, nowhere, false"
  })
  void onlyAnOutageNamesTheWayToSkipTheCheck(String key, String value, boolean named) {
    String errors =
        ConfigErrors.of(new RabbitMqSinkConnector(), settings(Map.of(key, value))).toString();

    assertThat(errors).contains(key);
    assertThat(errors.contains("validate.connection=false")).as(errors).isEqualTo(named);
  }

  @Test
  void nothingIsCreatedByIt() {
    assertThat(blamed(Map.of("rabbitmq.queue.declare", "active"))).isEmpty();
    assertThat(blamed(Map.of())).as("the queue is not there").containsExactly("rabbitmq.queue");
  }

  @Test
  void aSinkThatDeclaresQueuesNeedsOnlyTheRightsThatAreListed() throws Exception {
    Map<String, String> declaring =
        Map.of(
            "rabbitmq.queue",
            "orders",
            "rabbitmq.queue.declare",
            "active",
            "rabbitmq.queue.arguments.x-dead-letter-exchange",
            "rejected",
            "rabbitmq.delay",
            "queue");
    List<String> rights = new ArrayList<>();
    declaring.forEach((key, value) -> rights.addAll(LeastRights.of("RabbitMQ", key + "=" + value)));
    Map<String, String> settings = new HashMap<>(declaring);
    settings.putAll(broker.administrator().login(rights));
    channel.queueDelete("orders");

    assertThat(blamed(settings)).isEmpty();
    open(settings);
    send(
        SendProbe.of(
            SendProbe.envelope("orders", Envelopes.of(1).getBytes(UTF_8))
                .delay(Duration.ofMillis(50))
                .build()));

    assertThat(bodies("orders", 1)).containsExactly(Envelopes.of(1));
  }

  private List<String> blamed(Map<String, String> more) {
    return ConfigErrors.of(new RabbitMqSinkConnector(), settings(more)).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
