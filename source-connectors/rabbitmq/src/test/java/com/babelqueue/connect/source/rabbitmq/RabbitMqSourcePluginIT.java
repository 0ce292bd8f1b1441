package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SourcePluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;

/** Jar, example and secrets of the RabbitMQ source. */
class RabbitMqSourcePluginIT extends SourcePluginContract {
  RabbitMqSourcePluginIT() {
    super(9, "com/rabbitmq/client/Channel.class");
  }

  @Override
  protected TestBroker startBroker() {
    return SharedRabbitMq.orStandIn();
  }
}
