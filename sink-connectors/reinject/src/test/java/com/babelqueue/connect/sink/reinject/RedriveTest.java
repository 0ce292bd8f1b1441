package com.babelqueue.connect.sink.reinject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;
import com.babelqueue.connect.sink.reinject.redrive.PartitionRedrive;
import com.babelqueue.connect.sink.reinject.redrive.Recipients;
import com.babelqueue.connect.sink.reinject.redrive.Redrive;
import com.babelqueue.connect.sink.reinject.redrive.RedriveSelection;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTarget;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTime;
import com.babelqueue.connect.sink.reinject.redrive.Skip;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which dead letters a redrive returns, how they look, and that it returns each once. */
class RedriveTest {
  private static final TopicPartition DLQ = new TopicPartition("orders.dlq", 0);
  private static final long CREATED = 1_700_000_000_000L;
  private static final RedriveTarget OWN_TOPIC =
      new RedriveTarget("", Set.of(), false, RedriveTime.AUTO, false);

  private static final TopicFacts COMPACTED = new TopicFacts(TopicState.COMPACTED, true, 1_000);

  private final SettableClock clock = new SettableClock();
  private final MemoryLedger ledger = new MemoryLedger();
  private final List<ProducerRecord<byte[], byte[]>> written = new ArrayList<>();

  /** What Kafka responds to a record; null is success. */
  private Function<ProducerRecord<byte[], byte[]>, BrokerException> response = record -> null;

  private Recipients recipients =
      new Recipients(Recipients.ALL, group -> Set.of(), name -> Set.of());
  private TopicFacts.Lookup topics = topic -> TopicFacts.EXISTING;
  private Redrive run;

