package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UndeliverableMessagesTest {
  private static final String CRASH = "INTERNAL_ERROR";
  private static final int NEVER = 100;

  private final String name = UUID.randomUUID().toString();
  private Map<String, Integer> limits = Map.of("orders", 20);
  private String topic = "orders";
  private boolean anotherQueueCrashes;
  private boolean queueIsDown;
  private long now;
  private Duration pause = Duration.ofSeconds(1);

  @ParameterizedTest
  @CsvSource({"20, 5", "3, 2", "1, 2"})
  void crashesFailTheTaskBeforeTheLimit(int limit, int crashes) {
    limits = Map.of("orders", limit, "bills", 50);

    assertThat(lossesUntilFailure(CRASH)).isEqualTo(crashes);
  }

  @Test
  void aQuorumThatTimesOutStaysAnOutage() {
    assertThat(
            lossesUntilFailure(
                "INTERNAL_ERROR - timed out consuming from quorum queue 'orders' in vhost '/'"))
        .isEqualTo(NEVER);
  }

  @Test
  void queuesThatDropNothingGoOn() {
    limits = Map.of();

    assertThat(lossesUntilFailure(CRASH)).isEqualTo(NEVER);
  }

  @Test
  void crashesThatAreHoursApartDoNotAddUp() {
    pause = Duration.ofHours(1);

    assertThat(lossesUntilFailure(CRASH)).isEqualTo(NEVER);
  }

  @Test
  void restartsTryAgainUpToHalfOfTheLimit() {
    int crashes = IntStream.range(0, 30).map(run -> lossesUntilFailure(CRASH)).sum();

    assertThat(crashes).isEqualTo(10);
    assertThatThrownBy(() -> task().check(null, limits, false, () -> anotherQueueCrashes))
        .hasMessageContainingAll("queue orders", "uuid", "rabbitmq.dead.letters.by.policy=true");
    topic = "other";
    assertThat(lossesUntilFailure(CRASH)).isOne();
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "3, 1", "5, 1", "10, 1"})
  void oneRestartTriesAgainUnlessThatDropsTheMessage(int limit, int attempts) {
    limits = Map.of("orders", limit);
    lossesUntilFailure(CRASH);

    assertThat(lossesUntilFailure(CRASH)).isEqualTo(attempts);
    assertThat(lossesUntilFailure(CRASH)).isZero();
  }

  @Test
  void crashesOfAnotherQueueFailNothing() {
    anotherQueueCrashes = true;

    assertThat(lossesUntilFailure(CRASH)).isEqualTo(NEVER);
  }

  @Test
  void aQueueThatIsDownFailsNothing() {
    queueIsDown = true;

    assertThat(lossesUntilFailure(CRASH)).isEqualTo(NEVER);
  }

  /** Starts a task, whose connections the broker then closes with this text. */
  private int lossesUntilFailure(String text) {
    UndeliverableMessages task = task();
    AMQP.Connection.Close close =
        new AMQP.Connection.Close.Builder().replyCode(AMQP.INTERNAL_ERROR).replyText(text).build();
    for (int losses = 0; losses < NEVER; losses++) {
      try {
        task.check(
            losses == 0 ? null : new ShutdownSignalException(true, false, close, null),
            limits,
            queueIsDown,
            () -> anotherQueueCrashes);
      } catch (ConnectException e) {
        return losses;
      }
      now += pause.toNanos();
    }
    return NEVER;
  }

  private UndeliverableMessages task() {
    return new UndeliverableMessages(
        new RabbitMqSourceConfig(
            Map.of(
                "name",
                name,
                "kafka.topic",
                topic,
                "rabbitmq.queues",
                "orders",
                "rabbitmq.uri",
                "amqp://localhost")),
        () -> now);
  }
}
