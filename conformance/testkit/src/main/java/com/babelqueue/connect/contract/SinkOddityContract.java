package com.babelqueue.connect.contract;

import static com.babelqueue.connect.harness.RecordText.header;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/**
 * Whatever is odd about a record, or about the place that it chooses, is its own trouble; a part of
 * {@link SinkContract}.
 */
abstract class SinkOddityContract extends SinkFaultContract {
  /** What records fill in below; the settings call it the queue. */
  private static final String CHOSEN = "${header.to}";

  /** None of them fits {@code chosen-*}. */
  private static final List<String> NOT_ALLOWED =
      List.of(
          "other",
          "chosen",
          "Chosen-open",
          " chosen-open",
          "chosen\u2010open",
          "chosen-/../other",
          "chosen-::other",
          "__chosen-open",
          "*");

  /** These do, and there is nothing of the name, or cannot be. */
  private static final List<String> NOWHERE =
      List.of(
          "chosen-missing",
          "chosen-..",
          "chosen-#",
          "chosen-*",
          "chosen-two words",
          "chosen-%2e%2e%2fother",
          "chosen-?a=b&c=d#e",
          "chosen-\r\n\u001b[31mERROR",
          "chosen-\0",
          "chosen-\u011f \u2615",
          "chosen-" + "x".repeat(300),
          "chosen-" + "x".repeat(70_000));

  /** Each odd record has ordinary neighbours. */
  @Test
  void oddRecordsAreAccountedForAndDisturbNobody() throws Exception {
    create("odd");
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (ProducerRecord<byte[], byte[]> odd : OddRecords.of("odd")) {
      records.addAll(Stage.numbered("odd", records.size() / 2, records.size() / 2 + 1));
      records.add(odd);
    }
    stage().feed(records);
    Map<String, String> settings = settings("odd", broker().address());
    settings.remove("max.in.flight.messages");
    rest().put("odd", settings);
    stage().awaitCommitted("odd", "odd", records.size());

    List<ConsumerRecord<byte[], byte[]>> letters = deadLetters("odd");
    assertThat(letters).allSatisfy(letter -> assertReason(letter, "cannot be sent: "));
    int tombstones = 1;
    int expected =
        broker().dropsRepeatedIds()
            ? Math.toIntExact(broker().ready("odd"))
            : records.size() - letters.size() - tombstones;
    List<String> ordinary = Envelopes.range(0, records.size() / 2);
    List<String> arrived =
        take("odd", expected).stream()
            .map(NativeMessage::text)
            .filter(Set.copyOf(ordinary)::contains)
            .toList();
    if (broker().keepsOrder()) {
      assertThat(arrived).isEqualTo(ordinary);
    } else {
      assertThat(arrived).containsExactlyInAnyOrderElementsOf(ordinary);
    }
    awaitNothingElse("odd");
    assertThat(rest().status("odd").allIn("RUNNING", 1)).isTrue();
    rest().delete("odd");
  }

  /** Connect says "done" of it all the same (CONNECT-17). */
  @Test
  void aDeadLetterThatConnectsProducerRefusesIsNoLostRecord() throws Exception {
    create("refused-letter");
    stage().feed("refused-letter", null, "x".repeat(30_000), Map.of());
    Map<String, String> settings = settings("refused-letter", broker().address());
    settings.put("producer.override.max.request.size", "20000");
    rest().put("refused-letter", settings);

    assertThat(rest().awaitTaskFailed("refused-letter", Stage.LIMIT))
        .contains("topic refused-letter, partition 0, offset 0")
        .contains("producer.override.max.request.size");
    assertThat(stage().committed("refused-letter", "refused-letter")).isZero();
    rest().delete("refused-letter");
  }

  /** Creates a queue on which this sink would lose or repeat messages, or get none through. */
  protected abstract UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception;

  @Test
  void aQueueThatCannotKeepThePromiseIsRefused() throws Exception {
    UnfitQueue unfit = createUnfitQueue(broker(), "unfit");
    Map<String, String> settings = settings("unfit", broker().address());
    settings.put("kafka.bootstrap.servers", stage().kafka().bootstrapServers());

    unfit.assertRefused(rest(), settings);
  }

  @Test
  void theTopicInATemplateIsTheOneAfterTransforms() throws Exception {
    create("before");
    broker().createQueue("after");
    stage().feed(Stage.numbered("before", 0, 3));
    Map<String, String> settings = settings("before", broker().address());
    settings.putAll(sink("${topic}", broker().address()));
    settings.put("transforms", "rename");
    settings.put("transforms.rename.type", "org.apache.kafka.connect.transforms.RegexRouter");
    settings.put("transforms.rename.regex", "before");
    settings.put("transforms.rename.replacement", "after");

    rest().put("before", settings);
    stage().awaitCommitted("before", "before", 3);

    awaitNothingElse("before");
    take("after", 3);
    rest().delete("before");
  }

  /** The places that exist go on taking messages. */
  @Test
  void aRecordReachesOnlyWhatTheSettingsName() throws Exception {
    create("chosen");
    broker().createQueue("chosen-open");
    broker().createQueue("other");
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    List<String> names = new ArrayList<>(NOT_ALLOWED);
    names.addAll(NOWHERE);
    for (String name : names) {
      records.add(to("chosen-open", records.size()));
      records.add(to(name, records.size()));
    }
    records.add(Stage.record("chosen", null, Envelopes.of(records.size()), Map.of()));
    stage().feed(records);
    Map<String, String> settings = settings("chosen", broker().address());
    settings.putAll(sink(CHOSEN, broker().address()));
    settings.put(
        settings.entrySet().stream()
                .filter(setting -> setting.getValue().contains(CHOSEN))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow()
            + ".allowed",
        "chosen-*");
    settings.put("refused.timeout.ms", "1000");
    rest().put("chosen", settings);
    stage().awaitCommitted("chosen", "chosen", records.size());

    List<String> letters =
        deadLetters("chosen").stream()
            .peek(letter -> assertReason(letter, "cannot be sent: "))
            .map(letter -> header(letter, "to"))
            .toList();
    assertThat(letters).containsAll(NOT_ALLOWED).contains((String) null);
    assertThat(take("chosen-open", names.size()))
        .extracting(message -> Envelopes.number(message.body()) % 2)
        .containsOnly(0);
    awaitNothingElse("chosen-open");
    assertThat(broker().ready("other")).isZero();
    assertThat(rest().status("chosen").allIn("RUNNING", 1)).isTrue();
    rest().delete("chosen");
  }

  private static ProducerRecord<byte[], byte[]> to(String name, int number) {
    return Stage.record("chosen", null, Envelopes.of(number), Map.of("to", name));
  }

  final List<ConsumerRecord<byte[], byte[]>> dead(String name, int count) {
    try (TopicReader reader = stage().kafka().reader(name + ".dlq")) {
      List<ConsumerRecord<byte[], byte[]>> dead = reader.read(count, Stage.LIMIT);
      assertThat(dead).as("dead letters of " + name).hasSize(count);
      return dead;
    }
  }

  /** Connect makes the topic when a sink starts. */
  final List<ConsumerRecord<byte[], byte[]>> deadLetters(String name) {
    try (TopicReader reader = stage().kafka().reader(name + ".dlq")) {
      return reader.readToEnd(Stage.LIMIT);
    }
  }

  static void assertReason(ConsumerRecord<byte[], byte[]> dead, String reason) {
    assertThat(header(dead, "__connect.errors.exception.message")).contains(reason);
  }
}
