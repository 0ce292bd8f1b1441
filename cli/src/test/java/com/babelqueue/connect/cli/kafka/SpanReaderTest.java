package com.babelqueue.connect.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.contract.KafkaRights;
import com.babelqueue.connect.harness.SharedKafka;
import com.babelqueue.connect.harness.TopicWriter;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

class SpanReaderTest {
  private final String prefix = UUID.randomUUID() + "-";

  @Test
  void readsEachSpanWholeAndInOrderBeyondItsBuffer() throws Exception {
    Span first = write("a", 25, 500_000);
    Span second = write("b", 25, 500_000);
    Span third = write("c", 25, 500_000);
    List<Span> spans =
        List.of(new Span(first.partition(), 0, 1), first.last(3), second, third, first);

    try (KafkaAdmin admin = admin(Map.of());
        SpanReader reader = new SpanReader(admin)) {
      reader.plan(spans);
      for (Span span : spans) {
        assertThat(offsets(reader, span))
            .isEqualTo(LongStream.range(span.from(), span.to()).boxed().toList());
      }
    }
  }

  /** A fetch's limit counts compressed bytes, so one poll could return all these records. */
  @Test
  void readsLittleAheadOfCompressedTopics() throws Exception {
    List<Span> spans = new ArrayList<>(List.of(write("small", 1, 1)));
    for (int i = 0; i < 12; i++) {
      SharedKafka.get().createTopic(prefix + i, 1, Map.of("compression.type", "gzip"));
      spans.add(write("" + i, 60, 100_000));
    }
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    try (KafkaAdmin admin = admin(Map.of());
        SpanReader reader = new SpanReader(admin)) {
      reader.plan(spans);
      long before = threads.getCurrentThreadAllocatedBytes();

      assertThat(offsets(reader, spans.get(0))).containsExactly(0L);
      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(60_000_000);
      assertThat(offsets(reader, spans.get(12))).hasSize(60);
    }
  }

  @Test
  void aDeniedTopicFailsOnlyItsOwnRead() throws Exception {
    List<Span> spans = List.of(write("ok1", 6, 500_000), write("denied", 2, 1), write("ok2", 2, 1));
    List<String> rights = List.of("Describe Topic " + prefix + "*", "Read Topic " + prefix + "ok*");

    try (KafkaAdmin admin = admin(KafkaRights.give(SharedKafka.get(), rights, ""));
        SpanReader reader = new SpanReader(admin)) {
      reader.plan(spans);
      assertThat(offsets(reader, spans.get(0))).hasSize(6);
      assertThatThrownBy(() -> offsets(reader, spans.get(1)))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThat(offsets(reader, spans.get(2))).containsExactly(0L, 1L);
    }
  }

  private static KafkaAdmin admin(Map<String, String> login) throws Exception {
    String address = login.getOrDefault("bootstrap.servers", SharedKafka.get().bootstrapServers());
    return KafkaAdmin.open(KafkaSettings.of(address, login), "test", Duration.ofMinutes(2));
  }

  private Span write(String name, int records, int bytes) {
    SharedKafka.ensureTopic(prefix + name);
    try (TopicWriter writer = SharedKafka.get().writer()) {
      for (int i = 0; i < records; i++) {
        writer.write(prefix + name, null, new byte[bytes], List.of());
      }
    }
    return new Span(new TopicPartition(prefix + name, 0), 0, records);
  }

  private static List<Long> offsets(SpanReader reader, Span span) throws Exception {
    List<Long> offsets = new ArrayList<>();
    reader.read(
        span,
        records -> {
          records.forEach(record -> offsets.add(record.offset()));
          return true;
        });
    return offsets;
  }
}
