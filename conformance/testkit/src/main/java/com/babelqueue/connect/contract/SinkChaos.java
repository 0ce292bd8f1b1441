package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SinkTest.IN_FLIGHT;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.harness.TestBroker;

/** The scenarios of {@link SinkContract} under {@link Chaos} and in a {@link Takeover}. */
final class SinkChaos {

  /** Below the limit that some contracts give their sinks to try what is too large. */
  private static final int LARGEST = 90_000;

  private final SinkContract contract;
  private final TestBroker broker;

  SinkChaos(SinkContract contract) {
    this.contract = contract;
    this.broker = contract.broker();
  }

  void nothingIsLostWhenAFrozenWorkerIsReplaced() throws Exception {
    Variants.assumeFullForm(contract.getClass());
    contract
        .takeOver(at -> contract.settings(Takeover.NAME, at))
        .assertAtLeastOnce(contract.keepsOrder());
  }

  void nothingIsLostInChaos() throws Exception {
    Chaos.assumeWanted(contract.getClass());
    assumeTrue(
        Boolean.getBoolean("variants") || System.getProperty(Chaos.MINUTES) != null,
        "needs -Dvariants or -D" + Chaos.MINUTES);
    contract.create(Chaos.NAME);
    TopicToQueue flow = new TopicToQueue(contract.stage(), broker, Chaos.NAME);
    contract.create(OrdinaryChaos.NAME);
    TopicToQueue ordinary = new TopicToQueue(contract.stage(), broker, OrdinaryChaos.NAME);
    try (Chaos chaos = new Chaos(contract.stage(), broker, contract.keepsOrder(), LARGEST)) {
      chaos.run(
          contract.settings(Chaos.NAME, chaos.address()),
          flow,
          fault -> mayRepeat(fault, flow),
          new OrdinaryChaos(
              broker,
              contract.settings(OrdinaryChaos.NAME, chaos.address()),
              ordinary,
              contract::keepsOrder,
              fault -> mayRepeat(fault, ordinary)));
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
