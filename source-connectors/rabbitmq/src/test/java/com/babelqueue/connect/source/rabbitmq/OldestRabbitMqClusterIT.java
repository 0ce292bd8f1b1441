package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqCluster;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** RabbitMQ 3 answers a consumer of a queue that is down with a bare INTERNAL_ERROR. */
@SystemTest
class OldestRabbitMqClusterIT {
  private static final String SERVER = "oldest-rabbitmq-server";
  private static final Map<String, Object> ONE_MEMBER =
      Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 1, "x-delivery-limit", 3);

  @Test
  void aTaskWaitsForAQueueThatIsDownWhileItsOtherQueueFlows() throws Exception {
    try (RabbitMqCluster cluster =
            InstalledServers.folder(SERVER)
                .map(RabbitMqCluster::start)
                .orElseGet(() -> Assumptions.abort(InstalledServers.missing(SERVER)));
        ConnectFixture<RabbitMqTestBroker> fixture = ConnectFixture.start(cluster.client(0));
        TcpProxy proxy = TcpProxy.to(fixture.broker().address())) {
      RabbitMqTestBroker broker = fixture.broker();
      try (RabbitMqTestBroker other = cluster.client(1)) {
        for (String queue : List.of("alone", "down")) {
          other.createQueue(queue, ONE_MEMBER);
          other.send(queue, Envelopes.range(0, 10));
        }
      }
      broker.createQueue("up", ONE_MEMBER);
      broker.send("up", Envelopes.range(0, 10));
      broker.addUser("reader", "secret", "^(alone|down|up)$", "^$", "^(alone|down|up)$");
      cluster.stop(1);

      start(fixture, "one", "alone", proxy);
      start(fixture, "two", "down,up", proxy);

      assertThat(fixture.records("up", 10)).hasSize(10);
      long connections = proxy.connections();
      Await.until(
          "the tasks have tried again and again",
          LIMIT,
          () -> proxy.connections() > connections + 40);
      fixture.rest().awaitRunning("one", 1, LIMIT);
      assertThat((Long) TaskCounters.of("two").get("HighestDeliveryCount")).isLessThan(4);

      cluster.restart(1);

      assertThat(fixture.records("alone", 10)).hasSize(10);
      assertThat(fixture.records("down", 10)).hasSize(10);
    }
  }

  private static void start(
      ConnectFixture<RabbitMqTestBroker> fixture, String name, String queues, TcpProxy proxy) {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(fixture.broker(), queues, "${queue}");
    settings.putAll(fixture.broker().source(queues, proxy.address()));
    settings.putAll(Map.of("rabbitmq.username", "reader", "rabbitmq.password", "secret"));
    settings.put("reconnect.backoff.max.ms", "250");
    fixture.rest().put(name, settings);
  }
}
