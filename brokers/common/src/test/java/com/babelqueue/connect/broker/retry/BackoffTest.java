package com.babelqueue.connect.broker.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

/** Delays double up to the cap, jitter only shortens them, and a success starts over. */
class BackoffTest {
  @Test
  void doublesUpToTheCap() {
    Backoff backoff =
        new Backoff(
            Duration.ofMillis(100), Duration.ofMillis(500), Duration.ZERO, () -> 0, () -> 0);

    assertThat(delays(backoff, 5)).containsExactly(100L, 200L, 400L, 500L, 500L);
    assertThat(backoff.failures()).isEqualTo(5);
  }

  @Test
  void jitterTakesAtMostHalf() {
    Backoff backoff =
        new Backoff(
            Duration.ofMillis(100), Duration.ofMillis(400), Duration.ZERO, () -> 0, () -> 0.999999);

    assertThat(delays(backoff, 3)).containsExactly(51L, 101L, 201L);
  }

  @Test
  void neverOverflowsHoweverOftenItFails() {
    Backoff backoff =
        new Backoff(
            Duration.ofMillis(250), Duration.ofSeconds(30), Duration.ZERO, () -> 0, () -> 0);

    assertThat(delays(backoff, 200)).endsWith(30_000L).allMatch(delay -> delay > 0);
  }

  @Test
  void aSuccessStartsOver() {
    Backoff backoff =
        new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ZERO, () -> 0, () -> 0);
    backoff.next();
    backoff.next();

    backoff.reset();

    assertThat(backoff.failures()).isZero();
    assertThat(backoff.next()).isEqualTo(Duration.ofMillis(100));
  }

  @Test
  void aSettingIsAtFaultOnlyAfterTheBrokerHasSaidNothingElseForLong() {
    Backoff backoff = Backoff.of(settings(350), () -> 0);
    BrokerException refusal = BrokerException.misconfigured("password", "refused", null);

    assertThat(verdicts(backoff, refusal, 3)).containsOnly(true);
    assertThat(verdicts(backoff, BrokerException.outage("away", null), 1)).containsOnly(true);
    assertThat(verdicts(backoff, refusal, 5)).containsExactly(true, true, true, true, false);
  }

  @Test
  void anOutageNeverEnds() {
    Backoff backoff = Backoff.of(settings(0), () -> 0);

    assertThat(verdicts(backoff, BrokerException.outage("away", null), 100)).containsOnly(true);
  }

  /** Whether each failure in a row is taken for one that passes. */
  private static List<Boolean> verdicts(Backoff backoff, BrokerException failure, int count) {
    return Stream.generate(
            () -> {
              boolean passes = backoff.judge(failure).isRetriable();
              backoff.next();
              return passes;
            })
        .limit(count)
        .toList();
  }

  private static AbstractConfig settings(long fatalAfter) {
    ConfigDef def = new ConfigDef();
    ConnectionKeys.addTo(new ConfigSection(def, "test"));
    Map<String, ?> props =
        Map.of(
            ConnectionKeys.RECONNECT_BACKOFF.key(),
            100L,
            ConnectionKeys.RECONNECT_BACKOFF_MAX.key(),
            100L,
            ConnectionKeys.FATAL_AFTER.key(),
            fatalAfter);
    return new AbstractConfig(def, props, false);
  }

  @Test
  void refusesBoundsTheWrongWayRound() {
    assertThatThrownBy(() ->
            new Backoff(
                Duration.ofMillis(2), Duration.ofMillis(1), Duration.ZERO, () -> 0, () -> 0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static List<Long> delays(Backoff backoff, int count) {
    return Stream.generate(backoff::next).limit(count).map(Duration::toMillis).toList();
  }

  @Test
  void aMaximumBelowTheFirstDelayLimitsThatToo() {
    ConfigDef definition = new ConfigDef();
    ConnectionKeys.addTo(new ConfigSection(definition, "Connection"));
    AbstractConfig config =
        new AbstractConfig(
            definition,
            Map.of("reconnect.backoff.ms", "500", "reconnect.backoff.max.ms", "200"),
            false);

    assertThat(Backoff.of(config, () -> 0).next()).isEqualTo(Duration.ofMillis(200));
  }
}
