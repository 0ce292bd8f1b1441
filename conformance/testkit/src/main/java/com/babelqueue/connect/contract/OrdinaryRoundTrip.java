package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/**
 * Seeded messages with {@code message.format=raw} through a broker's source and sink. Each
 * direction is held to the one documented record, so what passes here passes between any two
 * brokers. One test thread.
 */
final class OrdinaryRoundTrip {

  private static final int MESSAGES = 120;

  /** For how long messages are awaited; {@code -Dbabelqueue.ordinary.seconds} shortens it. */
  private static final Duration LIMIT =
      Duration.ofSeconds(Long.getLong("babelqueue.ordinary.seconds", Stage.LIMIT.toSeconds()));

  private final Stage stage;
  private final TestBroker broker;
  private final OrdinaryClient client;
  private final List<OrdinaryMessage> messages;

  OrdinaryRoundTrip(Stage stage, TestBroker broker) {
    assumeTrue(
        broker.ordinary().isPresent(), "the test broker has no client for ordinary messages");
    this.stage = stage;
    this.broker = broker;
    this.client = broker.ordinary().orElseThrow();
    long seed = Long.getLong(RoundTripContract.SEED_PROPERTY, System.currentTimeMillis());
    System.out.println("[ordinary] -D" + RoundTripContract.SEED_PROPERTY + "=" + seed);
    this.messages = new OrdinaryMessages(seed).next(MESSAGES);
  }

  /** Queue, Kafka, queue: the record is as documented, and the consumer cannot tell. */
  void fromQueueToQueue() throws Exception {
    List<OrdinaryMessage> sent = sendable();
    broker.createQueue("ordinary-in");
    client.send("ordinary-in", sent);
    assertRecords(read("ordinary-in", sent.size()), sent);

    Map<String, OrdinaryMessage> received =
        byBody(write("ordinary-in", "ordinary-out", sent.size()));
    for (OrdinaryMessage message : sent) {
      OrdinaryMessage copy = received.get(OrdinaryMessage.describe(message.body()));
      assertThat(copy).as("the copy of %s", message).isNotNull();
      assertThat(copy.toString()).isEqualTo(client.expected(message, copy).toString());
    }
  }

  /** Records of any other broker: native fields are set, and the next source restores the rest. */
  void fromAnyBrokerAndBack() throws Exception {
    stage.createTopic("foreign");
    stage.feed(messages.stream().map(message -> DocumentedRecord.of("foreign", message)).toList());

    Map<String, OrdinaryMessage> received =
        byBody(write("foreign", "foreign-seen", messages.size()));
    for (OrdinaryMessage fitted : sendable()) {
      OrdinaryMessage copy = received.get(OrdinaryMessage.describe(fitted.body()));
      assertThat(copy).as("the message of %s", fitted).isNotNull();
      Map<String, Object> fields = new TreeMap<>(client.expected(fitted, copy).properties());
      fields
          .keySet()
          .removeIf(name -> !fitted.properties().containsKey(name) || name.equals("body.kind"));
      assertThat(copy.properties()).as("the fields of %s", fitted).containsAllEntriesOf(fields);
    }

    startSink("foreign", "foreign-back", Map.of());
    assertRecords(read("foreign-back", messages.size()), messages);
    stage.rest().delete("to-foreign-back");
  }

  /** A source and a sink of one bridge each skip all that the other wrote, and nothing else. */
  void inBothDirections() throws Exception {
    String both = "two-way";
    List<OrdinaryMessage> sent = sendable();
    stage.createTopic(both);
    stage.feed(messages.stream().map(message -> asASourceWrites(both, message)).toList());
    startSink(both, both, Map.of("bridge.name", both));
    client.send(both, sent);
    Map<String, String> source = Stage.envelopeSettings(broker.source(both, broker.address()));
    source.putAll(Map.of("kafka.topic", both, "message.format", "raw", "bridge.name", both));
    stage.rest().put("from-" + both, source);
    int all = messages.size() + sent.size();

    try (TopicReader reader = stage.kafka().reader(both)) {
      assertThat(reader.read(all, LIMIT)).hasSize(all);
      stage.awaitCommitted("to-" + both, both, all);
      assertThat(TaskCounters.ofSink("to-" + both).get("EchoesSkipped"))
          .isEqualTo((long) sent.size());
      TaskCounters counters = TaskCounters.of("from-" + both);
      Await.until(
          "the source has skipped all of the sink's messages",
          LIMIT,
          () -> counters.get("EchoesSkipped").equals((long) messages.size()));
      assertThat(reader.readToEnd(LIMIT)).as("records").hasSize(all);
    } finally {
      stage.rest().delete("from-" + both);
      stage.rest().delete("to-" + both);
    }
  }

