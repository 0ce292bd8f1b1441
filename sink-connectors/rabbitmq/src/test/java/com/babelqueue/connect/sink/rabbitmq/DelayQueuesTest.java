package com.babelqueue.connect.sink.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.sink.rabbitmq.DelayQueues.Target;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Records cannot fill a broker with delay queues, and no queue goes while a message waits in it.
 */
class DelayQueuesTest {
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();

  private long now = -5;
  private final DelayQueues queues = new DelayQueues(2, true, () -> now);

  @Test
  void thereAreNeverMoreThanAllowedUntilTheOldOnesHaveDeletedThemselves() {
    queues.add("a", new Target("a", true), MINUTE);
    queues.add("b", new Target("b", true), 600 * MINUTE);
    queues.reconnected();

    assertThat(queues.hasCapacityFor("a")).isTrue();
    assertThat(queues.hasCapacityFor("c")).isFalse();
    now += DelayQueues.expiresAfter(MINUTE) + 1;
    assertThat(queues.hasCapacityFor("c")).isTrue();
    queues.add("c", new Target("c", true), MINUTE);
    assertThat(queues.hasCapacityFor("a")).isFalse();
  }

  @Test
  void aQueueInUseIsDeclaredAgainBeforeAMessageInItCouldGoWithIt() {
    long delay = 10 * MINUTE;
    queues.add("a", new Target("a", true), delay);
    long last = now;
    while (queues.isReady("a")) {
      last = now;
      now += MINUTE;
    }

    assertThat(last + delay + 5).isLessThan(DelayQueues.expiresAfter(delay));
  }

  @Test
  void everyQueueIsDeclaredAgainAfterAReconnect() {
    queues.add("a", new Target("a", true), MINUTE);
    assertThat(queues.isReady("a")).isTrue();
    queues.reconnected();
    assertThat(queues.isReady("a")).isFalse();
  }

  @Test
  void aQueuesTypeIsCheckedAgainOnlyIfItIsNotClassicOrMayHaveChanged() {
    queues.add("classic", new Target("classic", true), MINUTE);
    queues.add("quorum", new Target("quorum", false), MINUTE);
    now += 61 * MINUTE;

    assertThat(queues.isKnownAsClassic("classic")).isTrue();
    assertThat(queues.isKnownAsClassic("quorum")).isFalse();
    assertThat(queues.isKnownAsClassic("new")).isFalse();
    queues.reconnected();
    assertThat(queues.isKnownAsClassic("classic")).isFalse();
  }

  @Test
  void queuesThatNeverExpireKeepCounting() {
    DelayQueues lasting = new DelayQueues(1, false, () -> now);
    lasting.add("a", new Target("a", true), MINUTE);
    now += DelayQueues.expiresAfter(MINUTE) + 1;

    assertThat(lasting.hasCapacityFor("b")).isFalse();
  }
}
