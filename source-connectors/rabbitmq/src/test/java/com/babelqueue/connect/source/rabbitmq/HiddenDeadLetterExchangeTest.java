package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConfigErrors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A source that rejects messages, and whose user may not see a dead-letter exchange. */
@SystemTest
class HiddenDeadLetterExchangeTest extends ReceiverFixture {
  private static final String BY_POLICY = "rabbitmq.dead.letters.by.policy";
  private static final List<String> READING = List.of("read .*");

  @ParameterizedTest
  @ValueSource(strings = {"poison.policy", "oversize.policy", "dropped.records"})
  void onlyValidationAsksToConfirmTheExchange(String policy) throws Exception {
    declare("classic");
    Map<String, String> own = new HashMap<>(broker.administrator().login(READING));
    assertThat(blamed(queue, own)).isEmpty();

    own.put(policy, "reject");
    assertThat(blamed(queue, own)).containsExactly(BY_POLICY);
    open(own);
    publishNumbers(1);
    assertThat(receive(1)).hasSize(1);

    own.put(BY_POLICY, "true");
    assertThat(blamed(queue, own)).isEmpty();
  }

  @Test
  void aVisibleExchangeNeedsNoConfirmation() throws Exception {
    broker.administrator().createQueue(queue);

    assertThat(blamed(queue, Map.of("poison.policy", "reject"))).isEmpty();
  }

  @Test
  void aQueueThatTheSourceDeclaresWithAnExchangeNeedsNoConfirmation() {
    Map<String, String> own =
        Map.of(
            "poison.policy", "reject",
            "rabbitmq.queue.declare", "active",
            "rabbitmq.queue.arguments.x-dead-letter-exchange", "amq.fanout");

    assertThat(blamed(queue, own)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"*, ^$, true", "*, .*, false", "-later-*, ^$, true", "-later-*, .*, false"})
  void aWildcardIsAskedTooEvenBeforeItMatches(String suffix, String configure, boolean asked)
      throws Exception {
    broker.administrator().createQueue(queue);
    Map<String, String> own =
        new HashMap<>(
            broker
                .administrator()
                .login(List.of("read .*", "tag management", "configure " + configure)));
    own.put("rabbitmq.management.url", broker.startManagement());
    own.put("poison.policy", "reject");

    assertThat(blamed(queue + suffix, own)).isEqualTo(asked ? List.of(BY_POLICY) : List.of());
  }

  private List<String> blamed(String queues, Map<String, String> own) {
    Map<String, String> settings = broker.source(queues, broker.address());
    settings.putAll(Map.of("name", "rejecting", "kafka.topic", "orders"));
    settings.putAll(own);
    return ConfigErrors.of(new RabbitMqSourceConnector(), settings).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
