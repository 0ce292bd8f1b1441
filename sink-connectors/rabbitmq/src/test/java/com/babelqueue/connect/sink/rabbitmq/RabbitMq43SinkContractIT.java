package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMq43Profile;
import java.net.InetSocketAddress;
import java.util.Map;

/** The promises of every sink under the rules of RabbitMQ 4.3, with the guide's permissions. */
@Variant
class RabbitMq43SinkContractIT extends RabbitMqSinkContractIT {
  private RabbitMq43Profile newest;
  private String missing;

  @Override
  protected TestBroker startBroker() {
    newest = RabbitMq43Profile.start();
    return newest;
  }

  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    missing = name;
    return super.createUnfitQueue(at, name);
  }

  @Override
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = super.sink(queue, at);
    // Validation sees a missing queue only with the permission that the guide names for this,
    // which is that of the row "sink". PassiveDeclarationTest shows what happens without it.
    settings.putAll(
        newest.login(
            queue,
            "rabbitmq.queue=orders",
            queue.equals(missing) ? "sink" : "rabbitmq.delay=queue"));
    return settings;
  }
}
