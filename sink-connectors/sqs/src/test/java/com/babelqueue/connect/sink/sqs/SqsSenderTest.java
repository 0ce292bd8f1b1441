package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.sink.sqs.OpenSender.LIMIT;
import static com.babelqueue.connect.sink.sqs.OpenSender.envelope;
import static com.babelqueue.connect.sink.sqs.OpenSender.message;
import static com.babelqueue.connect.sink.sqs.OpenSender.probe;
import static com.babelqueue.connect.sink.sqs.OpenSender.probes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static software.amazon.awssdk.services.sqs.model.QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_DELAYED;

import com.babelqueue.connect.broker.message.DigestedId;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.sqs.PackedAttribute;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** What a real broker holds after the sender, and what the sender says of it. */
class SqsSenderTest {
  private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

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
  void withoutPackingTheHeadersBeyondTenAttributesAreDropped() throws Exception {
    broker.createQueue("budget");
    try (LogCapture log = LogCapture.of("is dropped because");
        OpenSender sender = OpenSender.to(broker, "budget", "sqs.pack", "false")) {
      OutboundMessage.Builder message =
          message(
              "budget",
              new NativeHeader("AWS.x", "no"),
              new NativeHeader("a", new byte[] {0, (byte) 0xff}),
              new NativeHeader("b", "2"),
              new NativeHeader("c", "3"),
              new NativeHeader("traceparent", TRACE),
              new NativeHeader("tracestate", "x=y"));

      assertThat(sender.outcome(message).kind()).isEqualTo(Kind.SENT);
      assertThat(sender.outcome(message).kind()).isEqualTo(Kind.SENT);

      NativeMessage taken = broker.take("budget", 1, LIMIT).getFirst();
      assertThat(taken.headers())
          .containsOnly(
              entry("a", new byte[] {0, (byte) 0xff}),
              entry("b", "2"),
              entry("c", "3"),
              entry("traceparent", TRACE));
      assertThat(log.lines()).as("said once").singleElement().asString().contains("AWS.x");
    }
  }