  /** A source without {@code message.format}: a dead letter is the same record, and says why. */
  void intoDeadLetters() throws Exception {
    List<OrdinaryMessage> sent =
        sendable().stream()
            // Such a dead letter has an empty value for no body, and bq- headers under their own
            // names.
            .filter(message -> message.body() != null && !message.headers().containsKey("bq-delay"))
            .filter(message ->
                !(message.body() instanceof byte[] bytes
                    && new String(bytes, UTF_8).contains("schema_version")))
            .toList();
    broker.createQueue("refused");
    client.send("refused", sent);

    List<ConsumerRecord<byte[], byte[]>> letters =
        read("refused", "refused.dlq", Map.of(), sent.size());

    assertThat(letters.getFirst().headers().lastHeader("bq-error-detail").value())
        .asString(UTF_8)
        .contains("message.format=raw");
    for (ConsumerRecord<byte[], byte[]> letter : letters) {
      Stream.of(letter.headers().toArray())
          .map(Header::key)
          .filter(name -> name.startsWith("bq-error-") || name.startsWith(broker.name() + "."))
          .forEach(letter.headers()::remove);
    }
    assertRecords(letters, sent);
  }

  /** What the broker lets producers send passes both connectors, or is refused for a reason. */
  void withOddMessages() throws Exception {
    broker.createQueue("odd-in");
    Map<String, OddMessage> odd = broker.oddMessages();
    int count = odd.size();
    int number = 0;
    for (OddMessage message : odd.values()) {
      message.send("odd-in", Envelopes.of(number++));
    }
    // What a client cannot decode is poison in every format.
    read("odd-in", "odd-in", Map.of("message.format", "raw", "poison.policy", "forward"), count);

    stage.createTopic("odd-refused");
    Map<String, String> sink = new HashMap<>();
    sink.put("errors.tolerance", "all");
    sink.put("errors.deadletterqueue.topic.name", "odd-refused");
    sink.put("errors.deadletterqueue.context.headers.enable", "true");
    if (broker.name().equals("artemis")) {
      // One of its odd messages is an ObjectMessage, which the sink sends only with this line.
      sink.put("message.body.kind", "${header.mq_body_kind}");
    }
    startSink("odd-in", "odd-out", sink);
    Await.until(
        "the sink has committed all records",
        LIMIT,
        () -> stage.committed("to-odd-out", "odd-in") >= count);
    stage.rest().delete("to-odd-out");

    try (TopicReader reader = stage.kafka().reader("odd-refused")) {
      List<String> reasons =
          reader.readToEnd(LIMIT).stream()
              .map(letter ->
                  RecordText.text(
                      letter.headers().lastHeader("__connect.errors.exception.message").value()))
              .toList();
      assertThat(reasons)
          .noneMatch(reason ->
              reason.matches("(?s).*(internal_error|ends_connection|invalid_property).*"));
      assertThat(broker.ready("odd-out"))
          .as("messages beside %s", reasons)
          .isEqualTo(count - reasons.size());
    }
  }

  /**
   * The documented record, with a source's escape for a line break in a map. Other JSON does not
   * come back from an AMQP map unchanged, and so has one echo (docs/two-way-bridge.md).
   */
  private static ProducerRecord<byte[], byte[]> asASourceWrites(
      String topic, OrdinaryMessage message) {
    ProducerRecord<byte[], byte[]> record = DocumentedRecord.of(topic, message);
    if (!(message.body() instanceof Map)) {
      return record;
    }
    String json = new String(record.value(), UTF_8).replace("\\n", "\\u000a");
    return new ProducerRecord<>(topic, null, record.key(), json.getBytes(UTF_8), record.headers());
  }

