package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMq43Profile;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The promises of every source under the rules of RabbitMQ 4.3, with the guide's permissions. */
@Variant
class RabbitMq43SourceContractIT extends RabbitMqSourceContractIT {
  /** The queues for whose promise the guide asks for the configure permission. */
  private final Set<String> inspected = new HashSet<>();

  private RabbitMq43Profile newest;

  @Override
  protected TestBroker startBroker() {
    newest = RabbitMq43Profile.start();
    return newest;
  }

  @Override
  protected Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings = super.source(queues, at);
    settings.putAll(
        Stream.of(queues.split(",", -1)).anyMatch(inspected::contains)
            ? newest.login(queues, "source", RabbitMqFlowContractTest.ORDER)
            : newest.login(queues, "source"));
    return settings;
  }

  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    inspected.add(name);
    super.createOrderedQueue(at, name);
  }

  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    inspected.add(name);
    return super.createUnfitQueue(at, name);
  }
}
