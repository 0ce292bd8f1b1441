package com.babelqueue.connect.allbrokers;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import com.rabbitmq.client.GetResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An SQS FIFO queue, a RabbitMQ exchange and a Service Bus queue with sessions. One test thread.
 */
public final class OrderedQueues implements AutoCloseable {

  public final RabbitMqTestBroker rabbit = RabbitMqTestBroker.startRabbitMq();
  public final SqsTestBroker sqs = SqsTestBroker.start();
  private final ServiceBusTestBroker bus =
      ServiceBusTestBroker.start(EntityOptions.standard().withSessions().withDuplicateDetection());

  /** What a consumer sees; the group is the routing key on RabbitMQ. */
  public record Event(
      String group, String id, String type, String contentType, Set<String> headers, String body) {}

  public List<TestBroker> brokers() {
    return List.of(sqs, rabbit, bus);
  }

  public void create(String name) throws Exception {
    for (TestBroker broker : brokers()) {
      broker.createQueue(queue(broker, name));
    }
  }

  /**
   * Empties a queue that has exactly so many messages. Sorts by group, and keeps each group's
   * order.
   */
  public List<Event> take(TestBroker broker, String name, int count) throws Exception {
    String queue = queue(broker, name);
    Stream<Event> taken =
        broker instanceof RabbitMqTestBroker
            ? rabbit.receive(queue, count, LIMIT).stream().map(OrderedQueues::event)
            : broker.ordinary().orElseThrow().take(queue, count, LIMIT).stream()
                .map(OrderedQueues::event);
    List<Event> events = taken.sorted(Comparator.comparing(Event::group)).toList();
    assertThat(events).as(broker.name()).hasSize(count);
    Await.until(broker.name() + " has no more messages", LIMIT, () -> broker.ready(queue) == 0);
    return events;
  }

  /** Sends bodies in this order to a FIFO group or session. RabbitMQ has no groups. */
  public static void send(TestBroker broker, String queue, String group, List<String> bodies)
      throws Exception {
    if (broker instanceof SqsTestBroker fifo) {
      fifo.send(queue, bodies, _ -> group);
      return;
    }
    OrdinaryClient client = broker.ordinary().orElseThrow();
    Map<String, Object> properties =
        broker.name().equals("artemis")
            ? Map.of("group", group, "persistent", true, "body.kind", "text")
            : Map.of("group", group);
    client.send(
        queue,
        bodies.stream()
            .map(body -> new OrdinaryMessage(body.getBytes(UTF_8), properties, Map.of()))
            .toList());
  }

  private static String queue(TestBroker broker, String name) {
    return broker instanceof SqsTestBroker ? name + ".fifo" : name;
  }

  private static Event event(GetResponse message) {
    var properties = message.getProps();
    return new Event(
        message.getEnvelope().getRoutingKey(),
        properties.getMessageId(),
        properties.getType(),
        properties.getContentType(),
        properties.getHeaders() == null ? Set.of() : properties.getHeaders().keySet(),
        new String(message.getBody(), UTF_8));
  }

  private static Event event(OrdinaryMessage message) {
    return new Event(
        property(message, "group"),
        property(message, "id"),
        property(message, "type"),
        property(message, "content.type"),
        message.headers().keySet(),
        new String(message.bytes(), UTF_8));
  }

  private static String property(OrdinaryMessage message, String name) {
    return (String)
        message
            .properties()
            .getOrDefault(name, message.headers().get("mq_" + name.replace('.', '_')));
  }

  @Override
  public void close() {
    brokers().forEach(TestBroker::close);
  }
}
