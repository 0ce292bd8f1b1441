package com.babelqueue.connect.source.sqs;

import static com.babelqueue.connect.source.sqs.OpenReceiver.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the receiver tells a real broker about messages, and what the broker then does. */
@SystemTest
class SqsSettlementTest {
  private static SqsTestBroker broker;

  private OpenReceiver receiver;

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @AfterEach
  void close() {
    if (receiver != null) {
      receiver.close();
    }
  }

  @Test
  void manyMessagesAreDeletedInBatchesAndABogusHandleIsReportedByItself() throws Exception {
    broker.createQueue("deleted", 30);
    broker.send("deleted", OpenReceiver.bodies(44));
    open("deleted", SqsSourceConfig.SETTLE_THREADS.key(), "3");
    List<Delivery> received = receiver.receiveAll(44);
    Delivery bogus =
        Delivery.read(
            "deleted",
            new Receipt(Receipt.of(received.getFirst()).queue(), "bogus", 0, 0),
            receiver.get().epoch(),
            reading -> reading.body(new byte[0]));
    received.add(17, bogus);

    List<Unsettled> unsettled = receiver.get().accept(received);

    assertThat(unsettled).containsExactly(new Unsettled(bogus, "ReceiptHandleIsInvalid"));
    assertThat(broker.unsettled("deleted")).isZero();
  }

  @Test
  void aReleasedMessageIsVisibleAtOnceAndCounted() throws Exception {
    broker.createQueue("released", 600);
    broker.send("released", List.of("again"));
    open("released");
    List<Delivery> received = receiver.receive(1);

    assertThat(receiver.get().release(received)).isEmpty();

    Delivery second = receiver.receive(1).getFirst();
    assertThat(OpenReceiver.body(second)).isEqualTo("again");
    assertThat(second.attemptsField()).isEqualTo("2");
    assertThat(second.deliveryCount()).isEqualTo(2);
    assertThat(broker.unsettled("released")).isEqualTo(1);
  }

  @Test
  void aHandleSurvivesAReconnect() throws Exception {
    broker.createQueue("reconnected", 600);
    broker.send("reconnected", List.of("x"));
    open("reconnected");
    List<Delivery> received = receiver.receive(1);

    receiver.get().close();
    receiver.get().open();

    assertThat(received.getFirst().epoch()).isEqualTo(receiver.get().epoch());
    assertThat(receiver.get().accept(received)).isEmpty();
    assertThat(broker.unsettled("reconnected")).isZero();
  }

  @Test
  void aRenewedMessageStaysInvisibleBeyondItsFirstTimeout() throws Exception {
    broker.createQueue("renewed", 600);
    broker.createQueue("renewed-control", 600);
    open("renewed,renewed-control", SqsSourceConfig.VISIBILITY_TIMEOUT.key(), "2");
    broker.send("renewed", List.of("kept"));
    broker.send("renewed-control", List.of("let go"));
    List<Delivery> received = receiver.receiveAll(2);
    receiver.get().suspend();

    // The control proves that the first timeout is over; the other one is renewed on the way.
    Await.until(
        "the control message is visible again",
        LIMIT,
        () -> {
          assertThat(
                  receiver
                      .get()
                      .renew(
                          received.stream().filter(one -> one.queue().equals("renewed")).toList()))
              .isEmpty();
          return broker.ready("renewed-control") == 1;
        });

    assertThat(receiver.get().lockDuration()).isEqualTo(Duration.ofSeconds(2));
    assertThat(broker.ready("renewed")).isZero();
    assertThat(broker.unsettled("renewed")).isEqualTo(1);
  }

  @Test
  void aRejectedMessageIsLeftToTheRedrivePolicy() throws Exception {
    broker.createQueue("rejected-dead", 30);
    broker.createQueue("rejected", 1, "rejected-dead", 2);
    broker.send("rejected", List.of("poison"));
    open("rejected");
    try (LogCapture log = LogCapture.of("Rejected messages stay in queue rejected")) {
      receiver.get().reject(receiver.receive(1), "invalid_json");

      assertThat(broker.unsettled("rejected")).as("neither deleted nor moved by us").isEqualTo(1);
      receiver.get().reject(receiver.receive(1), "invalid_json");
      Await.until(
          "the broker moves the message",
          LIMIT,
          () -> {
            receiver.receive(1, Duration.ofMillis(100));
            return broker.unsettled("rejected-dead") == 1;
          });
      assertThat(log.lines()).as("said once").hasSize(1).noneMatch(line -> line.contains("none"));
    }
    assertThat(broker.take("rejected-dead", 1, LIMIT))
        .extracting(NativeMessage::text)
        .containsExactly("poison");
  }

  @Test
  void aBrokenCallAmongSeveralDoesNotVoidTheOthers() throws Exception {
    broker.createQueue("partly", 600);
    broker.send("partly", OpenReceiver.bodies(20));
    open("partly");
    List<Delivery> received = receiver.receiveAll(20);
    broker.createQueue("partly-gone", 600);
    broker.send("partly-gone", List.of("x"));
    List<Delivery> ofGone;
    try (OpenReceiver other = OpenReceiver.of(broker, "partly-gone")) {
      ofGone = other.receive(1);
    }
    broker.deleteQueue("partly-gone");
    received.addAll(ofGone);

    assertThat(receiver.get().accept(received)).extracting(Unsettled::delivery).isEqualTo(ofGone);
    assertThat(broker.unsettled("partly")).as("the calls for the other queue went out").isZero();
  }

  @Test
  void aRenewalAsksForNoMoreThanIsLeftOfTwelveHours() throws Exception {
    AtomicLong ticker = new AtomicLong();
    List<Delivery> received = receiveOne("half-a-day", ticker);
    Duration call = OpenReceiver.config(broker, "half-a-day").settings().requestTimeout();
    ticker.set(Duration.ofHours(12).minus(call).minusSeconds(1).toNanos());

    assertThat(receiver.get().renew(received)).isEmpty();

    assertThat(receiver.receive(1))
        .as("long before its 600 s are over")
        .extracting(Delivery::deliveryCount)
        .containsExactly(2);
    ticker.set(Duration.ofHours(12).toNanos());
    assertThat(receiver.get().renew(received))
        .extracting(Unsettled::reason)
        .containsExactly("SQS hides a message for 12 hours at most");
  }

  /** The test's clock passes the timeout; at the broker the handle would still work. */
  @Test
  void aTaskThatWasFrozenBeyondTheVisibilityTimeoutReleasesNothing() throws Exception {
    AtomicLong ticker = new AtomicLong();
    List<Delivery> received = receiveOne("frozen", ticker);
    receiver.get().drain(LIMIT);
    ticker.set(Duration.ofSeconds(601).toNanos());

    assertThat(receiver.get().release(received)).isEmpty();

    assertThat(broker.ready("frozen")).isZero();
  }

  private List<Delivery> receiveOne(String queue, AtomicLong ticker) throws BrokerException {
    broker.createQueue(queue, 600);
    broker.send(queue, List.of("x"));
    receiver = OpenReceiver.of(new SqsReceiver(OpenReceiver.config(broker, queue), ticker::get));
    return receiver.receive(1);
  }

  private void open(String queues, String... pairs) throws BrokerException {
    receiver = OpenReceiver.of(broker, queues, pairs);
  }
}
