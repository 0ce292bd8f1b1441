package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.sink.sqs.OpenSender.LIMIT;
import static com.babelqueue.connect.sink.sqs.OpenSender.message;
import static com.babelqueue.connect.sink.sqs.OpenSender.probe;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.DigestedId;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** Order, groups and deduplication on FIFO queues of a real broker (SQS-3). */
@SystemTest
class SqsFifoTest {
  private static final String BY_KEY = "${key}";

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
  void theGroupIsTheQueueAndTheDeduplicationIdTheMessagesId() throws Exception {
    broker.createQueue("ids.fifo");
    try (OpenSender sender = OpenSender.to(broker, "ids.fifo")) {
      assertThat(sender.outcome(message("ids.fifo")).kind()).isEqualTo(Kind.SENT);
      assertThat(sender.outcome(message("ids.fifo")).kind()).isEqualTo(Kind.SENT);

      Message message = broker.consumer("ids.fifo").take(1, LIMIT).getFirst();
      assertThat(message.attributes())
          .containsEntry(MessageSystemAttributeName.MESSAGE_GROUP_ID, "ids.fifo")
          .containsEntry(
              MessageSystemAttributeName.MESSAGE_DEDUPLICATION_ID,
              "0b54b1f2-0000-4000-8000-000000000001");
      assertThat(broker.ready("ids.fifo")).as("the second one was swallowed").isZero();
    }
  }

  @Test
  void aTemplateGivesTheDeduplicationIdWhereTheRecordHasItsValue() throws Exception {
    String queue = "template.fifo";
    broker.createQueue(queue);
    try (OpenSender sender =
        OpenSender.to(broker, queue, SqsSinkConfig.DEDUPLICATION_ID.key(), "e-${key}")) {
      List<SendProbe> probes =
          List.of(
              probe(queue, "a", 1), probe(queue, "a", 2), probe(queue, "a b", 3), probe(queue, 4));
      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(broker.consumer(queue).take(3, LIMIT))
          .map(message ->
              message.attributes().get(MessageSystemAttributeName.MESSAGE_DEDUPLICATION_ID))
          .containsExactly(
              "e-a", DigestedId.of("e-a b"), probes.get(3).message().deduplicationId());
    }
  }

  @Test
  void theTraceHeaderIsASystemAttribute() throws Exception {
    String trace = "Root=1-5759e988-bd862e3fe1be46a994272793;Sampled=1";
    broker.createQueue("trace.fifo");
    try (OpenSender sender = OpenSender.to(broker, "trace.fifo")) {
      assertThat(
              sender
                  .outcome(message("trace.fifo", new NativeHeader("sqs.trace.header", trace)))
                  .kind())
          .isEqualTo(Kind.SENT);

      Message message = broker.consumer("trace.fifo").take(1, LIMIT).getFirst();
      assertThat(message.attributes())
          .containsEntry(MessageSystemAttributeName.AWS_TRACE_HEADER, trace);
      assertThat(message.messageAttributes()).doesNotContainKey("sqs.trace.header");
    }
  }

  @Test
  void contentBasedDeduplicationLeavesTheIdToSqs() throws Exception {
    broker.createQueue(
        "content.fifo", Map.of(QueueAttributeName.CONTENT_BASED_DEDUPLICATION, "true"));
    try (OpenSender sender =
        OpenSender.to(broker, "content.fifo", SqsSinkConfig.CONTENT_DEDUPLICATION.key(), "true")) {
      assertThat(sender.outcome(message("content.fifo")).kind()).isEqualTo(Kind.SENT);

      assertThat(
              broker
                  .consumer("content.fifo")
                  .take(1, LIMIT)
                  .getFirst()
                  .attributes()
                  .get(MessageSystemAttributeName.MESSAGE_DEDUPLICATION_ID))
          .as("SHA-256 of the body")
          .hasSize(64);
    }
  }

