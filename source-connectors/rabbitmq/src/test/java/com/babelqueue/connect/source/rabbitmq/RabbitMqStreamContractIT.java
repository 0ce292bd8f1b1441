package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqStreamBroker;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * The promises of every source, with streams and their example: Connect stores how far they were
 * read (SOURCE-12).
 */
@Variant
class RabbitMqStreamContractIT extends RabbitMqSourceContractIT {
  private Map<String, String> example;

  @Override
  protected TestBroker startBroker() throws Exception {
    example = ConnectorExample.read("rabbitmq-stream-source.json").settings();
    // The contract expects dead letters for what is no envelope.
    example.put("message.format", "babelqueue");
    return RabbitMqStreamBroker.start();
  }

  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
  }

  @Override
  protected Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings = new HashMap<>(example);
    settings.putAll(super.source(queues, at));
    return settings;
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    Map<String, String> settings = new HashMap<>(super.listing(from));
    settings.put("rabbitmq.stream.offset", "first");
    return settings;
  }

  /** Read as a queue, it would skip what came while the connector was away. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
    return new UnfitQueue("rabbitmq.stream.offset", Map.of("rabbitmq.stream.offset", ""));
  }
}
