package com.babelqueue.connect.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;

/** Every sink under {@link Chaos} and in a {@link Takeover}; a part of {@link SinkContract}. */
abstract class SinkChaos extends SinkTest {
  /** Below the limit that some contracts give their sinks to try what is too large. */
  private static final int LARGEST = 90_000;

  @Test
  @Variant
  void nothingIsLostWhenAFrozenWorkerIsReplaced() throws Exception {
    takeOver(at -> settings(Takeover.NAME, at)).assertAtLeastOnce(keepsOrder());
  }

  @Test
  void nothingIsLostInChaos() throws Exception {
    assumeTrue(
        Boolean.getBoolean("variants") || System.getProperty(Chaos.MINUTES) != null,
        "needs -Dvariants or -D" + Chaos.MINUTES);
    create(Chaos.NAME);
    TopicToQueue flow = new TopicToQueue(stage(), broker(), Chaos.NAME);
    try (Chaos chaos = new Chaos(stage(), broker(), keepsOrder(), LARGEST)) {
      chaos.run(settings(Chaos.NAME, chaos.address()), flow, fault -> mayRepeat(fault, flow));
    }
  }

  /** Without its worker or Kafka a sink cannot commit what the broker has confirmed. */
  private static long mayRepeat(Chaos.Fault fault, TopicToQueue flow) {
    return switch (fault) {
      case PAUSE -> 0;
      case KILL, FREEZE, KAFKA -> flow.uncommitted();
      default -> IN_FLIGHT;
    };
  }
}
