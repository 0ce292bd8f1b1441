package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.sink.Send;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queues, topics and full addresses of a real broker. */
@SystemTest
class ArtemisDestinationTest extends SenderFixture {
  @Test
  void aQueueMayBeNamedInFull() throws Exception {
    String name = queue + "::" + queue;
    open(Map.of("artemis.queue", name));

    deliver(SendProbe.of(name, Envelopes.of(1).getBytes(UTF_8), List.of()));

    assertThat(takeBodies(1)).isEqualTo(Envelopes.range(1, 2));
  }

  @Test
  void everySubscriptionOfATopicGetsAMessage() throws Exception {
    String topic = queue + "-topic";
    broker.createTopic(topic);
    try (MessageConsumer one = subscribe(topic);
        MessageConsumer two = subscribe(topic)) {
      open(Map.of("artemis.queue", topic, "artemis.routing.type", "multicast"));

      deliver(SendProbe.of(topic, Envelopes.of(1).getBytes(UTF_8), List.of()));

      for (MessageConsumer subscriber : List.of(one, two)) {
        assertThat(subscriber.receive(LIMIT.toMillis()).getBody(String.class))
            .isEqualTo(Envelopes.of(1));
      }
    }
  }

  @Test
  void messagesHaveTheirPriorityAndTimeToLive() throws Exception {
    open(Map.of("artemis.priority", "7", "artemis.time.to.live.ms", "3600000"));

    deliver(probe(Envelopes.of(1)));

    Message message = broker.takeMessages(queue, 1, LIMIT).getFirst();
    assertThat(message.getJMSPriority()).isEqualTo(7);
    assertThat(message.getJMSExpiration()).isPositive();
  }

  /** A broker with default settings accepts such messages, and throws them away. */
  @Test
  void aTopicWithSubscriptionsIsNoQueue() throws Exception {
    String topic = queue + "-topic";
    broker.createTopic(topic);
    try (MessageConsumer subscriber = subscribe(topic)) {
      assertThatThrownBy(() -> open(Map.of("artemis.queue", topic)))
          .isInstanceOfSatisfying(
              BrokerException.class, e -> assertThat(e.setting()).isEqualTo("artemis.queue"));

      open(Map.of("artemis.queue", "${meta.queue}"));
      SendProbe toTopic = SendProbe.of(topic, Envelopes.of(1).getBytes(UTF_8), List.of());
      sender.send(List.of(toTopic, probe(Envelopes.of(2))));

      assertThat(toTopic.outcome(LIMIT))
          .extracting(Outcome::kind, Outcome::reason)
          .containsExactly(Kind.REJECTED, "destination");
      assertThat(takeBodies(1)).isEqualTo(Envelopes.range(2, 3));
      assertThat(subscriber.receiveNoWait()).isNull();
    }
  }

