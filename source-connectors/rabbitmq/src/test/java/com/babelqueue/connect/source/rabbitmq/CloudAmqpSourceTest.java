package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.rabbitmq.CloudAmqpProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The source on CloudAMQP's shared plans, which allow less than it prefetches by default. */
@SystemTest
class CloudAmqpSourceTest extends ReceiverFixture {
  private static final int BACKLOG = 8_000;

  /** Each idle queue gets a message once the busy one has used all of its credit. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void learnsTheLimitOfUnacknowledgedMessagesFromOneRefusal(int idleQueues) throws Exception {
    List<String> idle = numbers(1, idleQueues).stream().map(n -> queue + "-" + n).toList();
    for (String each : idle) {
      channel.queueDeclare(each, true, false, false, null);
    }
    declare("classic");
    publishNumbers(BACKLOG);
    try (CloudAmqpProfile cloud = CloudAmqpProfile.start();
        LogWarnings warnings = LogWarnings.collect()) {
      Map<String, String> settings = cloud.connection(cloud.address());
      settings.put("rabbitmq.queues", idle.stream().reduce(queue, (all, one) -> all + "," + one));
      open(settings);
      assertThatThrownBy(() -> holdMoreThan(CloudAmqpProfile.UNACKNOWLEDGED))
          .isInstanceOf(BrokerException.class)
          .hasMessageContaining("Too many unacked messages");
      receiver.close();
      receiver.open();

      List<Delivery> held = holdMoreThan(800);
      for (String each : idle) {
        broker.send(each, List.of("late"));
      }
      held.addAll(receive(idleQueues));

      assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
      assertThat(held).hasSizeLessThanOrEqualTo(CloudAmqpProfile.UNACKNOWLEDGED);
      assertThat(warnings.lines())
          .anyMatch(line -> line.contains("1000 unack") && line.contains("max.in.flight.messages"));
    }
  }

  /** Acknowledges only when nothing more comes, until the window has grown so far. */
  private List<Delivery> holdMoreThan(int count) throws Exception {
    List<Delivery> held = new ArrayList<>();
    while (held.size() <= count) {
      receiver.accept(held);
      held.clear();
      List<Delivery> next = receive(1);
      assertThat(next).as("the rest of the backlog").isNotEmpty();
      while (!next.isEmpty()) {
        held.addAll(next);
        next = receiver.receive(BACKLOG, PLENTY, WAIT);
      }
    }
    return held;
  }
}
