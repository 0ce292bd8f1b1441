package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.rabbitmq.AmazonMqProfile;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The source under the rules of Amazon MQ for RabbitMQ, above all ten consumers a channel. */
@SystemTest
class AmazonMqSourceTest extends ReceiverFixture {
  private static final String CHANNEL_MAX = "rabbitmq.client.connection.channel.max";

  @AutoClose private static AmazonMqProfile amazon;

  @BeforeAll
  static void applyProfile() {
    amazon = AmazonMqProfile.start();
  }

  @Test
  void flowControlKeepsItsPromisesOnTwoHundredQueues() throws Exception {
    List<String> all = new ArrayList<>(queues("classic", 199, 3));
    declare("quorum");
    publishNumbers(2_000);
    all.add(queue);
    open(all, "max.in.flight.messages", "300", "exactly.once.support", "required");

    List<Delivery> received = new ArrayList<>();
    int most = 0;
    for (int round = 1; received.size() < 199 * 3 + 2_000; round++) {
      // Settled only when nothing more comes, so that the broker uses all of its credit.
      List<Delivery> held = receiveAllThatComes();
      assertThat(held).as("one more for each queue").hasSizeLessThanOrEqualTo(300 + 200);
      most = Math.max(most, of(queue, held).size());
      if (round == 2) {
        receiver.suspend();
      }
      receiver.accept(held);
      received.addAll(held);
    }

    assertThat(most).as("the busy queue's window, which began at one").isBetween(50, 301);
    assertThat(received).noneMatch(Delivery::isRedelivered);
    for (String each : all) {
      assertThat(bodies(of(each, received))).isEqualTo(numbers(1, each.equals(queue) ? 2_000 : 3));
    }
    receiver.close();
    for (String each : all) {
      assertThat(broker.ready(each)).as("left on " + each).isZero();
    }
  }

  /** The same tags are out on all channels. */
  @ParameterizedTest
  @ValueSource(strings = {"accept", "reject"})
  void settlesExactlyWhatWasNamedAndRequeuesTheRestInOrder(String settlement) throws Exception {
    List<String> all = queues("classic", 30, 3);
    open(all);
    List<Delivery> held = receive(30);
    List<Delivery> settled =
        held.stream().filter(one -> all.indexOf(one.queue()) % 3 == 0).toList();

    if (settlement.equals("accept")) {
      receiver.accept(settled);
    } else {
      receiver.reject(settled, "poison");
    }
    receiver.drain(LIMIT);
    receiver.release(held.stream().filter(one -> !settled.contains(one)).toList());
    receiver.close();

    for (int i = 0; i < all.size(); i++) {
      List<String> rest = numbers(i % 3 == 0 ? 2 : 1, 3);
      assertThat(remaining(all.get(i), rest.size())).isEqualTo(rest);
    }
  }

  @Test
  void aReleasedMessageComesAgainOnItsOwnQueueOnly() throws Exception {
    List<String> all = queues("classic", 30, 1);
    open(all);
    List<Delivery> held = receive(30);

    receiver.release(List.of(of(all.get(1), held).get(0), of(all.get(22), held).get(0)));

    assertThat(receive(2)).map(Delivery::queue).containsOnly(all.get(1), all.get(22));
    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
  }

  @Test
  void maintenanceLosesNothing() throws Exception {
    List<String> all = queues("classic", 30, 1);
    open(all);
    List<Delivery> old = receive(30);

    amazon.maintain();
    assertThat(outage().isRetriable()).isTrue();
    receiver.close();
    receiver.open();

    assertThat(receive(30)).map(Delivery::queue).containsExactlyInAnyOrderElementsOf(all);
    receiver.accept(old);
    receiver.close();
    for (String each : all) {
      assertThat(remaining(each, 1)).containsExactly("1");
    }
  }