  @Test
  void leavesALetterUntilItsSinkIsSeenReading() throws Exception {
    Parcel letter = parcel(0, dead("failed", "a"));
    recipients =
        new Recipients(
            "billing",
            group -> {
              throw BrokerException.outage("no response", null);
            },
            name -> Set.of());
    redrive(auto(DeadLetterFilter.ALL), OWN_TOPIC, letter);
    assertThat(written).isEmpty();
    assertThat(run.report().skipped()).containsExactly(Map.entry(Skip.NO_SINK, 1L));

    recipients = new Recipients("billing", group -> Set.of("orders"), name -> Set.of());
    redrive(auto(DeadLetterFilter.ALL), OWN_TOPIC, letter);
    assertThat(urns()).containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"'',false", "'',true", "billing,false", "billing,true", "own,true"})
  void findsASinkThatHasItsOwnGroup(String chosen, boolean othersDenied) throws Exception {
    recipients =
        new Recipients(
            chosen,
            group -> {
              if (othersDenied && !group.equals("own")) {
                throw BrokerException.misconfigured("kafka.client.*", "denied", null);
              }
              return group.equals("own") ? Set.of("orders") : Set.of();
            },
            name -> name.equals("billing") ? Set.of("own") : Set.of());

    redrive(
        auto(DeadLetterFilter.ALL),
        OWN_TOPIC,
        Stream.of(three())
            .map(letter ->
                letter
                    .header("__connect.errors.topic", "orders")
                    .header("__connect.errors.connector.name", "billing"))
            .toArray(Parcel[]::new));

    assertThat(urns()).containsExactly("a", "b", "c");
    assertThat(headers(2)).contains("bq-sink=orders:own");
    assertThat(recipients.warnings()).isEmpty();
  }

  @Test
  void filtersByReasonAndLeavesTheRestForTheNextRun() throws Exception {
    Parcel[] letters = {
      parcel(0, dead("failed", "a")), parcel(1, dead("unknown_urn", "b")), parcel(2, alive("c"))
    };

    redrive(auto(reasons("failed", "poison")), OWN_TOPIC, letters);
    assertThat(urns()).containsExactly("a");
    assertThat(run.report().skipped()).containsExactly(Map.entry(Skip.NOT_SELECTED, 2L));

    redrive(auto(DeadLetterFilter.ALL), OWN_TOPIC, letters);
    redrive(auto(DeadLetterFilter.ALL), OWN_TOPIC, letters);
    assertThat(urns()).containsExactly("a", "b", "c");
    assertThat(run.report().skipped()).containsExactly(Map.entry(Skip.ALREADY_REDRIVEN, 3L));
  }

  @Test
  void filtersByUrnAndQueue() throws Exception {
    redrive(
        auto(DeadLetterFilter.of(List.of(), List.of("urn:orders:*"), List.of("eu*"), null, null)),
        OWN_TOPIC,
        fromSource(0, alive("urn:orders:created"), "sqs:eu-orders"),
        fromSource(1, alive("urn:users:created"), "sqs:eu-orders"),
        fromSource(2, alive("urn:orders:paid"), "sqs:us-orders"),
        fromSource(3, "no urn", "sqs:eu-orders"));

    assertThat(urns()).containsExactly("urn:orders:created");
  }

  @Test
  void filtersByTimeWithItsStartAndWithoutItsEnd() throws Exception {
    Instant from = Instant.ofEpochMilli(100);
    redrive(
        auto(DeadLetterFilter.of(List.of(), List.of(), List.of(), from, from.plusMillis(100))),
        OWN_TOPIC,
        parcel(0, alive("a")).timestamp(99L),
        parcel(1, alive("b")).timestamp(100L),
        parcel(2, alive("c")).timestamp(199L),
        parcel(3, alive("d")).timestamp(200L),
        parcel(4, alive("e")).timestamp(null));

    assertThat(urns()).containsExactly("b", "c");
  }

  @Test
  void stopsAtItsMaximum() throws Exception {
    PartitionRedrive partition =
        redrive(
            new RedriveSelection(DeadLetterFilter.ALL, MessageFormat.AUTO, 2, false, false),
            OWN_TOPIC,
            parcel(0, alive("a")),
            parcel(1, alive("b")),
            parcel(2, alive("c")));

    assertThat(urns()).containsExactly("a", "b");
    assertThat(partition.firstOpenOffset()).isEqualTo(2);
  }

  @Test
  void aDryRunOnlyCounts() throws Exception {
    redrive(
        new RedriveSelection(DeadLetterFilter.ALL, MessageFormat.AUTO, 1, false, true),
        OWN_TOPIC,
        parcel(0, alive("a")),
        parcel(1, alive("b")));

    assertThat(run.report().redriven()).containsExactly(Map.entry("orders", 1L));
    assertThat(written).isEmpty();
    assertThat(ledger.redriven).isEmpty();
  }

  @Test
  void theBypassIsOneMoreHeader() throws Exception {
    redrive(
        envelopesOnly(),
        new RedriveTarget("", Set.of(), true, RedriveTime.AUTO, false),
        parcel(0, alive("u")).header("traceparent", "old").header("tenant", "a"));

    assertThat(headers(0))
        .containsExactly(
            "bq-job=u",
            "bq-trace-id=t",
            "bq-schema-version=1",
            "bq-attempts=0",
            "bq-replay-bypass=1");
  }

  @Test
  void aRedriveLosesTheMarkThatWouldMakeASinkSkipIt() throws Exception {
    redrive(
        auto(reasons()),
        new RedriveTarget("", Set.of(), false, RedriveTime.AUTO, false),
        parcel(0, "plain").header("mq_bridge", "v1;a;b;c").header("tenant", "a"));

    assertThat(headers(0)).containsExactly("tenant=a");
  }

  @ParameterizedTest
  @CsvSource({
    "AUTO, PT59M, PT0S",
    "AUTO, P8D, P8D",
    "AUTO, -PT2H, -PT2H",
    "CREATED_AT, P8D, PT0S",
    "CREATED_AT, -PT1S,",
    "NOW, PT1M,"
  })
  void anEnvelopeKeepsAnOldTimeOnlyOnRequest(RedriveTime time, Duration age, Duration shift)
      throws Exception {
    clock.now = CREATED + age.toMillis();

    redrive(
        envelopesOnly(),
        new RedriveTarget("", Set.of(), false, time, false),
        parcel(0, alive("u")));

    assertThat(written.getFirst().timestamp())
        .isEqualTo(shift == null ? null : CREATED + shift.toMillis());
    assertThat(ScriptedWriter.text(written.getFirst())).contains("\"created_at\":" + CREATED);
  }

  @Test
  void timestampsDoNotJumpBackAfterOldEnvelopes() throws Exception {
    String recent = alive("b").replace("" + CREATED, "" + (clock.now - 3_000_000));

    redrive(envelopesOnly(), OWN_TOPIC, parcel(0, alive("a")), parcel(1, recent));

    assertThat(written).extracting(ProducerRecord::timestamp).containsExactly(clock.now, clock.now);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "orders", "customers"})
  void writesToACompactedTopicOnlyWithConsent(String to) throws Exception {
    topics = topic -> COMPACTED;
    Parcel[] letters = {
      keyed(0, "a"), parcel(1, alive("keyless")), keyed(2, "tombstone").value((byte[]) null)
    };

    PartitionRedrive partition =
        redrive(
            auto(DeadLetterFilter.ALL),
            new RedriveTarget(to, Set.of(), false, RedriveTime.AUTO, false),
            letters);
    assertThat(written).isEmpty();
    assertThat(run.report().skipped()).isEqualTo(Map.of(Skip.OVERWRITES, 2L, Skip.KEYLESS, 1L));
    assertThat(partition.firstOpenOffset()).isZero();

    redrive(
        auto(DeadLetterFilter.ALL),
        new RedriveTarget(to, Set.of(), false, RedriveTime.AUTO, true),
        letters);
    assertThat(ledger.redriven).containsExactly(0L, 2L);
    assertThat(run.report().skipped()).containsOnlyKeys(Skip.KEYLESS);
  }

  @Test
  void aReturnTopicNeedsNoConsent() throws Exception {
    // The guide grants only Write on a return topic.
    topics = topic -> topic.equals("orders") ? COMPACTED : TopicFacts.UNKNOWN;
    recipients =
        new Recipients(
            "billing", group -> Set.of("orders", "orders.return-to.b"), name -> Set.of());

    redrive(envelopesOnly(), OWN_TOPIC, keyed(0, "a"));

    assertThat(written).extracting(ProducerRecord::topic).containsExactly("orders.return-to.b");
  }

  @Test
  void writesAKeyToATopicWithHiddenSettingsOnlyWithConsent() throws Exception {
    topics = topic -> TopicFacts.UNKNOWN;
    Parcel[] letters = {keyed(0, "keyed"), parcel(1, alive("keyless"))};

    PartitionRedrive partition = redrive(envelopesOnly(), OWN_TOPIC, letters);
    assertThat(urns()).containsExactly("keyless");
    assertThat(run.report().skipped()).isEqualTo(Map.of(Skip.MAY_OVERWRITE, 1L));
    assertThat(partition.firstOpenOffset()).isZero();

    redrive(
        envelopesOnly(), new RedriveTarget("", Set.of(), false, RedriveTime.AUTO, true), letters);
    assertThat(ledger.redriven).containsExactlyInAnyOrder(0L, 1L);
  }

  @Test
  void aFailedLookupIsRepeatedAndTheMaximumStillHolds() throws Exception {
    BrokerException outage = ScriptedWriter.outage();
    topics =
        topic -> {
          if (clock.now == 0) {
            throw outage;
          }
          return TopicFacts.EXISTING;
        };
    clock.now = 0;
    PartitionRedrive partition =
        read(
            new RedriveSelection(DeadLetterFilter.ALL, MessageFormat.AUTO, 2, false, false),
            OWN_TOPIC,
            keyed(0, "a"),
            keyed(1, "b"),
            keyed(2, "c"));
    assertThatThrownBy(() -> partition.flush(Duration.ZERO)).isSameAs(outage);
    assertThat(partition.isFlushed()).isFalse();
    assertThat(partition.firstOpenOffset()).isZero();

    clock.now = CREATED;
    partition.flush(Duration.ZERO);

    assertThat(urns()).containsExactly("a", "b");
    assertThat(partition.firstOpenOffset()).isEqualTo(2);
  }

  @Test
  void anExplicitTopicWinsOverEveryOther() throws Exception {
    redrive(
        envelopesOnly(),
        new RedriveTarget("repaired", Set.of("orders"), false, RedriveTime.AUTO, false),
        parcel(0, dead("failed", "u")));

    assertThat(written.getFirst().topic()).isEqualTo("repaired");
  }

  @ParameterizedTest
  @CsvSource({
    "orders.dlq, orders, orders",
    "orders.dlq, orders.retry.2, orders",
    "orders.sink.dlq, orders, orders",
    "errors, invoices, invoices",
    "errors.dlq, payroll,",
    "orders.eu.dlq, orders,"
  })
  void aRecordReturnsOnlyToATopicThatTheOperatorMeans(String dlq, String origin, String target)
      throws Exception {
    redrive(
        auto(DeadLetterFilter.ALL),
        new RedriveTarget("", Set.of("invoices"), false, RedriveTime.AUTO, false),
        Parcel.at(dlq, 0, 0).header("__connect.errors.topic", origin));

    assertThat(written)
        .extracting(ProducerRecord::topic)
        .isEqualTo(target == null ? List.of() : List.of(target));
    assertThat(run.report().skipped().containsKey(Skip.NO_TARGET)).isEqualTo(target == null);
  }

  @Test
  void ordinaryMessagesReturnWithTheirOwnHeadersWhenTheFormatAllowsThem() throws Exception {
    byte[] body = {0, (byte) 0xff};
    Parcel raw =
        fromSource(0, "", "rabbitmq:orders")
            .value(body)
            .key(new byte[0])
            .header("n", "1")
            .header("n", null)
            .header("bq-attempts", "3");

    redrive(envelopesOnly(), OWN_TOPIC, raw);
    assertThat(run.report().skipped()).containsOnlyKeys(Skip.NOT_AN_ENVELOPE);
    assertThat(written).isEmpty();

    redrive(
        auto(DeadLetterFilter.ALL),
        OWN_TOPIC,
        raw,
        parcel(1, alive("u")).header("mq_id", "the envelope has it").header("mq_priority", "2"));
    assertThat(written.getFirst().value()).isEqualTo(body);
    assertThat(written.getFirst().key()).isEmpty();
    assertThat(headers(0)).containsExactly("n=1", "n=null");
    assertThat(headers(1)).endsWith("bq-attempts=0", "mq_priority=2");
  }

  @Test
  void partsReturnAsOneRecordAndATooLargeOneStays() throws Exception {
    response =
        record ->
            record.value().length > 4
                ? BrokerException.misconfigured("size", "too large", new RecordTooLargeException())
                : null;

    PartitionRedrive partition =
        redrive(
            auto(DeadLetterFilter.ALL),
            OWN_TOPIC,
            fromSource(0, "ab", "sqs:q").header("bq-error-part", "1/2"),
            fromSource(1, "too large", "sqs:q"),
            fromSource(2, "cd", "sqs:q").header("bq-error-part", "2/2"),
            fromSource(3, "ef", "sqs:q").header("bq-error-part", "1/2"));

    assertThat(written).extracting(ScriptedWriter::text).containsExactly("abcd");
    assertThat(ledger.redriven).containsExactly(0L, 2L);
    assertThat(run.report().skipped()).containsOnlyKeys(Skip.TOO_LARGE, Skip.INCOMPLETE);
    assertThat(partition.firstOpenOffset()).isEqualTo(1);
  }

  @Test
  void onlyWhatFailedIsWrittenAgain() throws Exception {
    PartitionRedrive partition = read(envelopesOnly(), OWN_TOPIC, three());
    response = record -> written.size() == 1 ? ScriptedWriter.outage() : null;
    assertThatThrownBy(() -> partition.flush(Duration.ZERO)).isInstanceOf(BrokerException.class);
    assertThat(ledger.redriven).containsExactly(0L);

    response = record -> null;
    ledger.failure = ScriptedWriter.outage();
    assertThatThrownBy(() -> partition.flush(Duration.ZERO)).isInstanceOf(BrokerException.class);
    assertThat(partition.firstOpenOffset()).as("not in the ledger yet").isEqualTo(1);

    ledger.failure = null;
    partition.flush(Duration.ZERO);
    assertThat(urns()).containsExactly("a", "b", "c");
    assertThat(ledger.redriven).containsExactly(0L, 1L, 2L);
  }

  @Test
  void waitsForAnotherRedriveAndSkipsWhatThatReturned() throws Exception {
    PartitionRedrive partition = read(envelopesOnly(), OWN_TOPIC, three());
    ledger.lockedByOther = true;
    assertThat(partition.flush(Duration.ZERO)).isEqualTo(PartitionRedrive.Progress.LOCKED);
    assertThat(written).isEmpty();

    ledger.redriven.addAll(List.of(0L, 2L));
    ledger.lockedByOther = false;
    partition.flush(Duration.ZERO);
    assertThat(urns()).containsExactly("b");
  }

  @Test
  void aTypedSourcesDeadLetterGoesOnlyToAnotherTopic() throws Exception {
    Parcel letter =
        fromSource(0, "\"MTIzNDU2Nzg5\"", "sqs:q")
            .header("bq-error-topic", "routed")
            .header("bq-error-body", "9:e3069283")
            .header("apicurio.value.globalId", "7");

    for (String typed : List.of("", "orders", "routed")) {
      redrive(
          auto(DeadLetterFilter.ALL),
          new RedriveTarget(typed, Set.of(), false, RedriveTime.AUTO, false),
          letter);
      assertThat(run.report().skipped()).containsExactly(Map.entry(Skip.TYPED, 1L));
    }
    redrive(
        auto(DeadLetterFilter.ALL),
        new RedriveTarget("repair", Set.of(), false, RedriveTime.AUTO, false),
        letter);

    assertThat(written).extracting(ScriptedWriter::text).containsExactly("123456789");
    assertThat(headers(0)).isEmpty();
  }

  private static Parcel keyed(long offset, String urn) {
    return parcel(offset, alive(urn)).key(new byte[] {1});
  }

  private static Parcel[] three() {
    return new Parcel[] {parcel(0, alive("a")), parcel(1, alive("b")), parcel(2, alive("c"))};
  }

  private PartitionRedrive redrive(RedriveSelection which, RedriveTarget where, Parcel... letters)
      throws Exception {
    PartitionRedrive partition = read(which, where, letters);
    assertThat(partition.flush(Duration.ZERO)).isEqualTo(PartitionRedrive.Progress.DONE);
    return partition;
  }

  private PartitionRedrive read(RedriveSelection which, RedriveTarget where, Parcel... letters) {
    RecordWriter writer =
        (record, result) -> {
          BrokerException failure = response.apply(record);
          if (failure == null) {
            written.add(record);
          }
          result.accept(failure);
        };
    run = new Redrive(which, where, recipients, topics, writer, clock);
    PartitionRedrive partition = run.open(letters[0].partition(), 100, ledger);
    for (Parcel letter : letters) {
      letter.addTo(partition);
    }
    partition.finish();
    return partition;
  }

  private List<String> urns() {
    return written.stream()
        .map(record -> new String(record.headers().lastHeader("bq-job").value(), UTF_8))
        .toList();
  }

  private List<String> headers(int index) {
    return Stream.of(written.get(index).headers().toArray())
        .map(h -> h.key() + "=" + (h.value() == null ? null : new String(h.value(), UTF_8)))
        .toList();
  }

  private static DeadLetterFilter reasons(String... reasons) {
    return DeadLetterFilter.of(List.of(reasons), List.of(), List.of(), null, null);
  }

  private static RedriveSelection auto(DeadLetterFilter filter) {
    return new RedriveSelection(filter, MessageFormat.AUTO, 0, false, false);
  }

  static RedriveSelection envelopesOnly() {
    return new RedriveSelection(DeadLetterFilter.ALL, MessageFormat.BABELQUEUE, 0, false, false);
  }

  private static Parcel parcel(long offset, String body) {
    return Parcel.at(DLQ.topic(), DLQ.partition(), offset).value(body);
  }

  private static Parcel fromSource(long offset, String body, String origin) {
    return parcel(offset, body)
        .header("bq-error-reason", "malformed_json")
        .header("bq-error-origin", origin);
  }

  static String alive(String urn) {
    return "{\"job\":\""
        + urn
        + "\",\"trace_id\":\"t\",\"data\":{},\"meta\":{\"schema_version\":1,\"created_at\":"
        + CREATED
        + "},\"attempts\":2}";
  }

  private static String dead(String reason, String urn) {
    String alive = alive(urn);
    return alive.substring(0, alive.length() - 1)
        + ",\"dead_letter\":{\"reason\":\""
        + reason
        + "\"}}";
  }
}
