package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.contract.SinkPluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;

/** Jar, example and secrets of the Pulsar sink. */
class PulsarSinkPluginIT extends SinkPluginContract {
  private PulsarTestBroker broker;

  PulsarSinkPluginIT() {
    super(
        41,
        "org/apache/pulsar/client/impl/PulsarClientImpl.class",
        "org/apache/pulsar/client/impl/auth/oauth2/AuthenticationOAuth2.class");
  }

  @Override
  protected TestBroker startBroker() {
    broker = PulsarTestBroker.secured();
    return broker;
  }

  @Override
  protected String[] secrets() {
    return broker.secrets();
  }
}
