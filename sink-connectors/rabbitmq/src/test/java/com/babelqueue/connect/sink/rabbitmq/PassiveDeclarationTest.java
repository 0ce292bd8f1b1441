package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMq43Profile;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide's permissions on the versions of RabbitMQ that restrict passive declarations. */
@SystemTest
class PassiveDeclarationTest extends SenderFixture {
  private static final String TO_QUEUE = "rabbitmq.queue=orders";

  private RabbitMq43Profile newest;

  @AfterEach
  void closeProxy() {
    newest.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSinkWritesToAQueue(boolean needsConfigure) throws Exception {
    broker.createQueue(queue);

    assertDelivers(behindProxy(needsConfigure, TO_QUEUE), probe(1));
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false", "false, true"})
  void aSinkWritesToAnExchange(boolean needsConfigure, boolean template) throws Exception {
    broker.createQueue(queue);
    Map<String, String> settings = behindProxy(needsConfigure, "sink");
    settings.put("rabbitmq.exchange", template ? "${topic}" : queue);

    assertDelivers(settings, probe(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSinkDeclaresItsQueue(boolean needsConfigure) throws Exception {
    Map<String, String> settings =
        behindProxy(needsConfigure, TO_QUEUE, "rabbitmq.queue.declare=active");
    settings.put("rabbitmq.queue.declare", "active");

    assertDelivers(settings, probe(1));
  }

  @ParameterizedTest
  @CsvSource({"true, quorum, 0", "false, quorum, 0", "true, queue, 1", "false, queue, 1"})
  void aSinkDelaysAndWarnsIfAMissingQueueWouldLoseTheMessage(
      boolean needsConfigure, String delay, int warned) throws Exception {
    broker.createQueue(queue);
    Map<String, String> settings = behindProxy(needsConfigure, TO_QUEUE, "rabbitmq.delay=" + delay);
    settings.put("rabbitmq.delay", delay);
    byte[] body = Envelopes.of(1).getBytes(UTF_8);

    try (LogWarnings warnings = LogWarnings.collect()) {
      assertDelivers(
          settings,
          SendProbe.of(SendProbe.envelope(queue, body).delay(Duration.ofMillis(50)).build()));

      assertThat(warnings.lines())
          .filteredOn(line -> line.contains("Cannot check that queue"))
          .hasSize(warned);
    }
  }

  @Test
  void aMissingQueueShowsAtTheFirstMessage() throws Exception {
    open(behindProxy(false, TO_QUEUE));
    SendProbe probe = probe(1);

    send(probe);

    assertThat(outcome(probe).kind()).isEqualTo(SendProbe.Kind.UNROUTABLE);
  }

  private void assertDelivers(Map<String, String> settings, SendProbe probe) throws Exception {
    assertThat(ConfigErrors.of(new RabbitMqSinkConnector(), settings(settings))).isEmpty();
    open(settings);
    send(probe);
    assertThat(bodies(queue, 1)).containsExactly(Envelopes.of(1));
  }

  private Map<String, String> behindProxy(boolean needsConfigure, String... rows) {
    newest = needsConfigure ? RabbitMq43Profile.startFirstRelease() : RabbitMq43Profile.start();
    Map<String, String> settings = newest.connection(newest.address());
    settings.putAll(newest.login(queue, rows));
    return settings;
  }
}
