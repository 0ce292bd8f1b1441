package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.contract.GroupedQueue;
import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.Map;
import java.util.Optional;

/** The promises of every source, with Artemis below. */
class ArtemisSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return ArtemisTestBroker.start();
  }

  @Override
  protected boolean numbersMessages() {
    return false;
  }

  @Override
  protected boolean takesPatterns() {
    return true;
  }

  @Override
  protected String versionHeader() {
    return "bq_schema_version";
  }

  /** The client fills its prefetch, a quarter of all, only when half of it is used up. */
  @Override
  protected int surelyInFlight() {
    return 3 * super.surelyInFlight() / 4;
  }

  /** A topic, read without a subscription. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((ArtemisTestBroker) at).createTopic(name);
    return new UnfitQueue("artemis.queues", Map.of("artemis.subscription", ""));
  }

  @Override
  protected Optional<GroupedQueue> createGroupedQueue(TestBroker at, String name) throws Exception {
    return Optional.of(GroupedQueue.unlocked(at, name, Map.of()));
  }
}
