package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.Argument;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.contract.SystemTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A description has the arguments whose effect a Kafka topic lacks. */
@SystemTest
class QueueArgumentsTest extends ReceiverFixture {
  private static final Argument EXPIRY = new Argument(Effect.TIME_TO_LIVE, "x-message-ttl=60000");
  private static final Argument ORDER =
      new Argument(Effect.QUEUE_ORDER, "x-single-active-consumer=true");

  @Test
  void ofAClassicQueue() throws Exception {
    assertThat(
            seen(
                Map.of(
                    "x-max-priority",
                    10,
                    "x-message-ttl",
                    60_000,
                    "x-single-active-consumer",
                    true)))
        .containsExactly(new Argument(Effect.PRIORITIES, "x-max-priority=10"), EXPIRY, ORDER);
  }

  @Test
  void ofAQuorumQueue() throws Exception {
    assertThat(
            seen(
                Map.of(
                    "x-queue-type",
                    "quorum",
                    "x-message-ttl",
                    60_000,
                    "x-single-active-consumer",
                    true)))
        .containsExactly(EXPIRY, ORDER);
  }

  @Test
  void ofAPlainQueue() throws Exception {
    assertThat(seen(Map.of("x-single-active-consumer", false))).isEmpty();
    assertThat(seen(Map.of("x-queue-type", "quorum"))).isEmpty();
  }

  private List<Argument> seen(Map<String, Object> arguments) throws Exception {
    broker.createQueue(queue, arguments);
    QueueSurvey survey = new QueueSurvey();
    new RabbitMqSourceConnector().describeQueues(config(Map.of()), survey);
    assertThat(survey.result().unseen()).isEmpty();
    return survey.result().used().flatMap(QueueFacts::knownArguments).toList();
  }
}