  @Test
  void anEnvelopesExcessHeadersArePackedByDefaultAndNamedOnce() throws Exception {
    broker.createQueue("seven");
    NativeHeader[] seven =
        Stream.of("a", "b", "c", "d", "e", "f", "tenant")
            .map(name -> new NativeHeader(name, "v"))
            .toArray(NativeHeader[]::new);
    try (LogCapture log = LogCapture.of("SQS cannot carry record");
        OpenSender sender = OpenSender.to(broker, "seven")) {
      sender.outcome(message("seven", seven));
      sender.outcome(message("seven", seven));

      Message taken = broker.consumer("seven").take(1, LIMIT).getFirst();
      assertThat(taken.messageAttributes()).containsKeys("a", "b", "c", "bq-packed");
      assertThat(PackedAttribute.unpack(taken).orElseThrow().headers())
          .extracting(NativeHeader::name)
          .contains("d", "e", "f", "tenant");
      assertThat(log.lines()).singleElement().asString().contains("[d, e, f, tenant]");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void jsonWithNoncharactersArrivesAsJsonWithEscapes(String packs) throws Exception {
    String queue = "escaped-" + packs;
    broker.createQueue(queue);
    try (OpenSender sender = OpenSender.to(broker, queue, "sqs.pack", packs)) {
      sender.outcome(message(queue, envelope(1, "\uffff")));
      sender.outcome(
          OutboundMessage.to(queue, "[\"é\\\\\ufffe\"]".getBytes(UTF_8), "here").raw(null));

      assertThat(broker.consumer(queue).take(2, LIMIT))
          .noneMatch(message -> message.messageAttributes().containsKey("bq-packed"))
          .extracting(Message::body)
          .containsExactlyInAnyOrder(envelope(1, "\\uffff"), "[\"é\\\\\\ufffe\"]");
    }
  }

  @Test
  void escapesCountTowardsTheSizeAndLeaveTheDeduplicationIdAlone() throws Exception {
    String queue = "escaped.fifo";
    broker.createQueue(queue);
    try (OpenSender sender = OpenSender.to(broker, queue)) {
      byte[] large = ("\"" + "\uffff".repeat(50_000) + "\"").getBytes(UTF_8);
      byte[] body = "{\"text\":\"\uffff\"}".getBytes(UTF_8);

      assertThat(sender.outcome(OutboundMessage.to(queue, large, "t-0@0").raw(null)).detail())
          .contains("300002 bytes");
      sender.outcome(OutboundMessage.to(queue, body, "t-0@1").raw(null));

      assertThat(broker.consumer(queue).take(1, LIMIT).getFirst().attributesAsStrings())
          .containsEntry(
              "MessageDeduplicationId", DigestedId.of("t-0@1 " + new String(body, ISO_8859_1)));
    }
  }

  /** SQS takes groups on standard queues too, and deals fairly with them. */
  @Test
  void aStandardQueueGetsTheGroupAndNoOrder() throws Exception {
    broker.createQueue("fair");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(
            broker,
            "fair",
            SqsSettings.ENDPOINT.key(),
            gateway.endpoint(),
            SqsSinkConfig.GROUP_ID.key(),
            "${key}")) {
      List<SendProbe> probes =
          List.of(probe("fair", "tenant-7", 1), probe("fair", "tenant 8", 2), probe("fair", 3));

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(gateway.groups()).containsExactly("tenant-7", DigestedId.of("tenant 8"), null);
    }
  }

  @Test
  void aQueueElsewhereIsNotTakenForOneOfItsNameHere() throws Exception {
    broker.createQueue("elsewhere");
    String here = "arn:aws:sqs:" + SqsTestBroker.REGION + ":000000000000:elsewhere";
    String there = "arn:aws:sqs:eu-west-1:000000000000:elsewhere";
    try (OpenSender sender =
        OpenSender.to(broker, "arn:aws:sqs:${header.region}:000000000000:elsewhere")) {
      assertThat(sender.outcome(message(there)).reason()).isEqualTo("destination");
      assertThat(sender.outcome(message(here)).kind()).isEqualTo(Kind.SENT);
      assertThat(broker.consumer("elsewhere").take(1, LIMIT)).hasSize(1);
    }
  }

  @Test
  void aRawBodyTravelsWithoutProjection() throws Exception {
    broker.createQueue("raw");
    try (OpenSender sender = OpenSender.to(broker, "raw")) {
      byte[] raw = "no envelope".getBytes(UTF_8);

      assertThat(sender.outcome(OutboundMessage.to("raw", raw, "t-0@1")).kind())
          .isEqualTo(Kind.SENT);

      Message message = broker.consumer("raw").take(1, LIMIT).getFirst();
      assertThat(message.body()).isEqualTo("no envelope");
      assertThat(message.messageAttributes()).isEmpty();
    }
  }

  @Test
  void aCallCarriesTenMessages() throws Exception {
    broker.createQueue("counted");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(broker, "counted", SqsSettings.ENDPOINT.key(), gateway.endpoint())) {
      List<SendProbe> probes = probes("counted", 0, 45);

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      assertThat(gateway.batches())
          .extracting(List::size)
          .containsExactlyInAnyOrder(10, 10, 10, 10, 5);
      assertThat(bodies("counted", 45)).containsExactlyInAnyOrderElementsOf(Envelopes.range(0, 45));
    }
  }

