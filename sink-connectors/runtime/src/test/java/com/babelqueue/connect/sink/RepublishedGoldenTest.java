package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.GoldenFile;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

/** What sinks of the releases wrote to retry and dead-letter topics, and derived ids from. */
class RepublishedGoldenTest {
  private final GoldenFile golden = GoldenFile.of("sink-retries-and-dead-letters");
  private final ScriptedKafka kafka = new ScriptedKafka();

  @Test
  void retryRecordIsUnchanged() {
    refuse(Refusals.body(0));

    assertUnchanged("retry");
  }

  @Test
  void retryRecordOfARawBodyIsUnchanged() {
    refuse("raw", envelopesOnly("poison.policy", "forward"));

    assertUnchanged("raw retry");
  }

  @Test
  void deadLetterOfAnEnvelopeIsUnchanged() {
    refuse(Refusals.body(99));

    assertUnchanged("dead letter");
  }

  @Test
  void deadLetterOfARawBodyIsUnchanged() {
    refuse("raw", envelopesOnly());

    assertUnchanged("raw dead letter");
  }

  @Test
  void retryRecordOfAnOrdinaryMessageIsUnchanged() {
    Refusals.refuse(kafka, ordinary("0"), Refusals.settings("message.format", "raw"));

    assertUnchanged("ordinary retry");
  }

  @Test
  void deadLetterOfAnOrdinaryMessageIsUnchanged() {
    Refusals.refuse(kafka, ordinary("99"), Refusals.settings("message.format", "raw"));

    assertUnchanged("ordinary dead letter");
  }

  @Test
  void deduplicationIdOfAnOrdinaryMessageIsUnchanged() {
    SinkWalk walk = SinkWalk.over("message.format", "raw").open(Records.ORDERS_0);
    List<String> ids = new ArrayList<>();
    walk.sender.reaction = send -> ids.add(send.message().deduplicationId());

    walk.put(List.of(ordinary("0")));

    GoldenFile.of("deduplication-ids")
        .assertUnchanged("ordinary with an id at offset 0", ids.getFirst());
  }

  private static SinkRecord ordinary(String attempts) {
    SinkRecord record = Records.raw(Records.ORDERS_0, 0, "raw", "mq_id", Refusals.utf8("m-1"));
    record
        .headers()
        .addBytes("n", Refusals.utf8("7"))
        .addBytes("mq_types", Refusals.utf8("{\"n\":\"int32\"}"))
        .addBytes("bq-attempts", Refusals.utf8(attempts));
    return record;
  }

  /** SQS and Service Bus know a record by it. The text that names the record is part of it. */
  @Test
  void deduplicationIdOfARawBodyIsUnchanged() {
    SinkWalk walk = SinkWalk.over(envelopesOnly("poison.policy", "forward")).open(Records.ORDERS_0);
    List<String> ids = new ArrayList<>();
    walk.sender.reaction = send -> ids.add(send.message().deduplicationId());

    walk.put(List.of(Records.raw(Records.ORDERS_0, 0, "raw é")));

    GoldenFile.of("deduplication-ids").assertUnchanged("raw body at offset 0", ids.getFirst());
  }

  private void refuse(String body, String... settings) {
    Refusals.refuse(
        kafka,
        Records.raw(Records.ORDERS_0, 0, body, "tenant", Refusals.utf8("a")),
        Refusals.settings(settings));
  }

  /** The wording of the detail is for people, and may change. */
  private void assertUnchanged(String name) {
    ProducerRecord<byte[], byte[]> record = kafka.only();
    // Releases before 1.2.0 wrote all but this header.
    assertThat(ScriptedKafka.headers(record)).endsWith("bq-sink=orders:connect-bridge");
    record.headers().remove("bq-sink");
    golden.assertUnchanged(name + " topic", record.topic());
    golden.assertUnchanged(
        name + " headers",
        String.join(
            " ",
            ScriptedKafka.headers(record).stream()
                .map(header -> header.replaceFirst("^(bq-error-detail=).*", "$1<text>"))
                .toList()));
    golden.assertUnchanged(name + " value", ScriptedKafka.text(record.value()));
  }
}
