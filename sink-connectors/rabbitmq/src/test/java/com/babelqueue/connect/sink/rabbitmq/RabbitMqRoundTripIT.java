package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.contract.RoundTripContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.net.InetSocketAddress;
import java.util.Map;

/**
 * From Kafka through RabbitMQ and back: over TLS, and with the key as routing key, which the source
 * makes the key again.
 */
class RabbitMqRoundTripIT extends RoundTripContract {
  @Override
  protected TestBroker startBroker() {
    return RabbitMqTestBroker.startRabbitMq(TlsListener.FOR_ALL);
  }

  @Override
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = super.sink(queue, at);
    settings.remove("rabbitmq.queue");
    settings.put("rabbitmq.exchange", queue);
    settings.put("rabbitmq.routing.key", "${key}");
    return settings;
  }

  /** The source would add the exchange and the routing key, which the records did not have. */
  @Override
  protected void prepare(Map<String, String> sink, Map<String, String> source) {
    source.put("headers.exclude", "rabbitmq.exchange,rabbitmq.routing.key");
  }

  @Override
  protected String keyPolicy() {
    return "group";
  }
}
