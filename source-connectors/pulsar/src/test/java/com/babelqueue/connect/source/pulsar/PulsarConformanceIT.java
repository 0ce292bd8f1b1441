package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.conformance.Case;
import com.babelqueue.connect.contract.SourceConformance;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.Map;
import java.util.OptionalInt;

/** The suite's Pulsar blocks, with redelivery counts made by real redelivery. */
class PulsarConformanceIT extends SourceConformance {
  @Override
  protected TestBroker startBroker() {
    return PulsarTestBroker.shared();
  }

  @Override
  protected OptionalInt deliveriesInVain(Case suiteCase) {
    return OptionalInt.of(suiteCase.fields().value("redelivery_count").intValue());
  }

  @Override
  protected Map<String, String> notCoveredHere() {
    return Map.of("pulsar.property_projection", "the sink module covers it");
  }
}
