package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SinkTest.assertReason;
import static com.babelqueue.connect.harness.RecordText.header;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The scenarios of {@link SinkContract} in which a malformed record, or its destination, must not
 * affect other records.
 */
final class SinkOddities {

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

  private final SinkContract contract;
  private final TestBroker broker;

  SinkOddities(SinkContract contract) {
    this.contract = contract;
    this.broker = contract.broker();
  }

  /** Each odd record has ordinary neighbours. */
  void oddRecordsAreAccountedForAndDisturbNobody() throws Exception {
    contract.create("odd");
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (ProducerRecord<byte[], byte[]> odd : OddRecords.of("odd")) {
      records.addAll(Stage.numbered("odd", records.size() / 2, records.size() / 2 + 1));
      records.add(odd);
    }
    contract.stage().feed(records);
    Map<String, String> settings = contract.settings("odd", broker.address());
    settings.remove("max.in.flight.messages");
    settings.put("null.values", "skip");
    contract.rest().put("odd", settings);
    contract.stage().awaitCommitted("odd", "odd", records.size());

    List<ConsumerRecord<byte[], byte[]>> letters = contract.deadLetters("odd");
    assertThat(letters).allSatisfy(letter -> assertReason(letter, "cannot be sent: "));
    int tombstones = 1;
    int expected =
        broker.dropsRepeatedIds()
            ? Math.toIntExact(broker.ready("odd"))
            : records.size() - letters.size() - tombstones;
    List<String> ordinary = Envelopes.range(0, records.size() / 2);
    List<String> arrived =
        contract.take("odd", expected).stream()
            .map(NativeMessage::text)
            .filter(Set.copyOf(ordinary)::contains)
            .toList();
    if (broker.keepsOrder()) {
      assertThat(arrived).isEqualTo(ordinary);
    } else {
      assertThat(arrived).containsExactlyInAnyOrderElementsOf(ordinary);
    }
    contract.awaitNothingElse("odd");
    assertThat(contract.rest().status("odd").allIn("RUNNING", 1)).isTrue();
    contract.rest().delete("odd");
  }

  /** Connect says "done" of it all the same (CONNECT-17). */
  void aDeadLetterThatConnectsProducerRefusesIsNoLostRecord() throws Exception {
    contract.create("refused-letter");
    contract.stage().feed("refused-letter", null, "x".repeat(30_000), Map.of());
    Map<String, String> settings = contract.settings("refused-letter", broker.address());
    settings.put("producer.override.max.request.size", "20000");
    contract.rest().put("refused-letter", settings);

    assertThat(contract.rest().awaitTaskFailed("refused-letter", Stage.LIMIT))
        .contains("topic refused-letter, partition 0, offset 0")
        .contains("producer.override.max.request.size");
    assertThat(contract.stage().committed("refused-letter", "refused-letter")).isZero();
    contract.rest().delete("refused-letter");
  }

  void aQueueThatCannotKeepThePromiseIsRefused() throws Exception {
    UnfitQueue unfit = contract.createUnfitQueue(broker, "unfit");
    Map<String, String> settings = contract.settings("unfit", broker.address());
    settings.put("kafka.bootstrap.servers", contract.stage().kafka().bootstrapServers());

    unfit.assertRefused(contract.rest(), settings);
  }

  void theTopicInATemplateIsTheOneAfterTransforms() throws Exception {
    contract.create("before");
    broker.createQueue("after");
    contract.stage().feed(Stage.numbered("before", 0, 3));
    Map<String, String> settings = contract.settings("before", broker.address());
    settings.putAll(contract.sink("${topic}", broker.address()));
    settings.put("transforms", "rename");
    settings.put("transforms.rename.type", "org.apache.kafka.connect.transforms.RegexRouter");
    settings.put("transforms.rename.regex", "before");
    settings.put("transforms.rename.replacement", "after");

    contract.rest().put("before", settings);
    contract.stage().awaitCommitted("before", "before", 3);

    contract.awaitNothingElse("before");
    contract.take("after", 3);
    contract.rest().delete("before");
  }

  /** The places that exist go on taking messages. */
  void aRecordReachesOnlyWhatTheSettingsName() throws Exception {
    contract.create("chosen");
    broker.createQueue("chosen-open");
    broker.createQueue("other");
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    List<String> names = new ArrayList<>(NOT_ALLOWED);
    names.addAll(NOWHERE);
    for (String name : names) {
      records.add(to("chosen-open", records.size()));
      records.add(to(name, records.size()));
    }
    records.add(Stage.record("chosen", null, Envelopes.of(records.size()), Map.of()));
    contract.stage().feed(records);
    Map<String, String> settings = contract.settings("chosen", broker.address());
    settings.putAll(contract.sink(CHOSEN, broker.address()));
    settings.put(
        settings.entrySet().stream()
                .filter(setting -> setting.getValue().contains(CHOSEN))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow()
            + ".allowed",
        "chosen-*");
    settings.put("refused.timeout.ms", "1000");
    contract.rest().put("chosen", settings);
    contract.stage().awaitCommitted("chosen", "chosen", records.size());

    List<String> letters =
        contract.deadLetters("chosen").stream()
            .peek(letter -> assertReason(letter, "cannot be sent: "))
            .map(letter -> header(letter, "to"))
            .toList();
    assertThat(letters).containsAll(NOT_ALLOWED).contains((String) null);
    assertThat(contract.take("chosen-open", names.size()))
        .extracting(message -> Envelopes.number(message.body()) % 2)
        .containsOnly(0);
    contract.awaitNothingElse("chosen-open");
    assertThat(broker.ready("other")).isZero();
    assertThat(contract.rest().status("chosen").allIn("RUNNING", 1)).isTrue();
    contract.rest().delete("chosen");
  }

  private static ProducerRecord<byte[], byte[]> to(String name, int number) {
    return Stage.record("chosen", null, Envelopes.of(number), Map.of("to", name));
  }
}