  @Test
  void aCallKeepsToItsBytesAndALargerMessageTravelsAlone() throws Exception {
    broker.createQueue("weighed");
    SqsGateway gateway = broker.gateway();
    try (OpenSender sender =
        OpenSender.to(
            broker,
            "weighed",
            SqsSettings.ENDPOINT.key(),
            gateway.endpoint(),
            SqsSinkConfig.BATCH_BYTES.key(),
            "1600",
            SqsSinkConfig.SEND_THREADS.key(),
            "1")) {
      List<SendProbe> probes = probes("weighed", 0, 6);
      probes.add(SendProbe.of(message("weighed", envelope(6, "n".repeat(2_000))).build()));
      probes.addAll(probes("weighed", 7, 9));

      sender.send(probes);

      assertThat(OpenSender.kinds(probes)).containsOnly(Kind.SENT);
      // A message counts for some 500 bytes, of which the body is not much more than half.
      assertThat(gateway.batches()).extracting(List::size).containsExactly(3, 3, 1, 2);
    }
  }

  @Test
  void whatSqsCanNeverTakeIsRejectedAndItsNeighboursArrive() throws Exception {
    broker.createQueue("untakable");
    try (OpenSender sender = OpenSender.to(broker, "untakable")) {
      List<SendProbe> probes = probes("untakable", 0, 2);
      probes.add(SendProbe.of(message("untakable", envelope(2, "n".repeat(256 * 1024))).build()));
      probes.add(
          SendProbe.of(
              message("untakable", Envelopes.of(3).replace("6f1c2a52", "\\u0001")).build()));
      probes.add(SendProbe.of(message("untakable", Envelopes.of(4)).delay(seconds(901)).build()));
      probes.add(SendProbe.of(OutboundMessage.to("untakable", new byte[0], "t-0@5").build()));
      probes.addAll(probes("untakable", 6, 8));

      sender.send(probes);

      assertThat(probes.subList(2, 6))
          .extracting(probe -> probe.outcome(LIMIT))
          .allMatch(outcome -> outcome.kind() == Kind.REJECTED)
          .extracting(Outcome::reason)
          .containsExactly("too_large", "illegal_characters", "delay", "empty_body");
      assertThat(bodies("untakable", 4))
          .containsExactlyInAnyOrder(
              Envelopes.of(0), Envelopes.of(1), Envelopes.of(6), Envelopes.of(7));
    }
  }

  /** Attributes count: the body alone would fit. */
  @Test
  void theLargestMessageThatFitsIsTaken() throws Exception {
    broker.createQueue("largest");
    try (OpenSender sender = OpenSender.to(broker, "largest")) {
      assertThat(sender.outcome(ofSize("largest", 256 * 1024)).kind()).isEqualTo(Kind.SENT);
      assertThat(sender.outcome(ofSize("largest", 256 * 1024 + 1)).reason()).isEqualTo("too_large");
    }
  }

  /** ElasticMQ has no retention period. */
  @Test
  @SystemTest
  void aDelayThatTheQueuesRetentionDoesNotOutlastIsRejected() throws Exception {
    try (SqsTestBroker moto = SqsTestBroker.startMoto()) {
      moto.createQueue("brief", Map.of(QueueAttributeName.MESSAGE_RETENTION_PERIOD, "60"));
      try (OpenSender sender = OpenSender.to(moto, "brief")) {
        SendProbe.Outcome tooLong = sender.outcome(message("brief").delay(seconds(60)));

        assertThat(tooLong.reason()).isEqualTo("delay");
        assertThat(tooLong.detail()).contains("MessageRetentionPeriod");
        assertThat(sender.outcome(message("brief").delay(seconds(59))).kind()).isEqualTo(Kind.SENT);
      }
    }
  }

  @Test
  void aDelayIsRoundedUpAndZeroIsNone() throws Exception {
    broker.createQueue("delayed");
    try (OpenSender sender = OpenSender.to(broker, "delayed")) {
      assertThat(sender.outcome(message("delayed").delay(seconds(900))).kind())
          .isEqualTo(Kind.SENT);
      assertThat(sender.outcome(message("delayed").delay(Duration.ofMillis(899_001))).kind())
          .isEqualTo(Kind.SENT);
      assertThat(sender.outcome(message("delayed").delay(Duration.ofMillis(900_001))).reason())
          .isEqualTo("delay");
      assertThat(sender.outcome(message("delayed").delay(Duration.ofMillis(-5))).kind())
          .isEqualTo(Kind.SENT);

      assertThat(broker.count("delayed", APPROXIMATE_NUMBER_OF_MESSAGES_DELAYED)).isEqualTo(2);
      assertThat(broker.ready("delayed")).isEqualTo(1);
    }
  }

