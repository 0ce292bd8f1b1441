package com.babelqueue.connect.sink.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.TokenIssuer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Sink and source log in with tokens that last for seconds, one after the other. */
@SystemTest
class RabbitMqOAuth2IT {
  private static final Duration LIFE = Duration.ofSeconds(5);
  private static final String OUT = "tokens";
  private static final String BACK = "tokens-back";

  @AutoClose private TopicWriter writer;
  @AutoClose private TopicReader reader;
  private int sent;

  @Test
  void messagesFlowWhileTokensExpire() throws Exception {
    RabbitMqTestBroker broker = RabbitMqTestBroker.startRabbitMq();
    try (LogCapture secrets = LogCapture.of(TokenIssuer.SECRET, TokenIssuer.TOKEN_START);
        ConnectFixture<RabbitMqTestBroker> fixture =
            ConnectFixture.start(
                broker, worker -> worker.withPlugin(PluginJar.of("source-connectors/rabbitmq")));
        TokenIssuer tokens = TokenIssuer.start(broker, LIFE)) {
      fixture.kafka().createTopic(OUT, 1, Map.of());
      fixture.kafka().createTopic(BACK, 1, Map.of());
      broker.createQueue(OUT);
      Map<String, String> source = ConnectFixture.sourceSettings(broker, OUT, BACK);
      source.putAll(tokens.settings(broker));
      Map<String, String> sink =
          Stage.envelopeSinkSettings(OUT, 100, broker.sink(OUT, broker.address()));
      sink.putAll(tokens.settings(broker));
      fixture.rest().put(BACK, source);
      fixture.rest().put(OUT, sink);
      writer = fixture.kafka().writer();
      reader = fixture.kafka().reader(BACK);
      flowUntil(() -> sent == 1);

      try (LogWarnings warnings = LogWarnings.collect()) {
        int before = tokens.issued();
        flowUntil(() -> tokens.issued() >= before + 8);
        assertThat(warnings.lines()).as("no connection ends with its token").isEmpty();

        tokens.setAway(true);
        Await.until(
            "a task warns of its connection",
            LIMIT,
            () -> {
              send();
              return !warnings.lines().isEmpty();
            });
        fixture.rest().awaitRunning(OUT, 1, LIMIT);
        tokens.setAway(false);
        flowUntil(() -> reader.read(sent, LIMIT).size() >= sent);
        assertThat(warnings.lines())
            .as("an outage of the issuer is one of the broker")
            .allMatch(line -> line.contains("lost its broker"))
            .hasSizeLessThanOrEqualTo(2);
      }

      List<Integer> arrived =
          reader.readToEnd(LIMIT).stream().map(Envelopes::number).distinct().sorted().toList();
      assertThat(arrived).hasSize(sent).endsWith(sent - 1);
      assertThat(secrets.lines()).isEmpty();
    }
  }

  /** One message at a time, each of which has to arrive. */
  private void flowUntil(BooleanSupplier done) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    do {
      assertThat(System.nanoTime() - deadline).as("the flow ends within %s", LIMIT).isNegative();
      send();
      assertThat(reader.read(sent, LIMIT)).hasSizeGreaterThanOrEqualTo(sent);
    } while (!done.getAsBoolean());
  }

  private void send() {
    writer.write(OUT, null, Envelopes.of(sent++).getBytes(UTF_8), List.of());
  }
}
