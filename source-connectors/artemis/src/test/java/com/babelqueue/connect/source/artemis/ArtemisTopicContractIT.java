package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;

/** The promises of every source, with topics that are read through subscriptions. */
@Variant
class ArtemisTopicContractIT extends ArtemisSourceContractIT {
  @Override
  protected TestBroker startBroker() {
    return ArtemisTestBroker.startWithTopics();
  }

  /** Topics have to be named one by one. */
  @Override
  protected boolean takesPatterns() {
    return false;
  }
}