  private static OutboundMessage.Builder ofSize(String queue, int bytes) {
    int attributes = 0;
    for (String text :
        List.of(
            "bq-job" + "String" + "urn:babel:orders:created",
            "bq-trace-id" + "String" + "6f1c2a52-9f0e-4d27-8a51-000000000001",
            "bq-message-id" + "String" + "0b54b1f2-0000-4000-8000-000000000001",
            "bq-schema-version" + "Number" + "1",
            "bq-source-lang" + "String" + "php",
            "bq-created-at" + "Number" + "1749132727000")) {
      attributes += text.length();
    }
    String note = "n".repeat(bytes - attributes - envelope(1, "").length());
    return message(queue, envelope(1, note));
  }

  private static Duration seconds(int seconds) {
    return Duration.ofSeconds(seconds);
  }

  private static List<String> bodies(String queue, int count) {
    return broker.take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
  }

  @Test
  void anOrdinaryMessageKeepsItsTenAttributesUnlessMoreThanItsIdIsLeftOver() throws Exception {
    broker.createQueue("ten");
    List<NativeHeader> ten =
        IntStream.range(0, 10)
            .mapToObj(i -> new NativeHeader("z" + i, new LabeledValue("Number.int", "7")))
            .toList();
    try (OpenSender sender = OpenSender.to(broker, "ten")) {
      for (String carrier : List.of("mq_id", "mq_reply_to")) {
        List<NativeHeader> headers = new ArrayList<>(List.of(new NativeHeader(carrier, "x")));
        headers.addAll(ten);
        sender.outcome(
            OutboundMessage.to("ten", new byte[] {'x'}, carrier).raw(null).headers(headers));

        assertThat(broker.consumer("ten").take(1, LIMIT).getFirst().messageAttributes())
            .hasSize(10)
            .containsKey(carrier.equals("mq_id") ? "z9" : "bq-packed")
            .hasEntrySatisfying(
                "z8", value -> assertThat(value.dataType()).isEqualTo("Number.int"));
      }
    }
  }

  @Test
  void anOrdinaryBodyThatSqsRefusesIsPackedUnlessTheSettingForbidsIt() throws Exception {
    broker.createQueue("opaque");
    try (OpenSender packing = OpenSender.to(broker, "opaque");
        OpenSender strict = OpenSender.to(broker, "opaque", "sqs.pack", "false")) {
      for (byte[] body : List.of(new byte[0], new byte[] {0}, new byte[] {-1})) {
        OutboundMessage.Builder message = OutboundMessage.to("opaque", body, "here").raw(null);

        assertThat(strict.outcome(message).kind()).isEqualTo(Kind.REJECTED);
        assertThat(packing.outcome(message).kind()).isEqualTo(Kind.SENT);
      }
    }
  }

  @Test
  void anOrdinaryMessageOfTheLargestSizeIsNotRefusedForItsOldId() throws Exception {
    broker.createQueue("full");
    OutboundMessage.Builder message =
        OutboundMessage.to("full", "x".repeat(256 * 1024).getBytes(UTF_8), "here")
            .raw(null)
            .headers(List.of(new NativeHeader("mq_id", "old")));
    try (OpenSender usual = OpenSender.to(broker, "full");
        OpenSender explicit = OpenSender.to(broker, "full", "sqs.pack", "true")) {
      assertThat(usual.outcome(message).kind()).isEqualTo(Kind.SENT);
      assertThat(explicit.outcome(message).kind()).isEqualTo(Kind.SENT);
    }
  }
}
