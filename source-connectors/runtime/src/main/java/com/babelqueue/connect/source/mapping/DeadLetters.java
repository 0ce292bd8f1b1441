package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.envelope.DeadLetter;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.PoisonRecord;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.settings.HeaderFormat;
import com.babelqueue.connect.source.watch.PartRecord;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Builds a message's dead letter in a form that the dead-letter topic accepts, whole or in parts
 * (POI-2). Shared by the engine's thread and the task's.
 */
final class DeadLetters {

  /** The fewest content bytes that one part of a split dead letter must be able to hold. */
  private static final int SMALLEST_PART = 256;

  private static final NativeHeader BASE64 = new NativeHeader(DeadLetterHeaders.ENCODING, "base64");

  private final SourceConfig config;
  private final Clock clock;
  private final RecordHeaders headers;
  private final TopicChoice topics;
  private final RecordValues values;
  private final KeySource key;
  private final HeaderFormat keyFormat;
  private final int maxRecordBytes;
  private final SourceTopics creation;
  private final TransformChain chain;
  private final boolean hasTransforms;

  /**
   * The counter that generates the key that a split dead letter's parts share. It starts from the
   * wall clock, so that keys stay unique over restarts.
   */
  private final AtomicLong sequence;

  /** Whether Kafka has refused a dead letter without a key. Set by the producer's thread. */
  private volatile boolean keylessRefused;

  DeadLetters(
      SourceConfig config,
      RecordHeaders headers,
      TopicChoice topics,
      RecordValues values,
      Clock clock) {
    this.config = config;
    this.clock = clock;
    this.headers = headers;
    this.topics = topics;
    this.values = values;
    this.key = new KeySource(config);
    this.keyFormat = config.keyFormat();
    this.maxRecordBytes = SourceConfig.MAX_RECORD_BYTES.of(config);
    this.creation = new SourceTopics(ConnectorSettings.of(config));
    this.chain = ConnectorSettings.of(config).transforms();
    this.hasTransforms = config.hasTransforms();
    this.sequence = new AtomicLong(Math.multiplyExact(clock.millis(), 1_000_000L));
  }

  /** Builds the dead letter as one record, however large. */
  SourceRecord whole(InboundMessage message, Poison poison) {
    Delivery delivery = message.delivery();
    List<NativeHeader> carried = headers.all(message);
    byte[] body = delivery.body();
    if (config.writesPoisonRecord(poison.code()) && !values.areLettersTyped()) {
      PoisonRecord record =
          PoisonRecord.of(
              body,
              new DeadLetter(
                  DeadLetter.Reason.POISON,
                  poison.detail(),
                  null,
                  clock.millis(),
                  delivery.queue(),
                  Math.max(0, delivery.deliveryCount() - 1)));
      body = record.value();
      carried = with(carried, new NativeHeader(DeadLetterHeaders.ENCODING, record.encoding()));
    }
    SchemaAndValue value = values.ofLetter(body);
    if (value == null) {
      value = RecordValues.encoded(delivery.body());
      carried = with(carried, BASE64);
    }
    ConnectHeaders explained = headers.ofDeadLetter(delivery, carried, poison);
    describeBody(explained, topics.ofQueue(delivery), delivery.body(), 0, delivery.body().length);
    String topic = topics.deadLetterOf(delivery);
    SchemaAndValue letterKey = keyFor(topic, keyOf(message), explained);
    return RecordValues.record(topic, letterKey, value, timestamp(), explained);
  }

  /**
   * Returns the current time if there are transforms, which may need a timestamp; otherwise null,
   * so that the producer sets the timestamp.
   */
  private @Nullable Long timestamp() {
    return hasTransforms ? clock.millis() : null;
  }

  /**
   * Returns the message's key, or a generated key if the message has none and the topic may be
   * compacted. A generated key also goes into a header.
   */
  private SchemaAndValue keyFor(String topic, SchemaAndValue own, ConnectHeaders explained) {
    String id = own.value() == null && mayBeCompacted(topic) ? UUID.randomUUID().toString() : null;
    headers.set(explained, DeadLetterHeaders.ID, id);
    return id == null ? own : keyFormat.encode(id);
  }

