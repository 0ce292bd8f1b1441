package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.TestEnvelopes.CREATED_AT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.StoredPosition;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The offsets that both builds of 1.0.0 had Connect store, in Connect's own JSON. */
class OffsetGoldenTest {
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2026-03-01T09:30:00.123Z"), ZoneOffset.UTC);

  private final GoldenFile golden = GoldenFile.of("source-offsets");
  private final TransactionsOfConnect kafka = new TransactionsOfConnect();

  private static Delivery numbered(String identity) {
    return Delivery.read("q", 0, 0, reading -> reading.body(new byte[] {1}).identity(identity));
  }

  /** Each way in which a broker's id gets into an offset: as it is, or as a digest. */
  private static List<Delivery> numbered() {
    return Stream.of("1767225600000-7", "with a space", "é", "~tilde", "#hash", "x".repeat(65))
        .map(OffsetGoldenTest::numbered)
        .toList();
  }

  private static List<Delivery> unnumbered() {
    byte[] body = "{\"ping\":1}".getBytes(UTF_8);
    return List.of(
        Deliveries.of("q", body, 0, 0).redelivered(true).build(),
        Deliveries.of("q", body, 0, 0)
            .redelivered(true)
            .messageId("m-1")
            .headers(
                List.of(
                    new NativeHeader("bytes", new byte[] {0, -1}),
                    new NativeHeader("none", null),
                    new NativeHeader("table", Map.of("b", List.of(1, 2L, 0.5), "a", true)),
                    new NativeHeader("text", "é")))
            .metadata(List.of(new NativeHeader("rabbitmq.timestamp", Instant.EPOCH)))
            .build());
  }

  private ExactlyOnceTracking start() {
    ExactlyOnceTracking offsets = new ExactlyOnceTracking(kafka, new LongAdder(), CLOCK);
    offsets.read(
        new TestSourceConfig(
            TestSourceConfig.settings(
                "exactly.once.support", "required", "transaction.boundary", "connector")));
    return offsets;
  }

  private Map.Entry<Map<String, String>, Map<String, Object>> write(List<Delivery> deliveries) {
    return write(deliveries, deliveries.size());
  }

  private Map.Entry<Map<String, String>, Map<String, Object>> write(
      List<Delivery> deliveries, int committed) {
    ExactlyOnceTracking offsets = start();
    List<TestDelivery> messages = deliveries.stream().map(TestDelivery::new).toList();
    for (TestDelivery message : messages) {
      assertThat(offsets.skips(message, () -> {})).isFalse();
      offsets.record(message, "");
    }
    return messages.stream()
        .map(message -> offsets.offsetOf(message, true))
        .toList()
        .get(committed - 1);
  }

  /** Whether a delivery is acknowledged at once, without a record. */
  private static Predicate<Delivery> skippedBy(DeliveryTracking tracking) {
    return delivery -> {
      AtomicInteger acknowledged = new AtomicInteger();
      return tracking.skips(new TestDelivery(delivery), acknowledged::incrementAndGet)
          && acknowledged.get() == 1;
    };
  }

  private void store(String partition, String offset) {
    kafka.abort(
        List.of(
            new SourceRecord(
                parse(golden.get(partition)), parse(golden.get(offset)), "orders", null, null)));
  }

  @Test
  void offsetWithBrokerIdsIsUnchanged() {
    Map.Entry<Map<String, String>, Map<String, Object>> written = write(numbered());

    golden.assertUnchanged("exactly-once partition", json(written.getKey()));
    golden.assertUnchanged("offset with broker ids", json(written.getValue()));
    golden.assertUnchanged("partition of start 51", json(StoredOffset.partition("q", 51)));
    store("exactly-once partition", "offset with broker ids");
    assertThat(numbered()).allMatch(skippedBy(start()));
  }

  @Test
  void recognizesRedeliveriesByDigestsOfVersion1() {
    store("exactly-once partition", "offset with digests of version 1");

    assertThat(unnumbered()).allMatch(skippedBy(start()));
  }

