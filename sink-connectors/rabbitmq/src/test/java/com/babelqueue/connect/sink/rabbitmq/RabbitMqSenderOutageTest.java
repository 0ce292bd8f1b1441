package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.sink.OutboundMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the sender makes of a broker that refuses, goes away, or stops reading. */
@SystemTest
class RabbitMqSenderOutageTest extends SenderFixture {
  private static final int MIB = 1024 * 1024;

  @Test
  void aDroppedConnectionIsAnOutageAndNothingUnconfirmedHasAnOutcome() throws Exception {
    broker.createQueue(queue);
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", broker.address().getPort())) {
      open(Map.of("rabbitmq.uri", "amqp://127.0.0.1:" + proxy.port()));
      SendProbe before = probe(0);
      send(before);
      assertThat(outcome(before).kind()).isEqualTo(Kind.SENT);

      proxy.stall();
      SendProbe during = probe(1);
      send(during);
      proxy.dropConnections();

      assertThat(lost().isRetriable()).isTrue();
      assertThat(during.isDone()).isFalse();
      assertThatThrownBy(() -> send(probe(2)))
          .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
      sender.close();
      proxy.unstall();
      reopen();
      SendProbe after = probe(1);
      send(after);
      assertThat(outcome(after).kind()).isEqualTo(Kind.SENT);
      assertThat(bodies(queue, 2)).containsExactly(Envelopes.of(0), Envelopes.of(1));
    }
  }

  /** A write into a full socket could wait for as long as a broker's alarm lasts. */
  @Test
  void aBrokerThatDoesNotReadHoldsNoWriteForEver() throws Exception {
    broker.createQueue(queue);
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", broker.address().getPort())) {
      open(Map.of("rabbitmq.uri", "amqp://127.0.0.1:" + proxy.port(), "send.timeout.ms", "500"));
      proxy.stall();
      // More than the proxy's 16 MiB and the sockets' buffers, which Linux lets grow to 36 MiB.
      byte[] large = Envelopes.of(0).replace("ğ", "x".repeat(64 * MIB)).getBytes(UTF_8);

      assertThatThrownBy(() -> send(SendProbe.of(queue, large, List.of())))
          .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
      sender.close();
    }
  }

  @Test
  void aClosedSenderOpensAgain() throws Exception {
    broker.createQueue(queue);
    open(Map.of());
    sender.close();
    sender.close();
    reopen();
    SendProbe probe = probe(1);

    send(probe);

    assertThat(outcome(probe).kind()).isEqualTo(Kind.SENT);
    assertThat(isIntact()).as("closing is no loss").isTrue();
  }

  /** The client fails over them only after it has counted the message as published. */
  @Test
  void headersOneByteTooLargeForAFrameBreakNothing() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.property.reply.to", "r".repeat(250)));
    List<SendProbe> probes = new ArrayList<>();
    for (int length = 130_300; length < 131_072; length += 50) {
      NativeHeader header = new NativeHeader("h", "x".repeat(length));
      probes.add(SendProbe.of(queue, Envelopes.of(1).getBytes(UTF_8), List.of(header)));
    }

    sender.send(List.copyOf(probes));

    assertThat(kinds(probes)).containsOnly(Kind.SENT, Kind.REJECTED);
    assertThat(isIntact()).isTrue();
  }

  @Test
  void theBrokersOwnSizeLimitIsLearnedFromItsRefusal() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.max.message.bytes", Integer.toString(200 * MIB)));
    byte[] large = new byte[128 * MIB + 1];

    sender.send(List.of(raw(large)));

    assertThat(lost().isRetriable()).isTrue();
    sender.close();
    reopen();
    SendProbe again = raw(large);
    SendProbe small = probe(1);
    send(again, small);
    assertThat(outcome(again).kind()).isEqualTo(Kind.REJECTED);
    assertThat(outcome(again).reason()).isEqualTo("too_large");
    assertThat(outcome(again).detail())
        .contains((broker.isVersion3() ? 128 : 16) * MIB + " allowed");
    assertThat(outcome(small).kind()).isEqualTo(Kind.SENT);
  }

  private SendProbe raw(byte[] body) {
    return SendProbe.of(OutboundMessage.to(queue, body, "orders-0@0").build());
  }

  @Test
  void whileTheBrokerReadsNothingEverythingIsToBeTriedAgain() throws Exception {
    broker.createQueue(queue);
    open(Map.of());
    SendProbe held = probe(0);
    broker.setMemoryAlarm(true);
    try {
      // A client is told of the alarm once it publishes.
      send(held);
      Outcome outcome =
          Await.value(
              "the sender knows",
              LIMIT,
              () -> {
                SendProbe next = probe(1);
                send(next);
                return next.isDone() ? Optional.of(outcome(next)) : Optional.empty();
              });

      assertThat(outcome.kind()).isEqualTo(Kind.RETRY);
      assertThat(outcome.reason()).contains("low on memory");
      assertThat(held.isDone()).isFalse();
    } finally {
      broker.setMemoryAlarm(false);
    }
    assertThat(outcome(held).kind()).isEqualTo(Kind.SENT);
    SendProbe after = probe(2);
    send(after);
    assertThat(outcome(after).kind()).isEqualTo(Kind.SENT);
  }

  @Test
  void whatTheSettingsFixMustExist() throws Exception {
    broker.createQueue(queue);

    assertThat(refusal(Map.of("rabbitmq.queue", "nowhere"))).isEqualTo("rabbitmq.queue");
    assertThat(refusal(Map.of("rabbitmq.exchange", "nowhere"))).isEqualTo("rabbitmq.exchange");
    assertThat(refusal(Map.of("rabbitmq.password", "wrong"))).isEqualTo("rabbitmq.password");
    assertThat(refusal(Map.of("rabbitmq.virtual.host", "nowhere")))
        .isEqualTo("rabbitmq.virtual.host");
    assertThat(refusal(Map.of("rabbitmq.delay", "exchange", "rabbitmq.delay.exchange", "nowhere")))
        .isEqualTo("rabbitmq.delay.exchange");
    // It is there, but it delays nothing.
    assertThat(refusal(Map.of("rabbitmq.delay", "exchange", "rabbitmq.delay.exchange", queue)))
        .isEqualTo("rabbitmq.delay.exchange");
    assertThat(refusal(Map.of("rabbitmq.queue", "nowhere", "rabbitmq.queue.declare", "none")))
        .isEqualTo("opened");
  }

  private String refusal(Map<String, String> more) {
    try (RabbitMqSender refused = new RabbitMqSender(config(more))) {
      refused.open(e -> {});
      return "opened";
    } catch (BrokerException e) {
      return e.setting();
    }
  }

  @Test
  void aFixedExchangeThatIsDeletedIsAMistake() throws Exception {
    channel.exchangeDeclare(queue, "fanout", true);
    open(Map.of("rabbitmq.exchange", queue));
    channel.exchangeDelete(queue);

    send(probe(1));

    assertThat(lost().setting()).isEqualTo("rabbitmq.exchange");
  }

  @Test
  void anExchangeOfARecordThatIsDeletedIsAnOutageUntilItIsFoundMissing() throws Exception {
    channel.exchangeDeclare(queue, "fanout", true);
    open(Map.of("rabbitmq.exchange", "${topic}"));
    SendProbe unbound = probe(0);
    send(unbound);
    assertThat(outcome(unbound).reason()).isEqualTo("no_route");
    channel.exchangeDelete(queue);

    send(probe(1));

    assertThat(lost().isRetriable()).isTrue();
    sender.close();
    reopen();
    SendProbe again = probe(1);
    send(again);
    assertThat(outcome(again).reason()).isEqualTo("no_exchange");
  }
}
