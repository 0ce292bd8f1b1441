package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.interop.KafkaClient.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Java's share consumer, as the only member of a new share group. Stateless. */
final class ShareReader {
  private ShareReader() {}

  /** Reads topics of one partition from their beginning to their {@link KafkaClient#end}. */
  static List<Read> read(KafkaServer kafka, String isolation, Collection<String> topics) {
    String group = UUID.randomUUID().toString();
    kafka.configureGroup(
        group, Map.of("share.auto.offset.reset", "earliest", "share.isolation.level", isolation));
    List<Read> read = new ArrayList<>();
    Set<String> open = new HashSet<>(topics);
    try (var consumer =
        new KafkaShareConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", kafka.bootstrapServers(), "group.id", group),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.subscribe(topics);
      Await.until(
          "the share consumer has read " + topics,
          LIMIT,
          () -> {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
              if (Arrays.equals(record.key(), "end".getBytes(UTF_8))) {
                open.remove(record.topic());
              } else {
                read.add(Read.of(record));
              }
            }
            return open.isEmpty();
          });
    }
    return read;
  }
}
