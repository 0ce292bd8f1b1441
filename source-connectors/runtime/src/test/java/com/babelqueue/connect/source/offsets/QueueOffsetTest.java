package com.babelqueue.connect.source.offsets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.idempotency.Deduplicator.Verdict;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.TickingClock;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Filter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an offset names, and which deliveries are recognised by it; see also the random walks. */
class QueueOffsetTest {
  private static final SourceRecord ANY = new SourceRecord(null, null, "orders", null, null);

  private final LongAdder forgotten = new LongAdder();
  private final TestTicker ticker = new TestTicker();
  private final List<StoredOffset> stored = new ArrayList<>();
  private QueueOffset offset = start();
  private Map<String, Object> last;

  /** A task starts after a crash, or for the first time. */
  private QueueOffset start() {
    return new QueueOffset(
        "orders",
        stored,
        _ -> false,
        new OffsetRules(2_010, 3, true, false, false, true),
        forgotten,
        new TickingClock(ticker));
  }

  private void restart() {
    if (last != null) {
      stored.add(StoredOffset.of(new HashMap<>(last)));
      last = null;
    }
    offset = start();
  }

  private TestDelivery deliver(String id) {
    return read("orders", id, 0, reading -> reading.body(id.getBytes(UTF_8)).identity(id));
  }

  private TestDelivery deliverAlike(boolean again) {
    return read("orders", 0, 0, reading -> reading.body("tick".getBytes(UTF_8)).redelivered(again));
  }

  private static TestDelivery read(
      String queue, Object handle, long epoch, Consumer<DeliveryBuilder> reading) {
    return new TestDelivery(Delivery.read(queue, handle, epoch, reading));
  }

  private Verdict admit(TestDelivery delivery) {
    return offset.admit(delivery, () -> {});
  }

  /** It goes to Kafka like any new message. */
  private TestDelivery commit(TestDelivery delivery) {
    assertThat(admit(delivery)).isEqualTo(Verdict.RUN);
    offset.record(delivery, false);
    last = offset.offsetOf(delivery.recorded, true).getValue();
    offset.decided(delivery.recorded);
    return delivery;
  }

  private String named() {
    return StoredOffset.of(new HashMap<>(last)).messages().toString();
  }

  @Test
  void namesWhatIsNotSettled() {
    TestDelivery one = commit(deliver("1"));
    commit(deliver("2"));
    offset.settled(one.recorded, one, true);
    commit(deliver("3"));

    assertThat(named()).isEqualTo("[2, 3]");
  }

