package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SQS throttles, denies and lacks what the settings name. */
@SystemTest
class SqsRefusalsTest {
  private static final String DELETE = "DeleteMessageBatch";
  private static final String THROTTLED = "RequestThrottled";

  private static SqsTestBroker broker;

  private SqsGateway gateway;

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @BeforeEach
  void openGateway() {
    gateway = broker.gateway();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void oneThrottledQueueHoldsUpNoOtherAndNoConnection() throws Exception {
    broker.createQueue("busy");
    broker.createQueue("calm");
    gateway.refuseAll("ReceiveMessage", "busy", THROTTLED);
    try (OpenReceiver receiver = open("busy,calm")) {
      broker.send("busy", List.of("later"));
      for (int i = 0; i < 3; i++) {
        broker.send("calm", List.of("now"));
        List<Delivery> received = receiver.receive(1);
        assertThat(received).extracting(Delivery::queue).containsExactly("calm");
        assertThat(receiver.get().accept(received)).isEmpty();
      }

      gateway.refuseNoMore();

      assertThat(receiver.receive(1)).extracting(OpenReceiver::body).containsExactly("later");
    }
  }

  /** Each call in vain counts as a delivery, so the redrive policy would have them in the end. */
  @Test
  void largeMessagesArriveOverASlowLine() throws Exception {
    broker.createQueue("far", 2);
    broker.send("far", Collections.nCopies(10, "n".repeat(25_000)));
    gateway.slowDownTo(30_000);
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker, "far", "sqs.endpoint", gateway.endpoint(), "sqs.request.timeout.ms", "3000")) {
      assertThat(receivedOverReconnects(receiver)).isNotEmpty();
    }
  }

  private static List<Delivery> receivedOverReconnects(OpenReceiver receiver) throws Exception {
    for (int calls = 0; calls < 4; calls++) {
      try {
        return receiver.receive(100, Duration.ofSeconds(30));
      } catch (BrokerException e) {
        receiver.get().close();
        receiver.get().open();
      }
    }
    return List.of();
  }

  @Test
  void throttledDeletionsAreNoLostConnection() throws Exception {
    broker.createQueue("kept");
    broker.send("kept", List.of("again"));
    // They are repeated for one timeout.
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker, "kept", "sqs.endpoint", gateway.endpoint(), "sqs.request.timeout.ms", "5000")) {
      List<Delivery> received = receiver.receive(1);
      gateway.refuseAll(DELETE, "kept", THROTTLED);

      assertThat(receiver.get().accept(received))
          .containsExactly(new Unsettled(received.getFirst(), THROTTLED));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "InternalError, 1, 0",
    "InternalError, 2, 0",
    "InternalError, 3, 1",
    "InternalFailure, 1, 0",
    "ServiceUnavailable, 1, 0",
    "ReceiptHandleIsInvalid, 1, 1"
  })
  void repeatsTheEntryOfADeleteThatFailedInsideSqs(String code, int failures, int left)
      throws Exception {
    String queue = code + failures;
    broker.createQueue(queue, 600);
    broker.send(queue, OpenReceiver.bodies(3));
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker, queue, "sqs.endpoint", gateway.endpoint(), "sqs.request.timeout.ms", "60000")) {
      List<Delivery> received = receiver.receiveAll(3);
      // Each refusal needs a text of its own.
      for (int i = 0; i < failures; i++) {
        gateway.refuseEntry(Receipt.of(received.get(1)).handle().substring(i), false, code);
      }

      assertThat(receiver.get().accept(received)).hasSize(left);
      assertThat(broker.unsettled(queue)).isEqualTo(left);
    }
  }

  /** Giving the response up would hide the message for ten minutes, and count a receive. */
  @Test
  void aResponseThatTakesLongerThanTheRequestTimeoutIsStillUsed() throws Exception {
    broker.createQueue("late", 600);
    broker.send("late", List.of("x"));
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker, "late", "sqs.endpoint", gateway.endpoint(), "sqs.request.timeout.ms", "4000")) {
      gateway.answerNextLate("ReceiveMessage", Duration.ofMillis(5_500));
      List<Delivery> received = receiver.receiveAll(1);
      gateway.answerNextLate(DELETE, Duration.ofSeconds(30));

      // The first attempt has deleted it, so the emulator may call its handle invalid.
      receiver.get().accept(received);

      assertThat(received).extracting(Delivery::deliveryCount).containsExactly(1);
      assertThat(broker.unsettled("late")).isZero();
    }
  }

  @Test
  void deletesBeyondTheFifoQuotaAreRepeated() throws Exception {
    broker.createQueue("quota.fifo", 600);
    broker.send("quota.fifo", OpenReceiver.bodies(100), number -> "group-" + number);
    try (OpenReceiver receiver =
        OpenReceiver.of(
            broker,
            "quota.fifo",
            "sqs.endpoint",
            gateway.endpoint(),
            "sqs.request.timeout.ms",
            "60000")) {
      List<Delivery> received = new ArrayList<>();
      Await.until(
          "all are received",
          OpenReceiver.LIMIT,
          () -> {
            received.addAll(receiver.receive(100, Duration.ofSeconds(1)));
            return received.size() == 100;
          });
      receiver.get().drain(OpenReceiver.LIMIT);
      // The second lasts until each call beyond the quota has had the SDK's three attempts.
      gateway.quotas().ticker(() -> gateway.quotas().throttled() < 15 ? 0 : System.nanoTime());
      gateway.quotas().fifoCallsPerSecond(5);

      assertThat(receiver.get().accept(received)).isEmpty();

      assertThat(broker.unsettled("quota.fifo")).isZero();
      assertThat(gateway.quotas().throttled()).isGreaterThanOrEqualTo(15);
    }
  }

  @Test
  void sqsGrantsTheLastRenewalBeforeTwelveHoursAreOver() throws Exception {
    AtomicLong ticker = new AtomicLong();
    gateway.quotas().ticker(ticker::get);
    broker.createQueue("half-a-day", 600);
    broker.send("half-a-day", List.of("x"));
    try (OpenReceiver receiver =
        OpenReceiver.of(new SqsReceiver(config("half-a-day"), ticker::get))) {
      List<Delivery> received = receiver.receive(1);
      ticker.set(Duration.ofHours(12).minusMinutes(5).toNanos());
      assertThat(receiver.get().renew(received)).isEmpty();

      gateway.quotas().ticker(() -> Duration.ofHours(12).toNanos());
      assertThat(receiver.get().renew(received))
          .as("where SQS has counted more time")
          .extracting(Unsettled::reason)
          .containsExactly("InvalidParameterValue");
    }
  }

  @Test
  void validationNoticesThatMessagesMayNotBeDeleted() {
    broker.createQueue("undeletable");

    assertThat(errors("undeletable")).isEmpty();
    gateway.refuseAll(DELETE, "undeletable", "AccessDeniedException");
    assertThat(errors("undeletable")).containsExactly("sqs.access.key.id");
  }

  @Test
  void warnsOnceThatPayloadsStayInS3() throws Exception {
    broker.createQueue("pointers");
    for (String body : List.of("a", "b")) {
      broker.send("pointers", NativeMessage.of(body, Map.of("ExtendedPayloadSize", "300000")));
    }
    try (LogCapture log = LogCapture.of("payload stays in S3");
        OpenReceiver receiver = open("pointers")) {
      assertThat(receiver.receiveAll(2))
          .extracting(OpenReceiver::body)
          .containsExactlyInAnyOrder("a", "b");
      assertThat(log.lines()).hasSize(1);
    }
  }

  @Test
  void validationWarnsThatVisibilityMayNotBeChanged() {
    broker.createQueue("unrenewable");
    try (LogCapture log = LogCapture.of("Grant sqs:ChangeMessageVisibility")) {
      assertThat(errors("unrenewable")).isEmpty();
      assertThat(log.lines()).isEmpty();

      gateway.refuseAll("ChangeMessageVisibilityBatch", "unrenewable", "AccessDeniedException");

      assertThat(errors("unrenewable")).isEmpty();
      assertThat(log.lines()).singleElement().asString().contains("queue unrenewable");
    }
  }

  @Test
  void validationNoticesThatRejectedMessagesWouldComeForEver() {
    broker.createQueue("dead");
    broker.createQueue("without-redrive");
    broker.createQueue("with-redrive", 30, "dead", 3);

    assertThat(errors("without-redrive", "poison.policy", "reject"))
        .containsExactly("poison.policy");
    assertThat(errors("with-redrive", "poison.policy", "reject")).isEmpty();
  }

  @Test
  void validationLooksForTheQueueAtTheBroker() {
    broker.createQueue("there");

    assertThat(errors("there,missing")).containsExactly("sqs.queues");
    assertThat(errors("there", "sqs.endpoint", "http://127.0.0.1:1"))
        .containsExactly("sqs.endpoint");
  }

  @ParameterizedTest
  @ValueSource(strings = {"AccessDeniedException", "KmsAccessDenied"})
  void aMatchedQueueThatRefusesReceivesIsSkipped(String code) throws Exception {
    broker.createQueue("found-bad");
    broker.createQueue("found-good");
    gateway.refuseAll("ReceiveMessage", "found-bad", code);
    SqsReceiver matching = new SqsReceiver(config("found-example"), System::nanoTime);
    matching.read(config("found-bad,found-good"));

    try (LogCapture log = LogCapture.of("Queue found-bad cannot be read");
        OpenReceiver receiver = OpenReceiver.of(matching)) {
      Await.until(
          "it is reported",
          OpenReceiver.LIMIT,
          () -> receiver.receive(10, Duration.ofMillis(100)).isEmpty() && !log.lines().isEmpty());
      broker.send("found-good", List.of("flows"));

      assertThat(receiver.receiveAll(1)).extracting(OpenReceiver::body).containsExactly("flows");
    }
  }

  /** SQS asks KMS only for a receive that finds messages. */
  @ParameterizedTest
  @CsvSource({"sealed, sealed, KmsAccessDenied", "locked, 'locked,clear', KMS.DisabledException"})
  void onlyAMessageEndsARefusalOfKms(String queue, String queues, String code) throws Exception {
    List.of(queues.split(",", -1)).forEach(broker::createQueue);
    gateway.refuseAll("ReceiveMessage", queue, code);
    try (OpenReceiver receiver = open(queues)) {
      if (queue.equals(queues)) {
        assertThatThrownBy(() -> receiver.receiveAll(1))
            .isInstanceOfSatisfying(
                BrokerException.class, e -> assertThat(e.isOnlyWithMessages()).isTrue());
      } else {
        pollUntil(receiver, () -> !receiver.get().unreadable().isEmpty());
      }
      receiver.get().close();
      gateway.refuseNoMore();
      receiver.get().open();

      pollUntil(receiver, () -> gateway.receives(queue) >= 3);
      assertThat(receiver.get().unreadable()).containsOnlyKeys(queue);
      assertThat(receiver.get().unreadable().get(queue)).contains(code, "kms:Decrypt");

      broker.send(queue, List.of("readable"));
      assertThat(receiver.receiveAll(1)).extracting(OpenReceiver::body).containsExactly("readable");
      assertThat(receiver.get().unreadable()).isEmpty();
    }
  }

  private static void pollUntil(OpenReceiver receiver, BooleanSupplier done) {
    Await.until(
        "the polls have had their effect",
        OpenReceiver.LIMIT,
        () -> receiver.receive(10, Duration.ofMillis(100)).isEmpty() && done.getAsBoolean());
  }

  @Test
  void aQueueThatCannotBeCheckedForDeadLettersHidesNoOther() throws Exception {
    broker.createQueue("listed-denied");
    broker.createQueue("listed-good");
    gateway.refuseAll("ListDeadLetterSourceQueues", "listed-denied", "AccessDeniedException");

    Map<String, SkipReason> skipped = new HashMap<>();
    assertThat(
            new SqsQueueListing()
                .withoutDeadLetters(
                    config("any"),
                    List.of("listed-denied", "listed-gone", "listed-good"),
                    skipped::put))
        .containsExactly("listed-good");
    assertThat(skipped).isEqualTo(Map.of("listed-denied", SkipReason.UNCHECKED));
  }

  @Test
  void aQueueWithoutVisibilityTimeoutIsThatQueuesFault() {
    broker.createQueue("visible", 0);

    assertThatThrownBy(() -> new SqsSourceConnector().tryConnection(config("visible")))
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isOfPlace()).isTrue());
  }

  private SqsSourceConfig config(String queues) {
    return OpenReceiver.config(broker, queues, "sqs.endpoint", gateway.endpoint());
  }

  /** The keys at fault. */
  private List<String> errors(String queues, String... pairs) {
    Map<String, String> props = broker.source(queues, broker.address());
    props.put("name", "test");
    props.put("sqs.endpoint", gateway.endpoint());
    props.put("kafka.topic", "orders");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return ConfigErrors.of(new SqsSourceConnector(), props).stream()
        .map(ConfigErrors::key)
        .toList();
  }

  private OpenReceiver open(String queues) throws Exception {
    return OpenReceiver.of(broker, queues, "sqs.endpoint", gateway.endpoint());
  }
}
