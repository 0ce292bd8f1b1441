package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.Map;

/** The promises of every sink, kept on Pulsar. */
class PulsarSinkContractIT extends SinkContract {
  /** Kafka takes no larger records unless told to. */
  private static final int LARGEST_RECORD = 900_000;

  private int maxMessageBytes;

  @Override
  protected TestBroker startBroker() throws Exception {
    PulsarTestBroker broker = PulsarTestBroker.shared();
    maxMessageBytes = broker.maxMessageBytes();
    return broker;
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  @Override
  protected Untakable untakable() {
    return maxMessageBytes > LARGEST_RECORD
        ? null
        : new Untakable(
            Envelopes.of(1).replace("ğ", "x".repeat(maxMessageBytes)), Map.of(), "too_large");
  }

  /** It keeps nothing for a consumer that is away. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    return new UnfitQueue(
        "pulsar.topic", Map.of("pulsar.topic", "non-persistent://public/default/" + name));
  }
}