  @Test
  void contentBasedDeduplicationNeedsAQueueThatHasIt() {
    broker.createQueue("by-id.fifo");

    BrokerException failure =
        catchThrowableOfType(
            BrokerException.class,
            () ->
                OpenSender.to(
                        broker, "by-id.fifo", SqsSinkConfig.CONTENT_DEDUPLICATION.key(), "true")
                    .close());

    assertThat(failure.setting()).isEqualTo(SqsSinkConfig.CONTENT_DEDUPLICATION.key());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deliversAReplayOnceAndDropsARepeat(boolean byContent) throws Exception {
    String queue = "replay-" + byContent + ".fifo";
    broker.createQueue(queue, Map.of(QueueAttributeName.CONTENT_BASED_DEDUPLICATION, "true"));
    try (OpenSender sender =
        OpenSender.to(broker, queue, SqsSinkConfig.CONTENT_DEDUPLICATION.key(), "" + byContent)) {
      for (boolean replay : List.of(false, true, true, false)) {
        OutboundMessage.Builder message = OpenSender.message(queue, Envelopes.of(1));
        if (replay) {
          message.variables(Map.of("header.bq-replay-bypass", "1")::get);
        }
        assertThat(sender.outcome(message).kind()).isEqualTo(Kind.SENT);
      }

      assertThat(broker.ready(queue)).isEqualTo(2);
    }
  }

  /** Two clusters may feed a queue, and a topic that is made anew begins at 0 again. */
  @Test
  void anotherRawBodyOfTheSameOffsetIsNoDuplicate() throws Exception {
    broker.createQueue("regions.fifo");
    try (OpenSender sender = OpenSender.to(broker, "regions.fifo")) {
      for (String raw : List.of("of here", "of there")) {
        assertThat(
                sender
                    .outcome(OutboundMessage.to("regions.fifo", raw.getBytes(UTF_8), "t-0@1"))
                    .kind())
            .isEqualTo(Kind.SENT);
      }

      assertThat(broker.consumer("regions.fifo").take(2, LIMIT))
          .extracting(Message::body)
          .containsExactly("of here", "of there");
    }
  }

  @Test
  void aRawBodyIsToldApartByWhereItsRecordLies() throws Exception {
    broker.createQueue("raw.fifo");
    try (OpenSender sender = OpenSender.to(broker, "raw.fifo")) {
      byte[] raw = "no envelope".getBytes(UTF_8);

      for (String location : List.of("t-0@1", "t-0@2", "t-0@1")) {
        assertThat(sender.outcome(OutboundMessage.to("raw.fifo", raw, location)).kind())
            .isEqualTo(Kind.SENT);
      }

      assertThat(broker.consumer("raw.fifo").take(2, LIMIT)).hasSize(2);
      assertThat(broker.ready("raw.fifo")).isZero();
    }
  }

  @Test
  void aDelayIsRejected() throws Exception {
    broker.createQueue("delay.fifo");
    try (OpenSender sender = OpenSender.to(broker, "delay.fifo")) {
      assertThat(sender.outcome(message("delay.fifo").delay(Duration.ofMillis(1))).reason())
          .isEqualTo("delay");
      assertThat(sender.outcome(message("delay.fifo").delay(Duration.ZERO)).kind())
          .isEqualTo(Kind.SENT);
    }
  }

  @Test
  void aRecordWithoutAGroupOfItsOwnIsOfTheQueuesGroup() throws Exception {
    broker.createQueue("nogroup.fifo");
    try (OpenSender sender =
        OpenSender.to(broker, "nogroup.fifo", SqsSinkConfig.GROUP_ID.key(), BY_KEY)) {
      assertThat(sender.outcome(message("nogroup.fifo")).kind()).isEqualTo(Kind.SENT);

      assertThat(broker.consumer("nogroup.fifo").take(1, LIMIT).getFirst().attributes())
          .containsEntry(MessageSystemAttributeName.MESSAGE_GROUP_ID, "nogroup.fifo");
    }
  }

  /** A customer's name is a good group, and none that SQS takes. */
  @Test
  void aGroupThatSqsDoesNotTakeIsDigested() throws Exception {
    broker.createQueue("digested.fifo");
    try (OpenSender sender =
        OpenSender.to(broker, "digested.fifo", SqsSinkConfig.GROUP_ID.key(), BY_KEY)) {
      List<String> groups = List.of("two words", "ğ", "g".repeat(129), "g".repeat(128), "");
      List<SendProbe> probes = new ArrayList<>();
      for (String group : groups) {
        probes.add(probe("digested.fifo", group, probes.size()));
      }

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(broker.consumer("digested.fifo").take(5, LIMIT))
          .extracting(taken -> taken.attributes().get(MessageSystemAttributeName.MESSAGE_GROUP_ID))
          .containsExactlyInAnyOrder(
              DigestedId.of("two words"),
              DigestedId.of("ğ"),
              DigestedId.of("g".repeat(129)),
              "g".repeat(128),
              "digested.fifo");
    }
  }

  @Test
  void everyGroupKeepsItsOrderAndIsInOneBatchAtATime() throws Exception {
    broker.createQueue("groups.fifo");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender = byKey("groups.fifo", gateway)) {
      List<SendProbe> probes = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        probes.add(probe("groups.fifo", "g" + i % 5, i));
      }

      sender.send(probes.subList(0, 170));
      sender.send(probes.subList(170, 300));

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(gateway.overlaps()).isEmpty();
      assertThat(gateway.batches()).hasSizeLessThan(60);
      List<Message> all = broker.consumer("groups.fifo").take(300, LIMIT);
      for (int g = 0; g < 5; g++) {
        int group = g;
        assertThat(numbers(all, "g" + g))
            .isEqualTo(IntStream.range(0, 300).filter(i -> i % 5 == group).boxed().toList());
      }
    }
  }

  @Test
  void whatFollowsAFailedMessageInItsGroupGoesBackWithItAndOtherGroupsGoOn() throws Exception {
    broker.createQueue("failed.fifo");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender = byKey("failed.fifo", gateway)) {
      // The last one of the first batch, so that none after it is in flight with it.
      gateway.refuseEntry("\"number\":9,", false, "InternalError");
      List<SendProbe> a = probes("failed.fifo", "a", 0, 25);
      List<SendProbe> b = probes("failed.fifo", "b", 100, 125);
      List<SendProbe> both = new ArrayList<>(a);
      both.addAll(b);

      sender.send(both);

      assertThat(OpenSender.kinds(b)).containsOnly(Kind.SENT);
      assertThat(OpenSender.kinds(a.subList(0, 9))).containsOnly(Kind.SENT);
      assertThat(OpenSender.kinds(a.subList(9, 25))).containsOnly(Kind.RETRY);
      // The engine had handed one more on before it could know.
      List<SendProbe> early = probes("failed.fifo", "a", 25, 26);
      sender.send(early);
      assertThat(OpenSender.kinds(early)).containsOnly(Kind.RETRY);
      List<SendProbe> again = probes("failed.fifo", "a", 9, 26);
      sender.send(again);
      assertThat(OpenSender.kinds(again)).containsOnly(Kind.SENT);
      assertThat(numbers(broker.consumer("failed.fifo").take(51, LIMIT), "a"))
          .isEqualTo(IntStream.range(0, 26).boxed().toList());
    }
  }

  @Test
  void aPauseEndsTheCallsAndTheRestFollowsInOrder() throws Exception {
    broker.createQueue("paused.fifo");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender = byKey("paused.fifo", gateway)) {
      gateway.answerLate("\"number\":0,", Duration.ofSeconds(2));
      List<SendProbe> probes = probes("paused.fifo", "a", 0, 30);
      sender.send(probes);
      Await.until("the first call is made", LIMIT, () -> !gateway.batches().isEmpty());

      sender.pause();

      assertThat(OpenSender.kinds(probes.subList(0, 10))).containsOnly(Kind.SENT);
      assertThat(OpenSender.kinds(probes.subList(10, 30))).containsOnly(Kind.RETRY);
      sender.send(probes.subList(10, 30).stream().map(old -> SendProbe.of(old.message())).toList());
      assertThat(numbers(broker.consumer("paused.fifo").take(30, LIMIT), "a"))
          .isEqualTo(IntStream.range(0, 30).boxed().toList());
    }
  }

  @Test
  void beyondTheQuotaEveryMessageArrivesOnceAndInOrder() throws Exception {
    broker.createQueue("quota.fifo");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender = byKey("quota.fifo", gateway)) {
      gateway.quotas().ticker(() -> gateway.quotas().throttled() < 4 ? 0 : System.nanoTime());
      gateway.quotas().fifoCallsPerSecond(3);
      List<SendProbe> probes = new ArrayList<>(probes("quota.fifo", "a", 0, 30));
      probes.addAll(probes("quota.fifo", "b", 100, 130));

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(gateway.quotas().throttled()).isPositive();
      List<Message> all = broker.consumer("quota.fifo").take(60, LIMIT);
      assertThat(numbers(all, "a")).isEqualTo(IntStream.range(0, 30).boxed().toList());
      assertThat(numbers(all, "b")).isEqualTo(IntStream.range(100, 130).boxed().toList());
    }
  }

  /** ElasticMQ has no such mode. */
  @Test
  void inHighThroughputModeNoGroupIsSplitToFillABatch() throws Exception {
    try (SqsTestBroker moto = SqsTestBroker.startMoto()) {
      moto.createQueue(
          "high.fifo",
          Map.of(
              QueueAttributeName.DEDUPLICATION_SCOPE,
              "messageGroup",
              QueueAttributeName.FIFO_THROUGHPUT_LIMIT,
              "perMessageGroupId"));
      SqsGateway gateway = moto.gateway();
      try (OpenSender sender = byKey("high.fifo", gateway)) {
        List<SendProbe> probes = new ArrayList<>(probes("high.fifo", "a", 0, 7));
        probes.addAll(probes("high.fifo", "b", 10, 18));
        probes.addAll(probes("high.fifo", "c", 20, 22));

        sender.send(probes);

        assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
        assertThat(gateway.batches()).extracting(List::size).containsExactlyInAnyOrder(7, 10);
      }
    }
  }

  @Test
  void aRejectedMessageDoesNotHoldItsGroupUp() throws Exception {
    broker.createQueue("rejected.fifo");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender = byKey("rejected.fifo", gateway)) {
      gateway.refuseEntry("\"number\":3,", true, "InvalidMessageContents");
      List<SendProbe> probes = probes("rejected.fifo", "a", 0, 15);

      sender.send(probes);

      assertThat(probes.get(3).outcome(LIMIT).kind()).isEqualTo(Kind.REJECTED);
      assertThat(numbers(broker.consumer("rejected.fifo").take(14, LIMIT), "a"))
          .isEqualTo(IntStream.range(0, 15).filter(i -> i != 3).boxed().toList());
    }
  }

  private static OpenSender byKey(String queue, SqsGateway gateway) throws BrokerException {
    return OpenSender.to(
        broker,
        queue,
        SqsSettings.ENDPOINT.key(),
        gateway.endpoint(),
        SqsSinkConfig.GROUP_ID.key(),
        BY_KEY);
  }

  private static List<SendProbe> probes(String queue, String group, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> probe(queue, group, i)).toList();
  }

  /** The numbers of a group's messages, in the order in which they came. */
  private static List<Integer> numbers(List<Message> messages, String group) {
    return messages.stream()
        .filter(message ->
            group.equals(message.attributes().get(MessageSystemAttributeName.MESSAGE_GROUP_ID)))
        .map(message -> message.body().replaceAll(".*\"number\":(\\d+).*", "$1"))
        .map(Integer::valueOf)
        .toList();
  }
}
