package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import com.rabbitmq.client.Channel;
import java.net.InetSocketAddress;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeAll;

/** The promises of every source, with a real RabbitMQ. */
class RabbitMqSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() throws Exception {
    return SharedRabbitMq.get();
  }

  /** A wildcard would find the queue that an earlier class has left on the shared server. */
  @BeforeAll
  static void deleteLeftOverMatch() throws Exception {
    SharedRabbitMq.get().breakQueue("orders-2");
  }

  @Override
  protected boolean numbersMessages() {
    return false;
  }

  @Override
  protected boolean takesPatterns() {
    return true;
  }

  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    ((RabbitMqTestBroker) at)
        .createQueue(name, Map.of("x-queue-type", "quorum", "x-single-active-consumer", true));
  }

  @Override
  protected Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings = super.source(queues, at);
    settings.put("rabbitmq.version.gate", "true");
    return settings;
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    return Map.of("rabbitmq.management.url", ((RabbitMqTestBroker) from).startManagement());
  }

  @Override
  protected String versionHeader() {
    return "x-schema-version";
  }

  /** It goes with its last consumer, and takes its messages along. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    try (Channel channel = ((RabbitMqTestBroker) at).channel()) {
      channel.queueDeclare(name, true, false, true, Map.of());
    }
    return new UnfitQueue("rabbitmq.queues");
  }

  @Override
  protected boolean mayBeDisplaced(ConsumerRecord<byte[], byte[]> record) {
    return RabbitMqTestBroker.mayBeDisplaced(record);
  }
}
