package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.source.Delivery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages and queues that are not as a source would like them, on a real broker. */
class OddQueuesTest extends ReceiverFixture {
  private static final int MIB = 1024 * 1024;

  /** Each of them makes the client end the connection when it decodes the message. */
  @Test
  void headersThatTheClientCannotDecodeComeWithTheirMessage() throws Exception {
    declare("classic");
    Map<String, OddMessage> odd = broker.oddMessages();
    odd.get("a header with a number as PHP writes it").send(queue, "number");
    odd.get("a header with tables in each other").send(queue, "deep");
    open(Map.of());

    List<Delivery> received = receive(2);

    assertThat(bodies(received)).containsExactly("number", "deep");
    assertThat(received.get(0).headers()).containsExactly(new NativeHeader("odd", 7L));
    Object value = received.get(1).headers().get(0).value();
    while (value instanceof Map<?, ?> table) {
      value = table.values().iterator().next();
    }
    assertThat(value).as("what lies too deep, as it is on the wire").isInstanceOf(byte[].class);
  }

  /** Without an offset it would be read from where the last message is. */
  @ParameterizedTest
  @ValueSource(strings = {"stream", "quorum"})
  void whetherQueuesAreStreamsIsForTheSettingsToSay(String type) throws Exception {
    declare(type);
    Map<String, String> wrong =
        type.equals("stream") ? Map.of() : Map.of("rabbitmq.stream.offset", "first");

    assertThatThrownBy(() -> open(wrong))
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> {
              assertThat(e.setting()).isEqualTo("rabbitmq.stream.offset");
              assertThat(e).hasMessageContaining(queue).hasMessageContaining("stream");
            });
  }

  /** A pause of the connector would delete it with all that is in it. */
  @Test
  void aQueueThatDeletesItselfIsRefusedByName() throws Exception {
    channel.queueDeclare(queue, false, false, true, null);

    assertThatThrownBy(() -> open(Map.of()))
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> {
              assertThat(e.setting()).isEqualTo("rabbitmq.queues");
              assertThat(e).hasMessageContaining(queue).hasMessageContaining("auto-delete");
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"poison.policy", "oversize.policy", "dropped.records"})
  void nothingIsRejectedOnAQueueThatWouldDropIt(String policy) throws Exception {
    declare("classic");

    assertThatThrownBy(() -> open(Map.of(policy, "reject")))
        .isInstanceOfSatisfying(
            BrokerException.class,
            e -> {
              assertThat(e.setting()).isEqualTo(policy);
              assertThat(e).hasMessageContaining(queue).hasMessageContaining("dead-letter");
            });
    open(Map.of(policy, "reject", "rabbitmq.dead.letters.by.policy", "true"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "quorum", "transient"})
  void aQueueWithADeadLetterExchangeMayRejectWhateverElseItIs(String kind) throws Exception {
    Map<String, Object> arguments = new HashMap<>();
    arguments.put("x-dead-letter-exchange", "amq.fanout");
    arguments.put("x-expires", 600_000);
    arguments.put("x-message-ttl", 60_000);
    boolean durable = !kind.equals("transient");
    if (durable) {
      arguments.put("x-queue-type", kind);
    }
    channel.queueDeclare(queue, durable, false, false, arguments);

    open(Map.of("poison.policy", "reject"));

    publishNumbers(1);
    assertThat(receive(1)).hasSize(1);
  }

  /** A prefetch made for small messages lets the broker push a hundred times the bound. */
  @Test
  void largeMessagesAfterSmallOnesDoNotFillTheMemory() throws Exception {
    declare("classic");
    publishNumbers(400);
    for (int i = 0; i < 100; i++) {
      broker.publish(queue, null, new byte[MIB]);
    }
    open(Map.of("max.in.flight.messages", "500", "max.in.flight.bytes", "" + 8 * MIB));
    List<Delivery> small = new ArrayList<>();
    while (small.size() < 400) {
      List<Delivery> received = receiver.receive(400 - small.size(), 8 * MIB, WAIT);
      receiver.accept(received);
      small.addAll(received);
    }

    // As the engine does, which stops when its bytes are used up. A quarter of them may stay free
    // until something is settled, see Prefetch.
    List<Delivery> large = new ArrayList<>();
    while (large.size() < 5) {
      large.addAll(receiver.receive(100, (8L - large.size()) * MIB, WAIT));
    }

    assertThat(bodies(small)).containsExactlyElementsOf(numbers(1, 400));
    receiver.suspend();
    Await.until("the others are in the queue", LIMIT, () -> ready() >= 100 - 8 - 8);
    receiver.accept(large);
    for (int left = 100 - large.size(); left > 0; ) {
      List<Delivery> more = receiver.receive(left, 8 * MIB, WAIT);
      receiver.accept(more);
      left -= more.size();
    }
  }

  @Test
  void silenceIsSuspiciousOnlyWhileMessagesAreReady() throws Exception {
    declare("classic");
    open(Map.of());
    assertThat(receiver.mayBeStalled()).isFalse();

    publishNumbers(1);

    assertThat(receiver.mayBeStalled()).isTrue();
  }
}
