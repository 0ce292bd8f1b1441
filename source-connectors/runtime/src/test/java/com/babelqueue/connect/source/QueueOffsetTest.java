package com.babelqueue.connect.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.idempotency.Deduplicator.Verdict;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Filter;
import org.junit.jupiter.api.Test;

/** What an offset names, and which deliveries are recognised by it; see also the random walks. */
class QueueOffsetTest {
  static final SourceRecord ANY = new SourceRecord(null, null, "orders", null, null);

  private final SourceMetrics metrics = new SourceMetrics(() -> 0);
  private final TestTicker ticker = new TestTicker();
  private final List<StoredOffset> stored = new ArrayList<>();
  private QueueOffset offset = start();
  private Map<String, Object> last;

  /** A task starts after a crash, or for the first time. */
  private QueueOffset start() {
    return new QueueOffset("orders", stored, 10, 3, metrics, new TickingClock(ticker));
  }

  private void restart() {
    if (last != null) {
      stored.add(StoredOffset.of(new HashMap<>(last)));
      last = null;
    }
    offset = start();
  }

  private Delivery deliver(String id) {
    return Delivery.read("orders", id, 0, reading -> reading.body(id.getBytes(UTF_8)).identity(id));
  }

  private Delivery deliverAlike(boolean again) {
    return Delivery.read(
        "orders", 0, 0, reading -> reading.body("tick".getBytes(UTF_8)).redelivered(again));
  }

  /** It goes to Kafka like any new message. */
  private Delivery commit(Delivery delivery) {
    assertThat(offset.admit(delivery)).isEqualTo(Verdict.RUN);
    offset.record(delivery);
    last = delivery.recorded().handOver().getValue();
    delivery.recorded().decided();
    return delivery;
  }

  private String named() {
    return StoredOffset.of(new HashMap<>(last)).messages().toString();
  }

  @Test
  void namesWhatIsNotSettled() {
    Delivery one = commit(deliver("1"));
    commit(deliver("2"));
    one.recorded().settled(one, true);
    commit(deliver("3"));

    assertThat(named()).isEqualTo("[2, 3]");
  }

