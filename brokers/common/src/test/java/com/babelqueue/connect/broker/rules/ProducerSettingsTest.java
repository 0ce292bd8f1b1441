package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    "1048588, 12, kafka.key=id, 943700, ",
    "1048588, 300, kafka.key=id, 65536, ",
    "1048588, 300, kafka.key=id ~buffer.memory=120000000, 200000, ",
    "1048588, 300, ~partitioner.class=RoundRobin, 65536, ",
    "1048588, 300, transforms=t transforms.t.type=ValueToKey, 65536, ",
    "1048588, 100, kafka.key=id, 167700, ",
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
    "2147483647, 1, '', 65536, ",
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
    "uncompressed, 1073741824, ~compression.type=zstd, 65536, ",
    "producer, 200000, '', 180000, none"
  })
  void compressesOnlyWhatKafkaStoresAsItIs(
      String ofTopic, int segment, String settings, String batch, String codec) {
    assertOverrides(
        rule(settings, new TopicLimits("orders", true, USUAL, segment, ofTopic, 1)), batch, codec);
  }

  @Test
  void onlyASmallTopicOfOrdinaryRecordsLowersTheRecordLimit() {
    assertThat(rule("", topic("orders", 50_000, 1)).maxRecordBytes()).hasValue(50_000);
    assertThat(rule("", topic("orders", USUAL, 1), topic("orders.dlq", 50_000, 1)).maxRecordBytes())
        .isEmpty();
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
      assertThat(again.areMuchFaster()).as("%s", topic).isFalse();
      assertThat(again.aboveLimit()).isEmpty();
    }
  }

  private static void assertOverrides(ProducerSettings rule, String batch, String codec) {
    Map<String, String> expected =
        new HashMap<>(
            Map.of(ProducerSettings.BATCH_SIZE, batch, "producer.override.linger.ms", "0"));
    if (codec != null) {
      expected.put(ProducerSettings.COMPRESSION, codec);
    }
    assertThat(rule.overrides()).isEqualTo(expected);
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