  /** Else the next one that is alike would be taken for it after a crash, and be lost. */
  @Test
  void anOffsetThatNamesASettledMessageByItsContentIsStoredAnew() {
    TestDelivery one = commit(deliverAlike(false));
    assertThat(named()).as("stored").isNotEqualTo("[]");
    assertThat(offset.update()).as("while it may come again").isNull();

    offset.settled(one.recorded, one, true);
    last = new HashMap<>(offset.update().getValue());

    assertThat(named()).isEqualTo("[]");
    assertThat(offset.update()).as("once it is stored").isNull();
    restart();
    assertThat(admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  /** Connect logs each, and a message every few seconds would ask for as many. */
  @Test
  void offsetsAreStoredAnewTenTimesInARowAndThenOnceAMinute() {
    ExactlyOnceTracking offsets =
        new ExactlyOnceTracking(new TransactionsOfConnect(), forgotten, new TickingClock(ticker));
    offsets.read(
        new TestSourceConfig(
            TestSourceConfig.settings(
                "scripted.queues",
                "orders",
                "exactly.once.support",
                "required",
                "transaction.boundary",
                "connector")));

    List<Integer> updates = new ArrayList<>();
    for (int minute = 0; minute < 3; minute++) {
      updates.add(0);
      for (int i = 0; i < 20; i++) {
        byte[] body = (minute + "-" + i).getBytes(UTF_8);
        TestDelivery delivery = read("orders", i, 0, reading -> reading.body(body));
        assertThat(offsets.skips(delivery, () -> {})).isFalse();
        offsets.record(delivery, "");
        new HashMap<>(offsets.offsetOf(delivery, true).getValue());
        offsets.settled(delivery, true);
        for (SourceRecord update : offsets.corrections(ANY, false)) {
          new HashMap<>(update.sourceOffset());
          updates.set(minute, updates.get(minute) + 1);
        }
      }
      ticker.advance(Duration.ofMinutes(1));
    }

    assertThat(updates).containsExactly(10, 1, 1);
  }

  /** As where a transform drops all records of a queue, for weeks. */
  @Test
  void whatIsSettledTakesNoMemoryAlthoughNoOffsetIsStored() {
    List<WeakReference<RecordedMessage>> settled = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      TestDelivery delivery = commit(deliver("m" + i));
      offset.settled(delivery.recorded, delivery, true);
      offset.forgetOldestSettled();
      settled.add(new WeakReference<>(delivery.recorded));
    }

    System.gc();

    assertThat(settled.stream().filter(message -> message.get() != null)).hasSizeLessThan(10);
  }

  /** A list of all that is in flight, made for each record, grows with the square of the limit. */
  @Test
  void aTransformThatReadsTheOffsetSeesOnlyItsOwnMessage() {
    commit(deliver("1"));
    commit(deliver("2"));

    assertThat(readByATransform(last)).containsEntry("messages", "2");
    assertThat(named()).as("what Connect stores").isEqualTo("[1, 2]");
  }

  /** The transform drops the record, so the stored offset goes on naming the settled message. */
  @Test
  void aTransformThatReadsTheOffsetDoesNotCancelACorrection() {
    TestDelivery one = commit(deliverAlike(false));
    named();
    offset.settled(one.recorded, one, true);
    commit(deliver("2"));

    readByATransform(last);

    assertThat(offset.update()).isNotNull();
    assertThat(offset.update().getValue()).containsEntry("messages", "");
  }

  private static Map<String, Object> readByATransform(Map<String, Object> sourceOffset) {
    Map<String, Object> seen = new HashMap<>();
    try (Filter<SourceRecord> transform =
        new Filter<>() {
          @Override
          public SourceRecord apply(SourceRecord record) {
            seen.putAll(record.sourceOffset());
            return null;
          }
        }) {
      transform.apply(new SourceRecord(null, sourceOffset, "orders", null, null));
    }
    return seen;
  }

  @Test
  void anUpdateNamesNothingThatIsNotInKafka() {
    TestDelivery one = commit(deliverAlike(false));
    named();
    offset.settled(one.recorded, one, true);
    Map<String, ?> update = offset.update().getValue();
    commit(deliver("2"));

    assertThat(update.get("messages")).isEqualTo("");
  }

  @Test
  void aBatchIsNamedUntilItsBrokerLetsGoOfAllOfIt() {
    List<TestDelivery> batch =
        IntStream.range(0, 3)
            .mapToObj(
                i -> commit(read("orders", i, 0, reading -> reading.identity("1:" + i).batch("1"))))
            .toList();
    offset.settled(batch.get(0).recorded, batch.get(0), false);
    offset.settled(batch.get(1).recorded, batch.get(1), false);
    commit(deliver("2"));
    assertThat(named()).isEqualTo("[1:0, 1:1, 1:2, 2]");

    offset.settled(batch.get(2).recorded, batch.get(2), true);
    commit(deliver("3"));
    assertThat(named()).isEqualTo("[2, 3]");
  }

  @Test
  void theReceiptOfAnEarlierDeliverySettlesNothingForSure() {
    TestDelivery first = commit(deliver("1"));
    TestDelivery second = deliver("1");
    assertThat(admit(second)).isEqualTo(Verdict.DUPLICATE);
    offset.settled(first.recorded, first, true);
    commit(deliver("2"));

    assertThat(named()).isEqualTo("[1, 2]");
  }

  @Test
  void whatIsSettledIsKnownForAWhile() {
    for (String id : List.of("1", "2", "3", "4")) {
      TestDelivery delivery = commit(deliver(id));
      offset.settled(delivery.recorded, delivery, true);
      offset.forgetOldestSettled();
    }

    assertThat(admit(deliver("4"))).isEqualTo(Verdict.DUPLICATE);
    assertThat(admit(deliver("1"))).isEqualTo(Verdict.RUN);
  }

  /** A prefetch window of one hides the second message, which may be equal. */
  @ParameterizedTest
  @CsvSource({"true, 2, DUPLICATE", "false, 2, RUN", "true, 0, RUN", "true, 1, RUN"})
  void aFirstMessageWithoutAnIdIsNamedOnlyIfNoOtherWaits(
      boolean drained, int receivesWithCredit, Verdict verdict) {
    commit(deliverAlike(false));
    assertThat(offset.needsSample()).isTrue();

    offset.mayDeliver(queue -> true);
    offset.mayDeliver(queue -> false);
    for (int i = 0; i < receivesWithCredit; i++) {
      offset.mayDeliver(queue -> true);
    }
    offset.sampleTaken(drained);
    restart();

    assertThat(admit(deliverAlike(true))).isEqualTo(verdict);
  }

  /** The copy is received and not in Kafka when the second task ends, so it comes first. */
  @Test
  void aCopyOfWhatAnEarlierStartNamesEndsThatStartsOffset() {
    commit(deliverAlike(false));
    commit(deliverWith("other", 1, null));
    restart();
    commit(deliverWith("new", 1, null));
    TestDelivery copy = deliverAlike(false);
    assertThat(admit(copy)).isEqualTo(Verdict.RUN);
    offset.record(copy, false);
    offset.offsetOf(copy.recorded, true);
    restart();

    assertThat(admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  private void settleMany(int count, Duration apart) {
    for (int i = 0; i < count; i++) {
      TestDelivery delivery = commit(deliver("m" + i));
      offset.settled(delivery.recorded, delivery, true);
      ticker.advance(apart);
    }
    commit(deliver("last"));
  }

  /** A crash of broker and worker together may bring them again. */
  @Test
  void aBusyQueueAlsoNamesTheLatestSettledMessages() {
    settleMany(6_000, Duration.ofMillis(1));
    restart();

    assertThat(admit(deliver("m999"))).isEqualTo(Verdict.RUN);
    assertThat(admit(deliver("m1000"))).isEqualTo(Verdict.DUPLICATE);
  }

  @Test
  void aSlowQueueNamesSettledMessagesOnlyAfterALostConnection() {
    settleMany(20, Duration.ofSeconds(1));
    assertThat(named()).isEqualTo("[last]");

    offset.connectionLost();
    commit(deliver("more"));

    assertThat(named()).startsWith("[m0, m1").endsWith("m19, last, more]");
  }

  @Test
  void whatWasSettledBeforeAQueueWasIdleIsNotNamedAfterALostConnection() {
    settleMany(20, Duration.ofSeconds(11));

    offset.connectionLost();
    commit(deliver("more"));

    assertThat(named()).isEqualTo("[last, more]");
  }

  /** As where Redis has lost the end of a stream in a crash. */
  @Test
  void aNumberThatComesWithAnotherBodyIsAnotherMessage() {
    TestDelivery first = commit(deliver("1-0"));
    offset.settled(first.recorded, first, true);

    assertThat(admit(read("orders", 0, 0, reading -> reading.body(new byte[1]).identity("1-0"))))
        .isEqualTo(Verdict.RUN);
  }

  @Test
  void idsCountAsUniqueAgainLongAfterARepeat() {
    for (int i = -1; i <= Repeats.IDS_UNTIL_UNIQUE; i++) {
      TestDelivery delivery = deliverWith("m" + Math.max(0, i), 1, null);
      admit(delivery);
      offset.record(delivery, true);
      last = offset.offsetOf(delivery.recorded, true).getValue();
      if (i >= Repeats.IDS_UNTIL_UNIQUE - 1) {
        assertThat(named().contains(delivery.recorded.identity))
            .isEqualTo(i == Repeats.IDS_UNTIL_UNIQUE);
      }
      offset.settled(delivery.recorded, delivery, true);
      offset.forgetOldestSettled();
    }
  }

  @ParameterizedTest
  @CsvSource({"1,,true", "9,,false", "1,60000,false"})
  void aLaterMessageCountsUnlessItMayBeOvertakenOrExpire(int priority, Long ttl, boolean counts) {
    commit(deliverWith("first", priority, null));
    TestDelivery later = deliverWith("later", 1, ttl);
    assertThat(admit(later)).isEqualTo(Verdict.RUN);
    offset.record(later, true);
    offset.offsetOf(later.recorded, true);

    assertThat(StoredOffset.of(new HashMap<>(last)).evidence().followed()).isEqualTo(counts);
  }

  private static TestDelivery deliverWith(String body, int priority, Long ttl) {
    MessageProperties properties =
        MessageProperties.builder()
            .set(MessageProperty.PRIORITY, priority)
            .set(MessageProperty.TTL_MS, ttl)
            .build();
    return read(
        "orders", 0, 0, reading -> reading.body(body.getBytes(UTF_8)).properties(properties));
  }

  @Test
  void ofMessagesThatAreAlikeNoneIsTakenForARedelivery() {
    commit(deliverAlike(false));
    commit(deliverAlike(false));
    assertThat(named()).isEqualTo("[]");
    restart();

    assertThat(admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  @Test
  void withoutANumberOnlyWhatComesAgainIsRecognised() {
    commit(deliverAlike(false));
    restart();

    assertThat(admit(deliverAlike(false))).isEqualTo(Verdict.RUN);
    assertThat(admit(deliverAlike(true))).as("after a repeat").isEqualTo(Verdict.RUN);
    restart();
    assertThat(admit(deliverAlike(true))).isEqualTo(Verdict.DUPLICATE);
    assertThat(admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  /** By then the broker has given back all that was unsettled, so this is another one. */
  @Test
  void onceNewMessagesComeNobodyWaitsForWhatHasNoNumber() {
    commit(deliverAlike(false));
    restart();
    ticker.advance(Doubt.REQUEUED_WITHIN);
    commit(deliver("new"));

    assertThat(admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
    assertThat(StoredOffset.of(new HashMap<>(last)).since()).isEqualTo(2);
  }

  @Test
  void earlierStartsAreRememberedForTwoWeeks() {
    commit(deliver("1"));
    restart();
    commit(deliver("2"));
    restart();
    ticker.advance(NumberedMessages.REMEMBERED.minus(Duration.ofHours(1)));
    restart();
    assertThat(offset.inDoubt()).isEqualTo(2);
    assertThat(admit(deliver("1"))).isEqualTo(Verdict.DUPLICATE);

    ticker.advance(Duration.ofHours(2));
    restart();
    assertThat(admit(deliver("1"))).isEqualTo(Verdict.RUN);
  }

  @Test
  void oneStartTooManyTakesThePlaceOfTheFirst() {
    for (int start = 0; start < StoredOffset.STARTS; start++) {
      commit(deliver("m" + start));
      restart();
    }

    assertThat(forgotten.sum()).isEqualTo(1);
    assertThat(admit(deliver("m0"))).isEqualTo(Verdict.RUN);
    assertThat(admit(deliver("m1"))).isEqualTo(Verdict.DUPLICATE);
  }

  @Test
  void lostConnectionsDoNotMakeOffsetsEverLonger() {
    for (int i = 0; i < 5_000; i++) {
      TestDelivery delivery = commit(deliver("m" + i));
      delivery.close();
      if (i % 10 == 9) {
        offset.sessionOver(false);
      }
    }

    assertThat(StoredOffset.of(new HashMap<>(last)).messages()).hasSizeLessThanOrEqualTo(2_010);
    assertThat(forgotten.sum()).isPositive();
  }

  /** The first of two messages is in Kafka and acknowledged, and the queue is sent it again. */
  @ParameterizedTest
  @CsvSource({
    "poll, may-lose, '', other, false",
    "connector, may-lose, '', other, false",
    "connector, may-duplicate, id, orders, false",
    "poll, may-lose, id, other, true"
  })
  void aMessageThatIsSentAgainAfterASecondIsSkippedOnlyByATrustedId(
      String boundary, String identical, String id, String queueOfNext, boolean skipped) {
    TransactionsOfConnect kafka = new TransactionsOfConnect();
    TestSourceConfig config =
        new TestSourceConfig(
            TestSourceConfig.settings(
                "scripted.queues",
                "orders,other",
                "transaction.boundary",
                boundary,
                "identical.messages",
                identical));
    ExactlyOnceTracking task = new ExactlyOnceTracking(kafka, forgotten, new TickingClock(ticker));
    task.read(config);
    TestDelivery first = deliverAlike(false);
    TestDelivery next = read(queueOfNext, 1, 0, reading -> reading.body(new byte[1]));
    List<SourceRecord> records = new ArrayList<>();
    for (TestDelivery delivery : List.of(first, next)) {
      task.skips(delivery, () -> {});
      task.record(delivery, id);
      var place = task.offsetOf(delivery, true);
      records.add(new SourceRecord(place.getKey(), place.getValue(), "orders", null, null));
    }
    kafka.abort(records.subList(0, 1));
    task.settled(first, true);
    ticker.advance(Duration.ofSeconds(1));
    if (boundary.equals("connector") && queueOfNext.equals("other")) {
      task.settled(next, true);
      kafka.abort(task.corrections(ANY, true));
    }

    ExactlyOnceTracking afterCrash =
        new ExactlyOnceTracking(kafka, forgotten, new TickingClock(ticker));
    afterCrash.read(config);

    assertThat(afterCrash.skips(deliverAlike(true), () -> {})).isEqualTo(skipped);
  }
}