  private List<OrdinaryMessage> sendable() {
    return messages.stream()
        .map(OrdinaryRoundTrip::withoutReservedNames)
        .map(client::sendable)
        .filter(Objects::nonNull)
        .toList();
  }

  /** On a broker, these may stand for what it has no field for. */
  private static OrdinaryMessage withoutReservedNames(OrdinaryMessage message) {
    Map<String, Object> headers = new TreeMap<>(message.headers());
    headers.keySet().removeIf(name -> name.startsWith("mq_"));
    return new OrdinaryMessage(message.body(), message.properties(), headers);
  }

  private static Map<String, OrdinaryMessage> byBody(List<OrdinaryMessage> all) {
    return all.stream()
        .collect(
            Collectors.toMap(
                message -> OrdinaryMessage.describe(message.body()),
                same -> same,
                (first, second) -> first.headers().containsKey("mq_body_kind") ? second : first));
  }

  /** Runs a source into the topic of the queue's name. */
  private List<ConsumerRecord<byte[], byte[]>> read(String queue, int count) {
    return read(queue, queue, Map.of("message.format", "raw"), count);
  }

  private List<ConsumerRecord<byte[], byte[]>> read(
      String queue, String topic, Map<String, String> settings, int count) {
    stage.createTopic(topic);
    Map<String, String> source = Stage.envelopeSettings(broker.source(queue, broker.address()));
    source.put("kafka.topic", queue);
    source.putAll(broker.lookups());
    source.putAll(settings);
    stage.rest().put("from-" + queue, source);
    try (TopicReader reader = stage.kafka().reader(topic)) {
      List<ConsumerRecord<byte[], byte[]>> records = reader.read(count, LIMIT);
      assertThat(stage.rest().status("from-" + queue).failure())
          .as("failure of the source")
          .isEmpty();
      assertThat(records.size()).as("records").isEqualTo(count);
      return records;
    } finally {
      stage.rest().delete("from-" + queue);
    }
  }

  private List<OrdinaryMessage> write(String topic, String queue, int count) throws Exception {
    // The test's client for Artemis uses AMQP, and expects its own types.
    startSink(
        topic,
        queue,
        broker.name().equals("artemis") ? Map.of("artemis.core.message.ids", "false") : Map.of());
    try {
      List<OrdinaryMessage> taken = client.take(queue, count, LIMIT);
      assertThat(stage.rest().status("to-" + queue).failure()).as("failure of the sink").isEmpty();
      assertThat(taken.size()).as("messages").isEqualTo(count);
      return taken;
    } finally {
      stage.rest().delete("to-" + queue);
    }
  }

  private void startSink(String topic, String queue, Map<String, String> more) throws Exception {
    broker.createQueue(queue);
    Map<String, String> sink =
        Stage.sinkSettings(topic, MESSAGES, broker.sink(queue, broker.address()));
    sink.put("message.format", "raw");
    sink.put("message.persistent", "${header.mq_persistent}");
    sink.putAll(more);
    stage.rest().put("to-" + queue, sink);
  }

  private void assertRecords(
      List<ConsumerRecord<byte[], byte[]>> records, List<OrdinaryMessage> originals) {
    Map<String, Map<String, String>> byValue = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      Map<String, String> found = DocumentedRecord.comparable(record.value(), record.headers());
      byValue.put(found.get(DocumentedRecord.VALUE), found);
    }
    for (OrdinaryMessage original : originals) {
      ProducerRecord<byte[], byte[]> record = DocumentedRecord.of("any", original);
      Map<String, String> expected = DocumentedRecord.comparable(record.value(), record.headers());
      Map<String, String> found = byValue.get(expected.get(DocumentedRecord.VALUE));
      assertThat(found).as("the record of %s", original).isNotNull();
      client.defaultedProperties().stream()
          .map(DocumentedRecord::header)
          .filter(header -> !expected.containsKey(header))
          .forEach(found::remove);
      assertThat(found).isEqualTo(expected);
    }
  }
}
