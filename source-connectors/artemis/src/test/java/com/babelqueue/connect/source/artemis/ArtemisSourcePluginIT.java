package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.contract.SourcePluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;

/** Jar, example and secrets of the Artemis source. */
class ArtemisSourcePluginIT extends SourcePluginContract {
  ArtemisSourcePluginIT() {
    super(
        14,
        "jakarta/jms/Message.class",
        "META-INF/services/org/apache/qpid/jms/provider/failover",
        "META-INF/services/org/apache/qpid/jms/sasl/SCRAM-SHA-512");
  }

  @Override
  protected TestBroker startBroker() {
    return ArtemisTestBroker.start();
  }
}
