package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.mapping.RecordSize;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** One odd message never stops, slows or endangers the others, and is never lost (SOURCE-9). */
class SourceEngineOddMessagesTest {
  private static final String GOOD = TestEnvelopes.numbered(1);

  /** What no client should do with one message, and some do. */
  private static final List<Consumer<DeliveryBuilder>> ODDITIES =
      List.of(
          reading -> {
            throw new NullPointerException("no header");
          },
          reading -> {
            throw new StackOverflowError();
          });

  @Test
  void aMessageThatTheClientCannotReadIsADeadLetterAndTheOthersPass() throws Exception {
    EngineWalk walk = EngineWalk.over();
    ODDITIES.forEach(oddity -> walk.broker.sendOdd("odd", oddity));
    walk.broker.send(GOOD);

    List<SourceRecord> records = walk.poll();

    assertThat(EngineWalk.bodies(records)).containsExactly("odd", "odd", GOOD);
    assertThat(records.subList(0, 2))
        .allSatisfy(record -> {
          assertThat(record.topic()).isEqualTo("orders.dlq");
          assertThat(header(record, DeadLetterHeaders.REASON)).isEqualTo("unreadable");
        });
    walk.acknowledge(records);
    walk.settleDue();
    assertThat(walk.broker.settled).hasSize(3);
  }

  /** Anything in the worker may have filled the heap. */
  @Test
  void aMessageIsBlamedForRunningOutOfMemoryOnlyTheSecondTime() throws Exception {
    EngineWalk walk = EngineWalk.over();
    AtomicInteger readings = new AtomicInteger();
    walk.broker.sendOdd(
        GOOD,
        reading -> {
          if (readings.getAndIncrement() == 0) {
            throw new OutOfMemoryError("Java heap space");
          }
        });
    walk.broker.sendOdd(
        "odd",
        reading -> {
          throw new OutOfMemoryError("a number of two billion digits");
        });

    assertThat(walk.poll()).isEmpty();
    walk.pass(Duration.ofSeconds(2), Duration.ofMillis(500));
    List<SourceRecord> records = walk.poll();

    assertThat(EngineWalk.bodies(records)).containsExactly(GOOD, "odd");
    assertThat(records).extracting(SourceRecord::topic).containsExactly("orders", "orders.dlq");
    assertThat(header(records.get(1), DeadLetterHeaders.REASON)).isEqualTo("unreadable");
    walk.acknowledge(records);
    walk.settleDue();
    assertThat(walk.broker.settled).hasSize(2);
  }