  @Test
  void aMissingQueueIsRejectedByTemplateAndItsNeighboursGoOn() throws Exception {
    broker.neverCreateByUse("nowhere");
    open(Map.of("artemis.queue", "${meta.queue}"));
    SendProbe lost = SendProbe.of("nowhere", Envelopes.of(1).getBytes(UTF_8), List.of());
    SendProbe blank = SendProbe.of(" ", Envelopes.of(2).getBytes(UTF_8), List.of());
    SendProbe taken = probe(Envelopes.of(3));

    sender.send(List.of(lost, blank, taken));

    for (SendProbe rejected : List.of(lost, blank)) {
      assertThat(rejected.outcome(LIMIT))
          .extracting(Outcome::kind, Outcome::reason)
          .containsExactly(Kind.REJECTED, "destination");
    }
    assertThat(taken.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    assertThat(takeBodies(1)).isEqualTo(Envelopes.range(3, 4));
  }

  @Test
  void aRefusalConcernsItsOwnDestinationOnly() throws Exception {
    limitToOne("FAIL");
    List<String> others = List.of(queue + "-1", queue + "-2", queue + "-3");
    for (String other : others) {
      broker.createQueue(other);
    }
    open(Map.of("artemis.queue", "${meta.queue}"));
    fill();
    deliver(toEach(others).toArray(SendProbe[]::new));
    List<Send> all = new ArrayList<>(toEach(others));
    SendProbe refused = probe(Envelopes.of(2));
    all.add(1, refused);

    sender.send(all);

    assertThat(refused.outcome(LIMIT).kind()).isEqualTo(Kind.REFUSED);
    all.remove(refused);
    for (Send taken : all) {
      assertThat(((SendProbe) taken).outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    }
  }

  @Test
  void keepsAProducerForEachOfManyQueuesWithoutAThreadForEach() throws Exception {
    List<String> queues = IntStream.range(0, 120).mapToObj(i -> queue + "-" + i).toList();
    for (String name : queues) {
      broker.createQueue(name);
    }
    open(Map.of("artemis.queue", "${meta.queue}"));

    deliver(toEach(queues).toArray(SendProbe[]::new));
    for (SendProbe alone : toEach(queues)) {
      deliver(alone);
    }

    assertThat(broker.producers())
        .filteredOn(queues::contains)
        .containsExactlyInAnyOrderElementsOf(queues);
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().contains("completion"))
        .hasSizeLessThan(5);
    for (String name : queues) {
      assertThat(broker.unsettled(name)).isEqualTo(2);
    }
  }

  @Test
  void aFullAddressThatFailsIsRefused() throws Exception {
    limitToOne("FAIL");
    open(Map.of());
    fill();

    SendProbe refused = probe(Envelopes.of(1));
    sender.send(List.of(refused));

    assertThat(refused.outcome(LIMIT))
        .extracting(Outcome::kind, Outcome::reason)
        .containsExactly(Kind.REFUSED, "queue_full");
    assertThat(losses).isEmpty();
  }

  @Test
  void aFullAddressThatBlocksIsRetriedAndHoldsUpNoOther() throws Exception {
    limitToOne("BLOCK");
    String other = queue + "-other";
    broker.createQueue(other);
    open(Map.of("artemis.queue", "${meta.queue}", "send.timeout.ms", "2000"));
    fill();
    SendProbe first = probe(Envelopes.of(1));
    SendProbe second = probe(Envelopes.of(2));
    SendProbe elsewhere = SendProbe.of(other, Envelopes.of(3).getBytes(UTF_8), List.of());

    // What credit there is from before is used up.
    while (!first.isDone()) {
      SendProbe next = probe(Envelopes.of(0));
      sender.send(List.of(next));
      if (next.outcome(LIMIT).kind() == Kind.RETRY) {
        sender.send(List.of(first, second, elsewhere));
      }
    }

    assertThat(first.outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    assertThat(second.outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    assertThat(elsewhere.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
    assertThat(losses).isEmpty();
    drain();
    SendProbe later = probe(Envelopes.of(4));
    deliver(later);
    assertThat(takeBodies(1)).isEqualTo(Envelopes.range(4, 5));
  }

  /** A wait for the send timeout would outlast the test. */
  @Test
  @Timeout(60)
  void doesNotWaitForTheCreditOfAFullAddressBesideOthers() throws Exception {
    limitToOne("BLOCK");
    String other = queue + "-other";
    broker.createQueue(other);
    open(Map.of("artemis.queue", "${meta.queue}", "send.timeout.ms", "3600000"));
    List<SendProbe> full = numbered(0, 3_000);
    List<SendProbe> healthy = toEach(Collections.nCopies(3_000, other));

    deliver(toEach(List.of(other)).get(0), probe(Envelopes.of(0)));
    sender.send(sends(full));
    for (int retry = 0; retry < 100; retry++) {
      sender.send(List.of(probe(Envelopes.of(0))));
    }
    deliver(healthy.toArray(SendProbe[]::new));

    int sent = 0;
    while (full.get(sent).outcome(LIMIT).kind() == Kind.SENT) {
      sent++;
    }
    assertThat(full.get(2_999).outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    assertThat(broker.ready(queue)).isEqualTo(sent + 1);
    assertThat(losses).isEmpty();
  }

  /** Even where credit comes back in the middle of the list. */
  @Test
  void nothingOvertakesAMessageWithoutCredit() throws Exception {
    limitToOne("BLOCK");
    open(Map.of("send.timeout.ms", "2000"));
    fill();
    SendProbe last = probe(Envelopes.of(0));
    while (!last.isDone() || last.outcome(LIMIT).kind() != Kind.RETRY) {
      last = probe(Envelopes.of(0));
      sender.send(List.of(last));
    }
    SendProbe behind = probe(Envelopes.of(2));
    SendProbe first = probe(Envelopes.of(1));
    first.whenDone(this::drain);

    sender.send(List.of(first, behind));

    assertThat(first.outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    assertThat(behind.outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    assertThat(broker.ready(queue)).isZero();
  }

  /** The broker's credit ends in the middle of what is written together. */
  @Test
  void aBatchBeyondTheCreditIsSentUpToItAndTheRestIsRetried() throws Exception {
    limitToOne("BLOCK");
    open(Map.of("send.timeout.ms", "2000"));
    List<SendProbe> probes = numbered(0, 5_000);

    sender.send(sends(probes));

    int sent = 0;
    while (probes.get(sent).outcome(LIMIT).kind() == Kind.SENT) {
      sent++;
    }
    assertThat(sent).isGreaterThan(1);
    for (SendProbe rest : probes.subList(sent, probes.size())) {
      assertThat(rest.outcome(LIMIT).kind()).isEqualTo(Kind.RETRY);
    }
    assertThat(losses).isEmpty();
    assertThat(broker.ready(queue)).isEqualTo(sent);
    assertThat(takeBodies(sent)).isEqualTo(Envelopes.range(0, sent));
  }

  /**
   * Lets the queue's address hold one message, as an administrator would.
   *
   * @param policy what happens when it is full: FAIL or BLOCK
   */
  private void limitToOne(String policy) throws JMSException {
    broker.configure(queue, Map.of("maxSizeMessages", 1, "addressFullMessagePolicy", policy));
  }

  /** Subscribes to a topic until the consumer is closed. */
  private static MessageConsumer subscribe(String topic) throws JMSException {
    return broker.session().createConsumer(broker.session().createTopic(topic));
  }

  private static List<SendProbe> toEach(List<String> queues) {
    return queues.stream()
        .map(name -> SendProbe.of(name, Envelopes.of(1).getBytes(UTF_8), List.of()))
        .toList();
  }

  /** One message makes the address full. */
  private void fill() throws Exception {
    deliver(probe(Envelopes.of(0)));
  }

  /** Takes all that is there, as a consumer would. */
  private void drain() {
    try {
      broker.take(queue, Math.toIntExact(broker.ready(queue)), LIMIT);
    } catch (JMSException e) {
      throw new AssertionError("the test's own client failed", e);
    }
  }
}