  private boolean mayBeCompacted(String topic) {
    return keylessRefused
        || creation.isCreatedCompacted(inKafka(topic))
        || topics.isCompacted(topic);
  }

  /**
   * Gives all later dead letters a key. Connect does not say why Kafka refused a keyless dead
   * letter, and a key does no harm.
   */
  void generateKeys() {
    keylessRefused = true;
  }

  private String inKafka(String topic) {
    return chain.renamesOf(topic, clock.millis()).stream().reduce(topic, (earlier, later) -> later);
  }

  /** Returns an upper bound of a dead letter's size after conversion. */
  long size(SourceRecord letter) {
    long size = RecordSize.upperBound(letter);
    return size + values.growth(size);
  }

  boolean fits(SourceRecord letter) {
    return size(letter) <= maxBytes(letter.topic());
  }

  private int maxBytes(String topic) {
    int ofTopic = Math.min(topics.maxBytes(topic), creation.createdMaxBytes(inKafka(topic)));
    return Math.min(maxRecordBytes, ofTopic);
  }

  /**
   * Turns a record that a transform has routed to a dead-letter topic into a full dead letter.
   * Called on the task's thread.
   *
   * @param topic the record's topic before that transform
   * @return the dead letter, or its parts
   */
  List<SourceRecord> routed(InboundMessage message, String topic, SourceRecord refused) {
    SourceRecord whole = completed(message, topic, refused);
    if (fits(whole)) {
      return List.of(whole);
    }
    Poison reason = Poison.of(refused.headers());
    // Give the parts an id, since every part except the first also passes through the earlier
    // transforms, which may change its key and headers.
    List<SourceRecord> parts = new Parts(message, reason, topic, refused.topic(), true).all();
    return parts.isEmpty() ? List.of(whole) : parts;
  }

  private SourceRecord completed(InboundMessage message, String topic, SourceRecord refused) {
    ConnectHeaders explained = headers.ofRouted(message, refused.headers());
    SchemaAndValue value = new SchemaAndValue(refused.valueSchema(), refused.value());
    byte[] body = message.delivery().body();
    // Restore the original body: a redrive could not run the transformed value through the
    // transforms again, and StringConverter would write a byte array's toString().
    if (values.areLettersTyped()
        || (values.areLettersText() && refused.value() instanceof byte[])) {
      value = values.ofLetter(body);
      headers.set(explained, DeadLetterHeaders.ENCODING, value == null ? "base64" : null);
      if (value == null) {
        value = RecordValues.encoded(body);
      }
    }
    describeBody(explained, topic, body, 0, body.length);
    SchemaAndValue letterKey =
        keyFor(refused.topic(), new SchemaAndValue(refused.keySchema(), refused.key()), explained);
    return refused.newRecord(
        refused.topic(),
        refused.kafkaPartition(),
        letterKey.schema(),
        letterKey.value(),
        value.schema(),
        value.value(),
        refused.timestamp(),
        explained);
  }

  private void describeBody(ConnectHeaders explained, String topic, byte[] body, int from, int to) {
    if (values.areLettersTyped()) {
      headers.set(explained, DeadLetterHeaders.TOPIC, topic.isEmpty() ? null : topic);
      headers.set(explained, DeadLetterHeaders.BODY, DeadLetterHeaders.describe(body, from, to));
    } else {
      // The message may be a redriven dead letter that still has this header, which would now be
      // wrong.
      explained.remove(DeadLetterHeaders.BODY);
    }
  }

  private static List<NativeHeader> with(List<NativeHeader> carried, NativeHeader more) {
    return Stream.concat(carried.stream(), Stream.of(more)).toList();
  }

  private SchemaAndValue keyOf(InboundMessage message) {
    try {
      return keyFormat.encode(key.ofDeadLetter(message));
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      return SchemaAndValue.NULL;
    }
  }

