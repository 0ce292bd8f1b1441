package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.contract.SinkConformance;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;

/** The suite's Pulsar block through a worker: properties, types and nothing else. */
class PulsarSinkConformanceIT extends SinkConformance {
  @Override
  protected TestBroker startBroker() {
    return PulsarTestBroker.shared();
  }

  @Override
  protected String projectionBlock() {
    return "pulsar.property_projection";
  }
}