  /** The stop takes the waiting redeliveries with one further consumer after another. */
  @Test
  void aStopAmidRedeliveriesKeepsTheOrderOnAFullChannel() throws Exception {
    List<String> all = new ArrayList<>(queues("classic", 8, 0));
    declare("quorum");
    publishNumbers(120);
    all.add(queue);
    try (Channel crashing = channel.getConnection().createChannel()) {
      crashing.basicQos(100);
      crashing.basicConsume(queue, false, new DefaultConsumer(crashing));
      Await.until("they are delivered", LIMIT, () -> ready() == 20);
    }
    Await.until("they are requeued", LIMIT, () -> ready() == 120);
    open(all, "max.in.flight.messages", "20");
    List<Delivery> held = receive(1);

    receiver.drain(LIMIT);
    receiver.release(held);
    receiver.close();

    assertThat(remaining(120)).isEqualTo(numbers(1, 120));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLowerLimitIsLearnedFromOneRefusal(int consumers) throws Exception {
    List<String> all = queues("classic", 7, 0);
    amazon.limitConsumersPerChannel(consumers);
    try {
      open(all);
      assertThat(outage()).hasMessageContaining("consumers per channel");
      receiver.close();
      receiver.open();
      for (String each : all) {
        broker.send(each, List.of(each));
      }

      assertThat(bodies(receive(7))).containsExactlyInAnyOrderElementsOf(all);
    } finally {
      amazon.limitConsumersPerChannel(10);
    }
  }

  @Test
  void checksAndReadsMoreQueuesThanAConnectionMayHaveChannels() throws Exception {
    List<String> all = queues("classic", 30, 1);
    Map<String, String> settings = amazon.source(String.join(",", all), amazon.address());
    settings.putAll(Map.of("kafka.topic", "orders", CHANNEL_MAX, "4"));
    assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();

    open(all, CHANNEL_MAX, "4");
    // A further connection only looks for the queues.
    receiver.close();
    receiver.open();

    assertThat(receive(30)).map(Delivery::queue).containsExactlyInAnyOrderElementsOf(all);
  }

  /** Reconnecting for ever would use up the deliveries of a quorum queue's messages. */
  @Test
  void moreQueuesThanAllChannelsCanServeAreRefusedAfterOneAttempt() throws Exception {
    open(queues("classic", 11, 0), CHANNEL_MAX, "2");
    assertThat(outage()).hasMessageContaining("consumers per channel");
    receiver.close();

    assertThatThrownBy(receiver::open)
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isFalse())
        .hasMessageContainingAll("11 queues", "channel_max", "only 10", "tasks.max");
  }

  /** Amazon MQ has no streams, but any broker can have its limit. */
  @Test
  void readsMoreStreamsThanAChannelMayHaveConsumers() throws Exception {
    List<String> all = queues("stream", 12, 40);
    // Far fewer than there are, so each channel has to ask for more.
    open(all, "rabbitmq.stream.offset", "first", "max.in.flight.messages", "24");

    List<Delivery> received = receive(12 * 40);

    for (String each : all) {
      assertThat(bodies(of(each, received))).isEqualTo(numbers(1, 40));
    }
  }

  /** The probes must work where declarations are checked loosely, and default to quorum. */
  @ParameterizedTest
  @ValueSource(strings = {"classic", "quorum"})
  void validationSeesThatAQueueWouldDropWhatIsRejected(String type) throws Exception {
    declare(type);
    Map<String, String> settings = amazon.source(queue, amazon.address());
    settings.put("kafka.topic", "orders");
    assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings)).isEmpty();

    settings.put("poison.policy", "reject");

    assertThat(ConfigErrors.of(new RabbitMqSourceConnector(), settings))
        .map(ConfigErrors::key)
        .containsExactly("poison.policy");
  }

  private List<String> queues(String type, int count, int messages) throws Exception {
    List<String> all = numbers(1, count).stream().map(number -> queue + "-" + number).toList();
    for (String each : all) {
      channel.queueDeclare(each, true, false, false, Map.of("x-queue-type", type));
      broker.send(each, numbers(1, messages));
    }
    return all;
  }

  private void open(List<String> queues, String... pairs) throws Exception {
    Map<String, String> settings = amazon.connection(amazon.address());
    settings.put("rabbitmq.queues", String.join(",", queues));
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    open(settings);
  }

  private List<Delivery> receiveAllThatComes() throws Exception {
    List<Delivery> held = new ArrayList<>();
    List<Delivery> next = receive(1);
    assertThat(next).isNotEmpty();
    while (!next.isEmpty()) {
      held.addAll(next);
      next = receiver.receive(Integer.MAX_VALUE, PLENTY, Duration.ofMillis(50));
    }
    return held;
  }

  private static List<Delivery> of(String queue, List<Delivery> deliveries) {
    return deliveries.stream().filter(one -> one.queue().equals(queue)).toList();
  }

  private static List<String> remaining(String queue, int count) throws Exception {
    Await.until(queue + " has " + count, LIMIT, () -> broker.ready(queue) == count);
    return broker.take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
  }
}