  /** Else the next one that is alike would be taken for it after a crash, and be lost. */
  @Test
  void anOffsetThatNamesASettledMessageByItsContentIsStoredAnew() {
    Delivery one = commit(deliverAlike(false));
    assertThat(named()).as("stored").isNotEqualTo("[]");
    assertThat(offset.update()).as("while it may come again").isNull();

    one.recorded().settled(one, true);
    last = new HashMap<>(offset.update().getValue());

    assertThat(named()).isEqualTo("[]");
    assertThat(offset.update()).as("once it is stored").isNull();
    restart();
    assertThat(offset.admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  /** Connect logs each, and a message every few seconds would ask for as many. */
  @Test
  void offsetsAreStoredAnewTenTimesInARowAndThenOnceAMinute() {
    SourceOffsets offsets =
        new SourceOffsets(new TransactionsOfConnect(), metrics, new TickingClock(ticker));
    offsets.read(
        new TestSourceConfig(
            TestSourceConfig.settings(
                "scripted.queues", "orders", "exactly.once.support", "required")));

    List<Integer> updates = new ArrayList<>();
    for (int minute = 0; minute < 3; minute++) {
      updates.add(0);
      for (int i = 0; i < 20; i++) {
        byte[] body = (minute + "-" + i).getBytes(UTF_8);
        Delivery delivery = Delivery.read("orders", i, 0, reading -> reading.body(body));
        offsets.record(delivery);
        new HashMap<>(delivery.recorded().handOver().getValue());
        delivery.recorded().settled(delivery, true);
        for (SourceRecord update : offsets.updates(ANY)) {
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
      Delivery delivery = commit(deliver("m" + i));
      delivery.recorded().settled(delivery, true);
      settled.add(new WeakReference<>(delivery.recorded()));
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
    Delivery one = commit(deliverAlike(false));
    named();
    one.recorded().settled(one, true);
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
    Delivery one = commit(deliverAlike(false));
    named();
    one.recorded().settled(one, true);
    Map<String, ?> update = offset.update().getValue();
    commit(deliver("2"));

    assertThat(update.get("messages")).isEqualTo("");
  }

  @Test
  void aBatchIsNamedUntilItsBrokerLetsGoOfAllOfIt() {
    List<Delivery> batch =
        IntStream.range(0, 3)
            .mapToObj(
                i ->
                    commit(
                        Delivery.read(
                            "orders", i, 0, reading -> reading.identity("1:" + i).batch("1"))))
            .toList();
    batch.get(0).recorded().settled(batch.get(0), false);
    batch.get(1).recorded().settled(batch.get(1), false);
    commit(deliver("2"));
    assertThat(named()).isEqualTo("[1:0, 1:1, 1:2, 2]");

    batch.get(2).recorded().settled(batch.get(2), true);
    commit(deliver("3"));
    assertThat(named()).isEqualTo("[2, 3]");
  }

  @Test
  void theReceiptOfAnEarlierDeliverySettlesNothingForSure() {
    Delivery first = commit(deliver("1"));
    Delivery second = deliver("1");
    assertThat(offset.admit(second)).isEqualTo(Verdict.DUPLICATE);
    first.recorded().settled(first, true);
    commit(deliver("2"));

    assertThat(named()).isEqualTo("[1, 2]");
  }

  @Test
  void whatIsSettledIsKnownForAWhile() {
    for (String id : List.of("1", "2", "3", "4")) {
      Delivery delivery = commit(deliver(id));
      delivery.recorded().settled(delivery, true);
    }

    assertThat(offset.admit(deliver("4"))).isEqualTo(Verdict.DUPLICATE);
    assertThat(offset.admit(deliver("1"))).isEqualTo(Verdict.RUN);
  }

  @Test
  void ofMessagesThatAreAlikeNoneIsTakenForARedelivery() {
    commit(deliverAlike(false));
    commit(deliverAlike(false));
    assertThat(named()).isEqualTo("[]");
    restart();

    assertThat(offset.admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  @Test
  void withoutANumberOnlyWhatComesAgainIsRecognised() {
    commit(deliverAlike(false));
    restart();

    assertThat(offset.admit(deliverAlike(false))).isEqualTo(Verdict.RUN);
    assertThat(offset.admit(deliverAlike(true))).isEqualTo(Verdict.DUPLICATE);
    assertThat(offset.admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
  }

  /** By then the broker has given back all that was unsettled, so this is another one. */
  @Test
  void onceNewMessagesComeNobodyWaitsForWhatHasNoNumber() {
    commit(deliverAlike(false));
    restart();
    ticker.advance(QueueOffset.GIVEN_BACK);
    commit(deliver("new"));

    assertThat(offset.admit(deliverAlike(true))).isEqualTo(Verdict.RUN);
    assertThat(StoredOffset.of(new HashMap<>(last)).since()).isEqualTo(2);
  }

  @Test
  void earlierStartsAreRememberedForTwoWeeks() {
    commit(deliver("1"));
    restart();
    commit(deliver("2"));
    restart();
    ticker.advance(QueueOffset.REMEMBERED.minus(Duration.ofHours(1)));
    restart();
    assertThat(offset.inDoubt()).isEqualTo(2);
    assertThat(offset.admit(deliver("1"))).isEqualTo(Verdict.DUPLICATE);

    ticker.advance(Duration.ofHours(2));
    restart();
    assertThat(offset.admit(deliver("1"))).isEqualTo(Verdict.RUN);
  }

  @Test
  void oneStartTooManyTakesThePlaceOfTheFirst() {
    for (int start = 0; start < StoredOffset.STARTS; start++) {
      commit(deliver("m" + start));
      restart();
    }

    assertThat(metrics.getForgottenMessages()).isEqualTo(1);
    assertThat(offset.admit(deliver("m0"))).isEqualTo(Verdict.RUN);
    assertThat(offset.admit(deliver("m1"))).isEqualTo(Verdict.DUPLICATE);
  }

  @Test
  void lostConnectionsDoNotMakeOffsetsEverLonger() {
    for (int i = 0; i < 5_000; i++) {
      Delivery delivery = commit(deliver("m" + i));
      delivery.close();
      if (i % 10 == 9) {
        offset.sessionOver();
      }
    }

    assertThat(StoredOffset.of(new HashMap<>(last)).messages()).hasSizeLessThanOrEqualTo(2_010);
    assertThat(metrics.getForgottenMessages()).isPositive();
  }
}
