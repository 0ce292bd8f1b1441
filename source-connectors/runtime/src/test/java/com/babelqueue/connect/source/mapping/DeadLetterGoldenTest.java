package com.babelqueue.connect.source.mapping;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** The dead letters that release 1.0.0 wrote, which users' own tools read and join. */
class DeadLetterGoldenTest {
  private final GoldenFile golden = GoldenFile.of("source-dead-letters");

  @Test
  void deadLetterIsUnchanged() throws Exception {
    SourceRecord letter = deadLetters("no JSON", new NativeHeader("tenant", "a")).getFirst();

    golden.assertUnchanged("whole", describe(letter));
    assertThat(EngineWalk.bodies(List.of(letter))).containsExactly("no JSON");
  }

  @Test
  void partsAreUnchanged() throws Exception {
    String body = "0123456789".repeat(1_000);
    List<SourceRecord> parts = deadLetters(body, new NativeHeader("tenant", "a"));

    golden.assertUnchanged("parts", parts.stream().map(DeadLetterGoldenTest::describe).toList());
    assertThat(parts).extracting(SourceRecord::key).doesNotContainNull();
    assertThat(parts.get(1).key()).isEqualTo(parts.get(0).key());
    assertThat(String.join("", EngineWalk.bodies(parts))).isEqualTo(body);
  }

  @Test
  void partsThatBeginWithTheHeadersAreUnchanged() throws Exception {
    String large = "h".repeat(10_000);
    List<SourceRecord> parts =
        deadLetters("the body", new NativeHeader("large", large), new NativeHeader("n", 7));

    String joined = String.join("", EngineWalk.bodies(parts));
    // The golden parts are older than the header of types, which KafkaHeadersGoldenTest pins.
    String types = ",[\"mq_types\",\"{\\\"n\\\":\\\"int32\\\"}\"]";
    int end = joined.indexOf("the body");

    assertThat(joined).contains(types);
    golden.assertUnchanged(
        "parts with headers first",
        parts.stream()
            .map(part -> describe(part).replace("bytes=" + end, "bytes=" + (end - types.length())))
            .toList());
    golden.assertUnchanged(
        "these parts joined", joined.replace(types, "").replace(large, "<10000 times h>"));
  }

  /** Of a stream, whose large messages are not held first. */
  private static List<SourceRecord> deadLetters(String body, NativeHeader... headers)
      throws InterruptedException {
    EngineWalk walk =
        EngineWalk.over(envelopesOnly("scripted.logs", "true", "max.record.bytes", "8192"));
    walk.broker.sendOdd(
        body, reading -> reading.position(7).messageId("m-1").headers(List.of(headers)));
    List<SourceRecord> records = new ArrayList<>();
    for (List<SourceRecord> more = walk.poll(); !more.isEmpty(); more = walk.poll()) {
      records.addAll(more);
      walk.acknowledge(more);
    }
    return records;
  }

  /** The wording of the detail is for people, and may change. */
  private static String describe(SourceRecord letter) {
    List<String> headers = new ArrayList<>();
    for (Header header : letter.headers()) {
      Object value = header.value() instanceof byte[] raw ? new String(raw, UTF_8) : header.value();
      headers.add(header.key() + "=" + (header.key().equals("bq-error-detail") ? "<text>" : value));
    }
    return letter.topic() + " " + headers;
  }
}
