package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.sink.sqs.OpenSender.LIMIT;
import static com.babelqueue.connect.sink.sqs.OpenSender.probe;
import static com.babelqueue.connect.sink.sqs.OpenSender.probes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.Message;

/** Entries that fail, calls that fail for one of their entries, and calls that fail for none. */
@SystemTest
class SqsSendFailuresTest {
  private static SqsTestBroker broker;

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void aCallRefusedAsAWholeIsSentMessageByMessage() throws Exception {
    broker.createQueue("heavy");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "heavy", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      gateway.refuseCall("\"number\":2,", "BatchRequestTooLong");
      List<SendProbe> probes = probes("heavy", 0, 4);

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(gateway.batches()).extracting(List::size).containsExactly(4, 1, 1, 1, 1);
      assertThat(broker.consumer("heavy").take(4, LIMIT)).hasSize(4);
    }
  }

  @Test
  void entriesFailForThemselves() throws Exception {
    broker.createQueue("partly");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "partly", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      gateway.refuseEntry("\"number\":3,", false, "InternalError");
      gateway.refuseEntry("\"number\":4,", true, "KmsDisabled");
      gateway.refuseEntry("\"number\":5,", true, "InvalidMessageContents");
      gateway.refuseEntry("\"number\":6,", true, "SomethingNew");
      List<SendProbe> probes = probes("partly", 0, 10);

      sender.send(probes);

      assertThat(probes.get(3).outcome(LIMIT))
          .isEqualTo(new Outcome(Kind.RETRY, "InternalError", null));
      assertThat(probes.get(4).outcome(LIMIT))
          .as("the queue's key is at fault, whatever SQS calls it, and is not tried for ever")
          .matches(outcome ->
              outcome.kind() == Kind.UNROUTABLE && outcome.detail().contains("KmsDisabled"));
      assertThat(probes.get(5).outcome(LIMIT).reason()).isEqualTo("illegal_characters");
      assertThat(probes.get(6).outcome(LIMIT).reason()).isEqualTo("SomethingNew");
      assertThat(probes.get(6).outcome(LIMIT).detail()).doesNotContain("number");
      assertThat(Collections.frequency(OpenSender.kinds(probes), Kind.SENT)).isEqualTo(6);
    }
  }

  @Test
  void aMessageThatSpoilsItsCallIsFoundAndItsNeighboursArrive() throws Exception {
    broker.createQueue("spoilt");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "spoilt", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      gateway.refuseCall("\"number\":4,", "InvalidParameterValue");
      gateway.refuseCall("\"number\":4", "InvalidMessageContents");
      List<SendProbe> probes = probes("spoilt", 0, 6);

      sender.send(probes);

      assertThat(OpenSender.kinds(probes))
          .containsExactly(Kind.SENT, Kind.SENT, Kind.SENT, Kind.SENT, Kind.REJECTED, Kind.SENT);
      assertThat(broker.consumer("spoilt").take(5, LIMIT)).hasSize(5);
    }
  }

  /** Giving it up would duplicate it. */
  @Test
  void aSendMayTakeLongerThanTheRequestTimeout() throws Exception {
    broker.createQueue("far");
    SqsGateway gateway = broker.gateway();
    gateway.answerLate("\"number\":2,", Duration.ofSeconds(5));
    try (OpenSender sender =
        OpenSender.to(
            broker,
            "far",
            SqsSettings.ENDPOINT.key(),
            gateway.endpoint(),
            SqsSettings.REQUEST_TIMEOUT.key(),
            "3000")) {
      List<SendProbe> probes = probes("far", 2, 3);

      sender.send(probes);

      sender.awaitOutcomes(probes);
      assertThat(OpenSender.kinds(probes)).containsExactly(Kind.SENT);
      assertThat(broker.unsettled("far")).isOne();
    }
  }

  @Test
  @SystemTest
  void aBacklogOverANarrowLinkArrivesOnce() throws Exception {
    broker.createQueue("backlog");
    try (TcpProxy link = TcpProxy.to(broker.address());
        OpenSender sender =
            OpenSender.to(
                broker,
                "backlog",
                SqsSettings.ENDPOINT.key(),
                SqsTestBroker.endpoint(link.address()),
                SqsSettings.REQUEST_TIMEOUT.key(),
                "5000",
                // Too short for all threads at once, so that the long limit alone does not pass.
                "send.timeout.ms",
                "15000")) {
      link.limitTo(1_000_000);
      List<SendProbe> probes =
          IntStream.range(0, 800)
              .mapToObj(i -> OpenSender.envelope(i, "x".repeat(50_000)))
              .map(body -> SendProbe.of(OpenSender.message("backlog", body).build()))
              .toList();

      sender.send(probes);

      sender.awaitOutcomes(probes);
      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(broker.unsettled("backlog")).isEqualTo(800);
    }
  }

  @Test
  void aFailedCallIsReportedOnceTheOthersHaveTheirOutcomes() throws Exception {
    broker.createQueue("finishing");
    SqsGateway gateway = broker.gateway();
    gateway.answerLate("\"number\":0,", Duration.ofSeconds(1));
    gateway.refuseCall("\"number\":10,", "InvalidToken");
    try (OpenSender sender =
        OpenSender.to(broker, "finishing", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      List<SendProbe> probes = probes("finishing", 0, 20);

      sender.send(probes);

      assertThat(sender.lost()).hasMessageContaining("InvalidToken");
      assertThat(probes.subList(0, 10)).allMatch(SendProbe::isDone);
    }
  }

  @Test
  void anOutageIsReportedAndLeavesMessagesWithoutOutcome() throws Exception {
    broker.createQueue("outage");
    try (TcpProxy proxy = TcpProxy.to(broker.address());
        OpenSender sender =
            OpenSender.to(
                broker,
                "outage",
                SqsSettings.ENDPOINT.key(),
                SqsTestBroker.endpoint(proxy.address()))) {
      proxy.refuse();
      // The one that opening the sender left would still carry a batch or two.
      proxy.dropConnections();
      List<SendProbe> probes = probes("outage", 0, 100);

      sender.send(probes);

      assertThat(sender.lost().isRetriable()).isTrue();
      assertThat(probes).noneMatch(SendProbe::isDone);
      BrokerException again =
          catchThrowableOfType(BrokerException.class, () -> sender.send(probes));
      assertThat(again.isRetriable()).isTrue();
    }
  }

  @Test
  void throttlingOfAWholeCallIsNoLostConnection() throws Exception {
    broker.createQueue("throttled");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "throttled", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      // The SDK itself tries three times.
      for (String text : List.of("\"number\":0,", "\"number\":0", "\"job\"")) {
        gateway.refuseCall(text, "RequestThrottled");
      }
      List<SendProbe> probes = probes("throttled", 0, 1);

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsExactly(Kind.SENT);
    }
  }

  /** Its key is disabled, or not for this user; the other's is. */
  @ParameterizedTest
  @ValueSource(strings = {"KmsAccessDenied", "KMS.DisabledException"})
  void aQueueWhoseKeyIsOutOfReachHoldsUpNoOther(String code) throws Exception {
    broker.createQueue("locked");
    broker.createQueue("unlocked");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "${topic}", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      gateway.refuseAll("SendMessageBatch", "locked", code);
      List<SendProbe> probes = List.of(probe("locked", 0), probe("unlocked", 1));

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsExactly(Kind.UNROUTABLE, Kind.SENT);
    }
  }

  /** SQS calls it the sender's fault when the key service throttles. */
  @Test
  void throttledEntriesAreSentAgainBeforeWhatFollowsInTheirGroup() throws Exception {
    broker.createQueue("keys.fifo");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "keys.fifo", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      gateway.refuseEntry("\"number\":9,", true, "KmsThrottled");
      gateway.refuseEntry("\"number\":19,", false, "RequestThrottled");
      List<SendProbe> probes = probes("keys.fifo", 0, 30);

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(broker.consumer("keys.fifo").take(30, LIMIT))
          .extracting(Message::body)
          .containsExactlyElementsOf(Envelopes.range(0, 30));
    }
  }
}
