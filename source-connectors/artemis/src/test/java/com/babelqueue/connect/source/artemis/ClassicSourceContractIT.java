package com.babelqueue.connect.source.artemis;

import static com.babelqueue.connect.contract.Capability.WILDCARDS;

import com.babelqueue.connect.contract.Capabilities;
import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.Map;

/** The promises of every source, with ActiveMQ Classic below. */
@Variant
class ClassicSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return ClassicTestBroker.start();
  }

  @Override
  protected boolean numbersMessages() {
    return false;
  }

  @Override
  protected Capabilities capabilities() {
    return super.capabilities().without(WILDCARDS, "only Artemis lists its queues");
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

  /** It has no shared subscriptions. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
    return new UnfitQueue("artemis.subscription", Map.of("artemis.subscription", "readers"));
  }

  /** By default, what a closing consumer returns goes behind what already waits for redelivery. */
  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    ((ClassicTestBroker) at).createOrderedQueue(name);
  }
}
