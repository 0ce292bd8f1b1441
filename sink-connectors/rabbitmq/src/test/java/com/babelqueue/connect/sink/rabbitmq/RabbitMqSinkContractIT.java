package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import java.net.InetSocketAddress;
import java.util.Map;

/** The promises of every sink, with a real RabbitMQ and over its default exchange. */
class RabbitMqSinkContractIT extends SinkContract {
  /** Small enough for a record of Kafka's default size to be too large. */
  private static final int MAX_MESSAGE_BYTES = 100_000;

  @Override
  protected TestBroker startBroker() {
    return SharedRabbitMq.get();
  }

  @Override
  protected boolean honoursDelays() {
    return true;
  }

  @Override
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = super.sink(queue, at);
    settings.put("rabbitmq.max.message.bytes", Integer.toString(MAX_MESSAGE_BYTES));
    settings.put("rabbitmq.delay", "queue");
    return settings;
  }

  @Override
  protected Untakable untakable() {
    return Untakable.largerThan(MAX_MESSAGE_BYTES);
  }

  /** None at all: the default exchange confirms what it drops. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    return new UnfitQueue("rabbitmq.queue");
  }
}
