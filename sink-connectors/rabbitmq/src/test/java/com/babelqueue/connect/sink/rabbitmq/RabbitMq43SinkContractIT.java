package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMq43Profile;
import java.net.InetSocketAddress;
import java.util.Map;

/** The promises of every sink under the rules of RabbitMQ 4.3, with the guide's permissions. */
@Variant
class RabbitMq43SinkContractIT extends RabbitMqSinkContractIT {
  private RabbitMq43Profile newest;

  @Override
  protected TestBroker startBroker() {
    newest = RabbitMq43Profile.start();
    return newest;
  }

  @Override
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = super.sink(queue, at);
    settings.putAll(newest.login(queue, "rabbitmq.queue=orders", "rabbitmq.delay=queue"));
    return settings;
  }
}
