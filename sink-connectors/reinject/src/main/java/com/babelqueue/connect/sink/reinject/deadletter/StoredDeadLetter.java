package com.babelqueue.connect.sink.reinject.deadletter;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * One dead letter in its topic, with its parts joined. Not thread-safe.
 *
 * @param offsets the offsets of its records, ascending; several if it came in parts
 * @param timestamp when it was written, in ms since the epoch; null if the record has none
 * @param content key, body and headers; without a body unless it is {@link State#WHOLE}
 * @param bytes the size of the body, or of the available parts
 * @param envelope the stored body scanned as an envelope, even an invalid one; null without a body
 * @param converted the record as a source's converter, such as Avro's, serialized it; null if
 *     unconverted. Its value is null for a split dead letter
 */
public record StoredDeadLetter(
    TopicPartition partition,
    List<Long> offsets,
    @Nullable Long timestamp,
    CarriedRecord content,
    long bytes,
    State state,
    @Nullable Envelope envelope,
    Diagnosis diagnosis,
    @Nullable CarriedRecord converted) {

  /** Whether the body is available. */
  public enum State {
    WHOLE,
    /** The body is partly or wholly missing from the topic, or cannot be decoded. */
    INCOMPLETE,
    /** All parts are in the topic, but exceed the reader's memory limit. */
    NOT_LOADED
  }

  /** Returns the offset of the dead letter's first record, which identifies the dead letter. */
  public long offset() {
    return offsets.get(0);
  }

  /**
   * Returns the record as its writer stored it, including any converter's or SDK's wrapping, for
   * copying back into the dead-letter topic.
   */
  public CarriedRecord stored() {
    if (converted != null) {
      return converted;
    }
    return envelope == null
        ? content
        : CarriedRecord.of(content.key(), envelope.body(), content.headers());
  }

  /**
   * Whether the original body was unwrapped from a {@code PoisonRecord}, which holds an invalid
   * message. Such a body is redriven unchanged.
   */
  @SuppressWarnings("ReferenceEquality")
  public boolean isRestored() {
    return envelope != null && envelope.body() != content.value();
  }

  /**
   * Returns the sink that wrote this dead letter, or null if no header names a sink. Headers are
   * appended, so the last such header wins.
   */
  public @Nullable ReturnAddress owner() {
    ReturnAddress owner = null;
    for (Header header : content.headers()) {
      if (header.key().equals(ContractHeaders.SINK)) {
        owner = ReturnAddress.parse(content.header(header.key()));
      } else if (header.key().equals("__connect.errors.connector.name")) {
        owner =
            ReturnAddress.parse(
                content.header("__connect.errors.topic")
                    + ":"
                    + ReturnAddress.groupOf(String.valueOf(content.header(header.key()))));
      }
    }
    return owner;
  }

  public @Nullable String urn() {
    return envelope == null ? null : envelope.urn();
  }

  /** The message's own headers, without those that say why it is a dead letter. */
  public List<Header> messageHeaders() {
    return content.headers().stream().filter(header -> !Diagnosis.owns(header.key())).toList();
  }

  /** Returns topic, partition and offset, never the content. */
  @Override
  public String toString() {
    return "topic %s, partition %d, offset %d"
        .formatted(partition.topic(), partition.partition(), offset());
  }
}
