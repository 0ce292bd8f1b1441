package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.contract.SinkOnceContract;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.net.InetSocketAddress;
import java.util.Map;

/** A partitioned Premium queue with duplicate detection drops a message whose id it has had. */
class ServiceBusSinkOnceIT extends SinkOnceContract {
  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.start(
        EntityOptions.standard().withDuplicateDetection().withPartitions());
  }

  @Override
  protected String guarantee() {
    return "effectively-once";
  }

  /** Only a partition key keeps the order there. */
  @Override
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = super.sink(queue, at);
    settings.put("servicebus.partition.key", "${topic}");
    return settings;
  }
}
