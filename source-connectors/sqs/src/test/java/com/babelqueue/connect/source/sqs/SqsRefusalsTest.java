package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQS throttles, denies and lacks what the settings name. */
class SqsRefusalsTest {
  private static final String DELETE = "DeleteMessageBatch";
  private static final String THROTTLED = "RequestThrottled";

  private static SqsTestBroker broker;

  private final SqsGateway gateway = broker.gateway();

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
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
    try (OpenReceiver receiver = open("kept")) {
      List<Delivery> received = receiver.receive(1);
      gateway.refuseAll(DELETE, "kept", THROTTLED);

      assertThat(receiver.get().accept(received))
          .containsExactly(new Unsettled(received.get(0), THROTTLED));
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

  @Test
  void aQueueThatCannotBeCheckedForDeadLettersHidesNoOther() throws Exception {
    broker.createQueue("listed-denied");
    broker.createQueue("listed-good");
    gateway.refuseAll("ListDeadLetterSourceQueues", "listed-denied", "AccessDeniedException");

    assertThat(
            SqsQueueListing.LISTING.withoutDeadLetters(
                config("any"), List.of("listed-denied", "listed-gone", "listed-good")))
        .containsExactly("listed-good");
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
