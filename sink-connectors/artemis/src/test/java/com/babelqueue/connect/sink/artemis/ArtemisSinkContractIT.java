package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.Map;

/** Every promise of a sink, on a real Artemis. */
class ArtemisSinkContractIT extends SinkContract {
  /** More than the broker's journal takes of one message without its body. */
  private static final int LARGE_HEADER = 600_000;

  @Override
  protected TestBroker startBroker() {
    return ArtemisTestBroker.start();
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  @Override
  protected Untakable untakable() {
    return new Untakable(Envelopes.of(99), Map.of("large", "x".repeat(LARGE_HEADER)), "too_large");
  }

  /** A topic, which accepts messages and keeps none. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((ArtemisTestBroker) at).createTopic(name);
    return new UnfitQueue("artemis.queue");
  }
}
