package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerSettingsTest {
  private static final int USUAL = 1_048_588;
  private static final int GIB = 1 << 30;

  /** In the settings, ~ stands for the prefix of the producer's overrides. */
  @ParameterizedTest
  @CsvSource({
    "1048588, 1, '', 943700, lz4",
    "131072, 1, '', 117900, lz4",
    "50000, 1, '', 45000, lz4",
    "20000000, 1, ~max.request.size=20000000, 943700, lz4",
    "1048588, 1, ~max.request.size=500000, 450000, lz4",
    "1048588, 1, ~buffer.memory=1000000, 500000, lz4",
    "1048588, 1, ~compression.type=gzip, 943700, ",
    "1048588, 300, '', 943700, lz4",
    "1048588, 2, kafka.key=id, 943700, ",
    "1048588, 12, kafka.key=id, 174700, ",
    "1048588, 1, errors.tolerance=all, 65536, ",
    "1048588, 12, kafka.key=id errors.tolerance=all, 65536, ",
    "50000, 1, errors.tolerance=all, 45000, ",
    // The source's own record limit must leave room for a codec.
    "131072, 1, max.record.bytes=131072, 117900, ",
    "131072, 1, max.record.bytes=130000, 117900, lz4",
    "1048588, 1, max.record.bytes=${env:LIMIT}, 943700, ",
    "1048588, 300, kafka.key=id, 65536, ",
    "1048588, 300, kafka.key=id ~buffer.memory=120000000, 65536, ",
    "1048588, 300, ~partitioner.class=RoundRobin, 65536, ",
    "1048588, 300, transforms=t transforms.t.type=ValueToKey, 65536, ",
    "1048588, 100, kafka.key=id, 65536, ",
    "1048588, 600, kafka.key=id, 27900, ",
    "1048588, 5000, kafka.key=id, 16384, ",
    "1048588, 1, kafka.topic=${queue} redis.queues=orders, 943700, lz4",
    "1048588, 1, redis.queues=order*, 943700, lz4",
    // Topics that cannot be known.
    "1048588, 1, 'kafka.topic=${queue} redis.queues=orders,more*', 65536, ",
    "1048588, 1, kafka.topic=${header.to}, 65536, ",
    "1048588, 1, kafka.topic=${env:TOPIC}, 65536, ",
    "1048588, 1, dead.letter.topic=${env:TOPIC}, 65536, ",
    "1048588, 1, transforms=t transforms.t.type=TimestampRouter, 65536, ",
    "1048588, 1, transforms=t transforms.t.type=com.example.Any, 65536, ",
    "50000, 1, transforms=t transforms.t.type=com.example.Any, 45000, ",
    "2147483647, 1, '', 128000, ",
    "2147483647, 1, errors.tolerance=all, 65536, ",
    "1048588, 2147483647, kafka.key=id, 65536, "
  })
  void followsTheTopicTheKeyAndTheBuffer(
      int limit, int partitions, String settings, String batch, String codec) {
    assertOverrides(rule(settings, topic("orders", limit, partitions)), batch, codec);
  }

  @ParameterizedTest
  @CsvSource({
    "lz4, 1073741824, '', 943700, lz4",
    "uncompressed, 1073741824, '', 943700, none",
    "snappy, 1073741824, '', 943700, none",
    "uncompressed, 1073741824, ~compression.type=zstd, 128000, ",
    "producer, 200000, '', 180000, none"
  })
  void compressesOnlyWhatKafkaStoresAsItIs(
      String ofTopic, int segment, String settings, String batch, String codec) {
    assertOverrides(
        rule(settings, new TopicLimits("orders", true, USUAL, segment, ofTopic, 1)), batch, codec);
  }

  @ParameterizedTest
  @CsvSource({
    "1048588, 1048588, producer, '', 1047540",
    "1048588, 1048588, producer, ~compression.type=zstd, 1047540",
    "1048588, 1048588, gzip, '', 1047540",
    "1048588, 1048588, producer, ~compression.type=none, ",
    "1048588, 1048588, producer, errors.tolerance=all, ",
    "1048588, 1048588, producer, max.record.bytes=1048576, ",
    "1048588, 1048588, producer, kafka.topic=${header.to}, ",
    "1048588, 1048588, producer, kafka.topic=${header.to} ~compression.type=zstd, 1047528",
    "50000, 1048588, producer, '', 49872",
    "50000, 1048588, producer, ~compression.type=none, 50000",
    "1048588, 50000, producer, ~compression.type=none, ",
    "2000000, 1048588, producer, '', 1047540",
    "2000000, 2000000, producer, '', "
  })
  void lowersTheRecordLimitForASmallTopicAndForACodec(
      int limit, int ofDeadLetters, String codec, String settings, String expected) {
    ProducerSettings rule =
        rule(
            settings,
            new TopicLimits("orders", true, limit, GIB, codec, 1),
            topic("orders.dlq", ofDeadLetters, 1));

    assertThat(rule.overrides().get(Keys.MAX_RECORD_BYTES)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 50_000, 131_072, USUAL})
  void theLargestRandomRecordFitsItsTopicWithEveryCodec(int limit) {
    int largest =
        Integer.parseInt(
            rule("", topic("orders", limit, 1)).overrides().get(Keys.MAX_RECORD_BYTES));
    // A batch of one record without key and headers has at least 70 bytes beside the value.
    byte[] value = new byte[largest - 70];
    new Random(1).nextBytes(value);

    for (String codec : List.of("lz4", "gzip", "snappy", "zstd")) {
      MemoryRecords batch =
          MemoryRecords.withRecords(Compression.of(codec).build(), new SimpleRecord(value));
      assertThat(batch.sizeInBytes()).as(codec).isBetween(largest, limit);
    }
  }

  @Test
  void keepsTheSocketBufferThatTheSourceHasChosen() {
    assertThat(rule("~send.buffer.bytes=4096", topic("orders", USUAL, 1)).overrides())
        .doesNotContainKey("producer.override.send.buffer.bytes");
  }

  @Test
  void saysWhatItAssumesInReadableUnits() {
    assertThat(rule("kafka.key=id", topic("orders", 200_000, 1)).assumptions())
        .contains("batches of 195.3 KiB,", "go to 1 partition,", "buffer.memory is 32 MiB.");
    ProducerSettings tolerant = rule("errors.tolerance=all", topic("orders", USUAL, 1));
    assertThat(List.of(tolerant.assumptions(), tolerant.whyNoLargerBatch()))
        .allMatch(text -> text.contains("errors.tolerance=all each record"));
  }

  @Test
  void theDeadLetterTopicLimitsTheBatchButTakesNoShareOfTheBuffer() {
    assertOverrides(
        rule("kafka.key=id", topic("orders", USUAL, 1), topic("orders.dlq", 200_000, 300)),
        "180000",
        "lz4");
  }

  @ParameterizedTest
  @CsvSource({
    "1, '', true",
    "1, ~batch.size=65536, true",
    "1, ~batch.size=524288 ~compression.type=zstd, false",
    "1, ~batch.size=${env:BATCH}, false",
    "300, kafka.key=id ~batch.size=65536, false",
    "131, kafka.key=id ~batch.size=128000, false",
    "132, kafka.key=id ~batch.size=128000, true",
    "300, kafka.key=id ~batch.size=524288, true",
    "1, kafka.topic=${header.to}, true",
    "1, kafka.topic=${header.to} ~batch.size=65536, false"
  })
  void advisesOnlyWhatIsMuchFaster(int partitions, String settings, boolean advised) {
    assertThat(rule(settings, topic("orders", USUAL, partitions)).areMuchFaster())
        .isEqualTo(advised);
  }

  @Test
  void itsOwnSettingsFitAndGetNoFurtherAdvice() {
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      TopicLimits topic =
          topic("orders", random.nextInt(1_000, 2_000_000), 1 << random.nextInt(11));
      Map<String, String> overrides = rule("kafka.key=id", topic).overrides();
      long batch = Long.parseLong(overrides.get(ProducerSettings.BATCH_SIZE));
      ProducerSettings again =
          rule("kafka.key=id " + overrides.toString().replaceAll("[{},]", ""), topic);

      assertThat(batch).as("%s", topic).isBetween(1L, topic.maxBytes() * 9L / 10);
      assertThat(batch * topic.partitions()).as("%s", topic).isLessThanOrEqualTo(32 << 20);
      assertThat(2 * batch * topic.partitions())
          .as("%s", topic)
          .isLessThanOrEqualTo(Math.max(4 << 20, 2 * 65_536 * topic.partitions()));
      assertThat(again.socketBuffer()).isEmpty();
      assertThat(again.areMuchFaster()).as("%s", topic).isFalse();
      assertThat(again.aboveLimit()).isEmpty();
    }
  }

  private static void assertOverrides(ProducerSettings rule, String batch, String codec) {
    Map<String, String> expected =
        new HashMap<>(
            Map.of(ProducerSettings.BATCH_SIZE, batch, "producer.override.linger.ms", "0"));
    expected.put("producer.override.send.buffer.bytes", "-1");
    if (codec != null) {
      expected.put(ProducerSettings.COMPRESSION, codec);
    }
    Map<String, String> overrides = rule.overrides();
    overrides.remove(Keys.MAX_RECORD_BYTES);
    assertThat(overrides).isEqualTo(expected);
  }

  private static TopicLimits topic(String name, int limit, int partitions) {
    return new TopicLimits(name, true, limit, GIB, "producer", partitions);
  }

  private static ProducerSettings rule(String pairs, TopicLimits... topics) {
    Map<String, String> settings = new HashMap<>();
    for (String pair : ("kafka.topic=orders " + pairs).strip().split(" ", -1)) {
      String[] parts = pair.replace("~", ProducerSettings.PREFIX).split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    ConnectorSettings source = new ConnectorSettings(settings);
    return ProducerSettings.of(source, source.queues(), List.of(topics));
  }
}