  /**
   * Splits a dead letter into records that fit the size limit; empty if the headers leave too
   * little space for content.
   */
  List<SourceRecord> inParts(InboundMessage message, Poison reason) {
    String topic = topics.deadLetterOf(message.delivery());
    return new Parts(
            message, reason, topics.ofQueue(message.delivery()), topic, mayBeCompacted(topic))
        .all();
  }

  /**
   * The records into which one dead letter is split. Normally a shared key keeps them in one
   * partition. Where compaction or transforms could interfere, they instead get a shared id header,
   * distinct keys and an explicit partition.
   */
  private final class Parts {
    private final InboundMessage message;
    private final Poison reason;
    private final String originalTopic;
    private final String topic;
    private final @Nullable String id;
    private final String sharedKey = "delivery-" + sequence.getAndIncrement();

    /**
     * The timestamp that all parts share, since a routing transform may derive the topic from it.
     */
    private final @Nullable Long timestamp = timestamp();

    private SchemaAndValue ownKey;
    private List<NativeHeader> carried;

    Parts(
        InboundMessage message, Poison reason, String originalTopic, String topic, boolean withId) {
      this.message = message;
      this.reason = reason;
      this.originalTopic = originalTopic;
      this.topic = topic;
      this.id = withId ? UUID.randomUUID().toString() : null;
      this.ownKey = keyOf(message);
      this.carried = headers.all(message);
    }

    List<SourceRecord> all() {
      byte[] content = message.delivery().body();
      if (capacity() < SMALLEST_PART) {
        // The headers are too large to repeat in each part, so write them only once, before the
        // body.
        byte[] packed = headers.pack(message);
        content =
            ByteBuffer.allocate(packed.length + content.length).put(packed).put(content).array();
        ownKey = SchemaAndValue.NULL;
        carried = List.of(new NativeHeader(DeadLetterHeaders.HEADER_BYTES, packed.length));
      }
      // Text parts are Base64, since a part may end in the middle of a character.
      return of(values.areLettersText() ? Base64.getEncoder().encode(content) : content);
    }

    /** How many bytes one part can hold beside its key and headers. */
    private long capacity() {
      SourceRecord first = empty(1, Integer.MAX_VALUE, new byte[0], 0, 0);
      SourceRecord last = empty(Integer.MAX_VALUE, Integer.MAX_VALUE, new byte[0], 0, 0);
      long free =
          maxBytes(topic) - Math.max(RecordSize.upperBound(first), RecordSize.upperBound(last));
      return free - values.growth(free);
    }

    private List<SourceRecord> of(byte[] content) {
      long capacity = capacity();
      if (capacity < SMALLEST_PART) {
        return List.of();
      }
      int count = (int) Math.max(1, (content.length + capacity - 1) / capacity);
      List<SourceRecord> records = new ArrayList<>(count);
      for (int part = 0; part < count; part++) {
        int from = (int) (part * capacity);
        int to = (int) Math.min(content.length, from + capacity);
        records.add(
            new PartRecord(
                empty(part + 1, count, content, from, to),
                id == null ? null : 0,
                content,
                from,
                to));
      }
      return records;
    }

    private SourceRecord empty(int part, int count, byte[] content, int from, int to) {
      List<NativeHeader> own = values.areLettersText() ? with(carried, BASE64) : carried;
      ConnectHeaders explained = headers.ofPart(message.delivery(), own, reason, part, count);
      describeBody(explained, originalTopic, content, from, to);
      headers.set(explained, DeadLetterHeaders.ID, id);
      return RecordValues.record(
          topic,
          keyOfPart(part),
          Objects.requireNonNull(values.ofLetter(new byte[0])),
          timestamp,
          explained);
    }

    private SchemaAndValue keyOfPart(int part) {
      return ownKey.value() != null && (id == null || part == 1)
          ? ownKey
          : keyFormat.encode(id == null ? sharedKey : id + "/" + part);
    }
  }
}
