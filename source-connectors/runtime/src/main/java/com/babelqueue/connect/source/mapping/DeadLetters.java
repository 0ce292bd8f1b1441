package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.envelope.DeadLetter;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.PoisonRecord;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.watch.PartRecord;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Makes the dead letter of a message, whole or in parts (POI-2). Only the engine's thread makes
 * parts.
 */
final class DeadLetters {

  /** Parts that are smaller are not worth their headers, in bytes. */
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

  /** Grows from the wall clock, so that the keys of parts stay unique over restarts. */
  private long sequence;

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
    this.key = config.key();
    this.keyFormat = config.keyFormat();
    this.maxRecordBytes = SourceConfig.MAX_RECORD_BYTES.of(config);
    this.sequence = Math.multiplyExact(clock.millis(), 1_000_000L);
  }

  /** In one record, however large. */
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
    return RecordValues.record(
        topics.deadLetterOf(delivery), keyOf(message), value, null, explained);
  }

  /**
   * Completes a record that a transform has routed to a dead-letter topic. Task's thread.
   *
   * @param topic where it was going before
   */
  SourceRecord routed(Delivery delivery, String topic, SourceRecord refused) {
    ConnectHeaders explained = headers.ofRouted(delivery, refused.headers());
    SchemaAndValue value = new SchemaAndValue(refused.valueSchema(), refused.value());
    byte[] body = delivery.body();
    // What earlier transforms made of the body could not pass them again, and StringConverter would
    // write the address of bytes.
    if (values.areLettersTyped()
        || (values.areLettersText() && refused.value() instanceof byte[])) {
      value = values.ofLetter(body);
      headers.set(explained, DeadLetterHeaders.ENCODING, value == null ? "base64" : null);
      if (value == null) {
        value = RecordValues.encoded(body);
      }
    }
    describeBody(explained, topic, body, 0, body.length);
    return refused.newRecord(
        refused.topic(),
        refused.kafkaPartition(),
        refused.keySchema(),
        refused.key(),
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
      // The message may have been a typed dead letter before, and its header would be false here.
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

  /** In as many records as it takes; none where even their own headers leave no capacity. */
  List<SourceRecord> inParts(InboundMessage message, Poison tooLarge) {
    Delivery delivery = message.delivery();
    // One key brings all parts into one partition, in order.
    SchemaAndValue together = keyFormat.encode("delivery-" + sequence++);
    SchemaAndValue own = keyOf(message);
    Parts parts =
        new Parts(delivery, own.value() == null ? together : own, headers.all(message), tooLarge);
    byte[] content = delivery.body();
    if (parts.capacity() < SMALLEST_PART) {
      // What would fill each part comes once, before the body.
      byte[] packed = headers.pack(message);
      content =
          ByteBuffer.allocate(packed.length + content.length).put(packed).put(content).array();
      parts =
          new Parts(
              delivery,
              together,
              List.of(new NativeHeader(DeadLetterHeaders.HEADER_BYTES, packed.length)),
              tooLarge);
    }
    // A part may end in the middle of a character.
    return parts.of(values.areLettersText() ? Base64.getEncoder().encode(content) : content);
  }

  /** What all parts of one message have in common. */
  private final class Parts {

    private final Delivery delivery;
    private final SchemaAndValue partKey;
    private final List<NativeHeader> carried;
    private final Poison reason;

    Parts(Delivery delivery, SchemaAndValue partKey, List<NativeHeader> carried, Poison reason) {
      this.delivery = delivery;
      this.partKey = partKey;
      this.carried = values.areLettersText() ? with(carried, BASE64) : carried;
      this.reason = reason;
    }

    /** How many bytes one part can hold beside its key and headers. */
    long capacity() {
      SourceRecord largest = empty(Integer.MAX_VALUE, Integer.MAX_VALUE, new byte[0], 0, 0);
      long free = maxRecordBytes - RecordSize.upperBound(largest);
      return free - values.growth(free);
    }

    List<SourceRecord> of(byte[] content) {
      long capacity = capacity();
      if (capacity < SMALLEST_PART) {
        return List.of();
      }
      int count = (int) Math.max(1, (content.length + capacity - 1) / capacity);
      List<SourceRecord> records = new ArrayList<>(count);
      for (int part = 0; part < count; part++) {
        int from = (int) (part * capacity);
        int to = (int) Math.min(content.length, from + capacity);
        records.add(new PartRecord(empty(part + 1, count, content, from, to), content, from, to));
      }
      return records;
    }

    private SourceRecord empty(int part, int count, byte[] content, int from, int to) {
      ConnectHeaders explained = headers.ofPart(delivery, carried, reason, part, count);
      describeBody(explained, topics.ofQueue(delivery), content, from, to);
      return RecordValues.record(
          topics.deadLetterOf(delivery),
          partKey,
          Objects.requireNonNull(values.ofLetter(new byte[0])),
          null,
          explained);
    }
  }
}