  @Test
  void aMessageAboveTheSizeLimitIsRefusedByNameAndTheOthersPass() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_RECEIVE_BYTES.key(), "1000");
    walk.broker.sendOdd("huge", reading -> reading.tooLarge(5_000));
    walk.broker.send(GOOD);

    try (LogWarnings warnings = LogWarnings.collect()) {
      walk.acknowledge(walk.poll());
      assertThat(warnings.lines())
          .singleElement()
          .asString()
          .contains("5000 bytes", "max.receive.bytes=1000");
    }
    walk.pass(Duration.ofSeconds(2), Duration.ofMillis(500));

    assertThat(walk.broker.settled).containsExactly(GOOD);
    assertThat(walk.broker.released).contains("huge");
  }

  @Test
  void aNullValueIsATombstoneAndABinaryKeyKeepsItsBytes() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            envelopesOnly(
                "poison.policy",
                "forward",
                "kafka.key",
                "group",
                "key.converter",
                "org.apache.kafka.connect.converters.ByteArrayConverter"));
    byte[] key = {0, -1, 7};
    walk.broker.sendOdd("", reading -> reading.nullBody().groupBytes(key));
    walk.broker.send("");

    List<SourceRecord> records = walk.poll();

    assertThat(records.get(0).value()).isNull();
    assertThat(records.get(0).valueSchema().isOptional()).isTrue();
    assertThat(records.get(0).key()).isEqualTo(key);
    assertThat(records.get(1).value()).isEqualTo(new byte[0]);
  }

  @Test
  void excludedHeadersAreLeftOutOfMetadataToo() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            "headers.metadata", "true", "headers.include", "own", "headers.exclude", "*.count");
    walk.broker.sendOdd(
        GOOD,
        reading ->
            reading.metadata(
                List.of(
                    new NativeHeader("scripted.count", 3), new NativeHeader("scripted.time", 4))));

    assertThat(walk.poll().getFirst().headers())
        .extracting(Header::key)
        .contains("scripted.time")
        .doesNotContain("scripted.count");
  }

  @Test
  void aMessageWithoutABodyIsADeadLetter() throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly());
    walk.broker.sendOdd("gone", reading -> reading.body(null));

    SourceRecord record = walk.poll().getFirst();

    assertThat((byte[]) record.value()).isEmpty();
    assertThat(header(record, DeadLetterHeaders.REASON)).isEqualTo("malformed_json");
  }

  @Test
  void aMessageThatIsNotHereWholeIsNeverSettledAsDelivered() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendOdd("first section", reading -> reading.incomplete("several data sections"));
    walk.broker.send(GOOD);

    walk.acknowledge(walk.poll());
    walk.settleDue();
    walk.pass(Duration.ofMinutes(10), Duration.ofMillis(500));

    assertThat(walk.broker.settled).containsExactly(GOOD);
    assertThat(walk.metrics.getDeadLettered()).isZero();
    assertThat(walk.broker.released).contains("first section");
  }

  @Test
  void aHeaderOverWhichAConverterTripsIsNamedInTheDeadLetter() throws Exception {
    EngineWalk walk =
        EngineWalk.over(SourceConfig.KEY.key(), "header:odd", "key.converter", "x.JsonConverter");
    walk.broker.send(GOOD, new NativeHeader("odd", new Endless()), new NativeHeader("fine", "1"));
    walk.broker.send(TestEnvelopes.numbered(2));

    List<SourceRecord> records = walk.poll();

    assertThat(EngineWalk.bodies(records)).containsExactly(GOOD, TestEnvelopes.numbered(2));
    SourceRecord letter = records.getFirst();
    assertThat(letter.topic()).isEqualTo("orders.dlq");
    assertThat(header(letter, "fine")).isEqualTo("1");
    assertThat(header(letter, DeadLetterHeaders.DETAIL))
        .contains("StackOverflowError", "without header odd");
  }

  @Test
  void messagesTooLargeForKafkaStopNobodyAndArriveInParts() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            SourceConfig.MAX_RECORD_BYTES.key(), "2048",
            SourceConfig.MAX_IN_FLIGHT_BYTES.key(), "50000",
            SourceConfig.MAX_BATCH_RECORDS.key(), "5");
    String large = TestEnvelopes.with("{\"text\":\"" + "0123456789".repeat(500) + "\"}", 0);
    for (int i = 0; i < 40; i++) {
      walk.broker.send(large);
    }
    walk.broker.send(GOOD);

    StringBuilder letters = new StringBuilder();
    for (int polls = 0; polls < 60; polls++) {
      List<SourceRecord> records = walk.poll();
      for (SourceRecord record : records) {
        if (record.topic().equals("orders.dlq")) {
          letters.append(new String((byte[]) record.value(), ISO_8859_1));
          assertThat(RecordSize.upperBound((BridgeSourceRecord) record)).isLessThanOrEqualTo(2048);
          assertThat(header(record, DeadLetterHeaders.PART)).matches("\\d+/\\d+");
        }
      }
      walk.acknowledge(records);
      walk.settleDue();
    }

    assertThat(walk.broker.settled).contains(GOOD);
    walk.pass(Hold.LONGEST, Duration.ofSeconds(1));
    for (SourceRecord record : walk.poll()) {
      letters.append(new String((byte[]) record.value(), ISO_8859_1));
      walk.acknowledge(List.of(record));
    }
    walk.settleDue();
    assertThat(letters.toString()).isEqualTo(large.repeat(40));
    assertThat(walk.broker.settled).hasSize(41);
  }

  /** Neither would their headers leave room for the body, nor their key. */
  @Test
  void headersTooLargeForKafkaArriveInPartsToo() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            SourceConfig.MAX_RECORD_BYTES.key(), "2048",
            SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "1",
            SourceConfig.KEY.key(), "header:large");
    String large = "0123456789".repeat(500);
    walk.broker.send(GOOD, new NativeHeader("large", large), new NativeHeader("n", "1"));
    walk.broker.send(GOOD);

    StringBuilder whole = new StringBuilder();
    List<SourceRecord> records = walk.poll();
    for (SourceRecord record : records) {
      whole.append(new String((byte[]) record.value(), ISO_8859_1));
      assertThat(RecordSize.upperBound((BridgeSourceRecord) record)).isLessThanOrEqualTo(2048);
      assertThat(record.key()).isEqualTo(records.getFirst().key());
    }
    walk.acknowledge(records);
    walk.settleDue();

    String packed = "[[\"large\",\"" + large + "\"],[\"n\",\"1\"]]";
    assertThat(header(records.getFirst(), DeadLetterHeaders.HEADER_BYTES))
        .isEqualTo(Integer.toString(packed.length()));
    assertThat(whole.toString()).isEqualTo(packed + GOOD);
    assertThat(walk.broker.settled).containsExactly(GOOD);
  }

  @Test
  void aMessageInPartsIsSettledOnlyWhenKafkaHasThemAll() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            envelopesOnly(
                SourceConfig.MAX_RECORD_BYTES.key(),
                "2048",
                SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(),
                "1",
                SourceConfig.DROPPED_RECORDS.key(),
                "reject"));
    walk.broker.send("x".repeat(5_000));
    walk.broker.send("y".repeat(5_000));

    List<SourceRecord> first = walk.poll();
    walk.acknowledge(first.subList(1, first.size()));
    walk.settleDue();
    assertThat(walk.broker.settled).isEmpty();
    walk.acknowledge(first.subList(0, 1));
    walk.settleDue();
    assertThat(walk.broker.settled).hasSize(1);

    List<SourceRecord> second = walk.poll();
    walk.drop(second.subList(0, 1));
    walk.acknowledge(second.subList(1, second.size()));
    walk.settleDue();
    assertThat(walk.broker.settled).hasSize(1);
    assertThat(walk.broker.rejected).hasSize(1);
  }

  @Test
  void whatIsHandedBackComesAgainLaterEachTime() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.DROPPED_RECORDS.key(), "release");
    walk.broker.send(GOOD);

    int deliveries = 0;
    for (int second = 0; second < 60; second++) {
      List<SourceRecord> records = walk.poll();
      deliveries += records.size();
      walk.drop(records);
      walk.settleDue();
      walk.ticker.advance(Duration.ofSeconds(1));
    }

    assertThat(deliveries).as("after 0, 1, 3, 7, 15 and 31 s").isBetween(5, 6);
  }

  @Test
  void whatIsHandedBackLeavesRoomForTheOthers() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            SourceConfig.DROPPED_RECORDS.key(),
            "release",
            SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(),
            "4");
    walk.broker.returnToEnd();
    walk.broker.sendMany(4);
    for (int second = 0; second < 120; second++) {
      walk.drop(walk.poll());
      walk.settleDue();
      walk.ticker.advance(Duration.ofSeconds(1));
    }
    walk.broker.send(TestEnvelopes.numbered(9));

    List<String> came = new ArrayList<>();
    for (int second = 0; second < 20; second++) {
      List<SourceRecord> records = walk.poll();
      came.addAll(EngineWalk.bodies(records));
      walk.drop(records);
      walk.settleDue();
      walk.ticker.advance(Duration.ofSeconds(1));
    }

    assertThat(came).contains(TestEnvelopes.numbered(9));
  }

  private static String header(SourceRecord record, String name) {
    return String.valueOf(record.headers().lastWithName(name).value());
  }

  /** A value whose text has no end, as lists in lists in lists have none. */
  private static final class Endless {
    @Override
    public String toString() {
      return "[" + this + "]";
    }
  }
}