  @Test
  void streamOffsetIsUnchanged() {
    Delivery delivery = Deliveries.of("events", new byte[0], 0, 0).position(4_999_999_999L).build();
    Map.Entry<Map<String, String>, Map<String, Object>> written =
        new LogTracking(CLOCK).offsetOf(new TestDelivery(delivery), true);

    golden.assertUnchanged("stream partition", json(written.getKey()));
    golden.assertUnchanged("stream offset", json(written.getValue()));
    store("stream partition", "stream offset");
    assertThat(StoredPosition.read(kafka, List.of("events")))
        .isEqualTo(Map.of("events", 5_000_000_000L));
  }

  private static JsonConverter converter() {
    JsonConverter converter = new JsonConverter();
    converter.configure(Map.of("schemas.enable", "false"), false);
    return converter;
  }

  private static String json(Map<String, ?> fields) {
    return new String(converter().fromConnectData("", null, fields), UTF_8);
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Object> parse(String json) {
    return (Map<String, Object>) converter().toConnectData("", json.getBytes(UTF_8)).value();
  }

  @Test
  void digestsOfVersion2AreUnchanged() {
    List<Delivery> deliveries = new ArrayList<>(unnumbered());
    deliveries.add(fromSender("a", false));

    assertSameDigests("offset with digests of version 2", deliveries);
    store("exactly-once partition", "offset with digests of version 2");
    assertThat(unnumbered()).allMatch(skippedBy(start()));
  }

  /** Each part of a message, beyond those of {@link #unnumbered}, that version 2 digests. */
  private static List<Delivery> withEachPart() {
    return Stream.of(
            redelivery(""),
            redelivery("").nullBody(),
            redelivery("a").messageId("reused"),
            redelivery("b").messageId("reused"),
            redelivery("a").senderIdentity("reused"),
            redelivery("a").properties(only(MessageProperty.BODY_KIND, BodyKind.TEXT)),
            redelivery("a").properties(only(MessageProperty.BODY_TYPES, "int")),
            redelivery("a").properties(only(MessageProperty.REPLY_TO_GROUP, "replies")),
            redelivery("a").properties(only(MessageProperty.TO, "orders")),
            redelivery("a")
                .typedHeaders(List.of(new NativeHeader("n", new LabeledValue("uint", 7L)))),
            redelivery("a")
                .headers(List.of(new NativeHeader("x-delivery-count", 3L)))
                .metadata(List.of(new NativeHeader("rabbitmq.redelivered", true))))
        .map(DeliveryBuilder::build)
        .toList();
  }

  private static DeliveryBuilder redelivery(String body) {
    return Deliveries.of("q", body.getBytes(UTF_8), 0, 0).redelivered(true);
  }

  private static List<Delivery> redeliveries(String... bodies) {
    return Stream.of(bodies).map(body -> redelivery(body).build()).toList();
  }

  private static MessageProperties only(MessageProperty property, Object value) {
    return MessageProperties.builder().set(property, value).build();
  }

  private void assertSameDigests(String offset, List<Delivery> deliveries) {
    assertThat(StoredOffset.of(write(deliveries).getValue()).messages())
        .containsExactlyInAnyOrderElementsOf(StoredOffset.of(parse(golden.get(offset))).messages());
  }

  @Test
  void digestsOfOrdinaryMessagesAreUnchanged() {
    assertSameDigests("version 2, each part", withEachPart());
  }

  @Test
  void anOffsetOfVersion2FollowsOneOfVersion1() {
    store("exactly-once partition", "version 2, bodies a b a c");

    Map.Entry<Map<String, String>, Map<String, Object>> second =
        write(List.of(redelivery("d").redelivered(false).build()));

    golden.assertUnchanged("partition of start 2", json(second.getKey()));
    golden.assertUnchanged("evidence, body d in start 2", json(second.getValue()));
    store("partition of start 2", "evidence, body d in start 2");
    assertThat(redeliveries("b", "c", "d")).allMatch(skippedBy(start()));
  }

  /** Bodies without an id repeat. The last message is received and not in Kafka. */
  @Test
  void anOffsetWithEvidenceIsUnchanged() {
    List<Delivery> deliveries = new ArrayList<>(redeliveries("a", "a"));
    deliveries.add(1, redelivery("b").messageId("m-1").build());
    deliveries.add(redelivery("c").messageId("m-2").redelivered(false).build());

    golden.assertUnchanged("evidence, a b a then c", json(write(deliveries, 3).getValue()));

    store("exactly-once partition", "evidence, a b a then c");
    assertThat(deliveries.stream().map(skippedBy(start())::test))
        .containsExactly(false, true, false, false);
  }

  @Test
  void recognizesRedeliveriesByEachPartOfADigestOfVersion2() {
    store("exactly-once partition", "version 2, each part");

    assertThat(withEachPart()).allMatch(skippedBy(start()));
  }

  @Test
  void recognizesWhatTwoStartsLeftInVersion2() {
    store("exactly-once partition", "version 2, bodies a b a c");
    store("partition of start 2", "version 2, body d in start 2");

    assertThat(redeliveries("b", "c", "d", "e").stream().map(skippedBy(start())::test))
        .containsExactly(true, true, true, false);
  }

  /**
   * The offset names b and c. A stop has acknowledged them and requeued the rest, or a crash has
   * left some of them; it does not say that the queue repeats.
   */
  @ParameterizedTest
  @CsvSource({"b d c, b d c", "d b c, d b c", "b c d b, d b", "c d b, d b", "b, ''"})
  void anUpgradeTakesOnlyTheEndOfWhatVersion1NamesForRedeliveries(String queue, String written)
      throws Exception {
    store("exactly-once partition", "version 2, bodies a b a c");
    TestTicker ticker = new TestTicker();
    ticker.advance(Duration.between(Instant.ofEpochMilli(CREATED_AT), CLOCK.instant()));
    ScriptedBroker broker = new ScriptedBroker(ticker);
    broker.numberNothing();
    for (String body : queue.split(" ", -1)) {
      broker.sendOdd(body, reading -> reading.redelivered(true));
    }
    EngineWalk walk = new EngineWalk(ticker, broker, kafka, "message.format", "raw");

    List<SourceRecord> records = walk.poll();
    walk.acknowledge(records);
    ticker.advance(Duration.ofMinutes(1));
    walk.settleDue();

    assertThat(String.join(" ", EngineWalk.bodies(records))).isEqualTo(written);
    assertThat(broker.readyCount() + broker.unackedCount()).isZero();
  }

  /** Such an offset does not say how many of them are in Kafka. */
  @Test
  void skipsNoneOfARunOfOneBodyThatVersion2Stored() {
    store("exactly-once partition", "version 2, bodies a a a");

    assertThat(redeliveries("a", "a", "a", "a")).noneMatch(skippedBy(start()));
  }

  /** Else its redelivery after a lost connection would be taken for the stored one. */
  @Test
  void aNewCopyEndsTheRecognitionByADigestOfVersion1() {
    store("exactly-once partition", "offset with digests of version 1");
    ExactlyOnceTracking offsets = start();
    Delivery again = unnumbered().getFirst();
    TestDelivery copy = new TestDelivery(Deliveries.of("q", again.body(), 0, 0).build());
    assertThat(offsets.skips(copy, () -> {})).isFalse();
    offsets.record(copy, "");

    copy.close();
    offsets.sessionOver(_ -> false);

    assertThat(skippedBy(offsets).test(again)).isFalse();
  }

  @Test
  void recognizesARedeliveryByTheSendersIdAloneWhereTheReleaseStoredThat() {
    store("exactly-once partition", "offset with broker ids");
    ExactlyOnceTracking offsets = start();

    assertThat(skippedBy(offsets).test(fromSender("new", false))).isFalse();
    assertThat(skippedBy(offsets).test(fromSender("stored", true))).isTrue();
    assertThat(skippedBy(offsets).test(fromSender("new", true))).isFalse();
  }

  private static Delivery fromSender(String body, boolean redelivered) {
    return Deliveries.of("q", body.getBytes(UTF_8), 0, 0)
        .senderIdentity("1767225600000-7")
        .redelivered(redelivered)
        .build();
  }
}
