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
 * One dead letter in its topic, with its parts joined. For one thread.
 *
 * @param offsets of the records that hold it, ascending; several where it came in parts
 * @param timestamp when it was written, in ms since the epoch; null if the record has none
 * @param content key, body and headers; without a body unless it is {@link State#WHOLE}
 * @param bytes the size of the body, or of the parts that are there
 * @param envelope what the scanner found in the stored body, acceptable or not; null without a body
 * @param converted the record as a typed source's converter wrote it, without a value where it is a
 *     part; null for all others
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

  /** Whether the body is there. */
  public enum State {
    WHOLE,
    /** All or some of it is not in the topic, or does not decode. */
    INCOMPLETE,
    /** All parts are in the topic, but the reader did not keep that many bytes. */
    NOT_LOADED
  }

  /** The offset of its first record, by which it is known. */
  public long offset() {
    return offsets.get(0);
  }

  /** As it goes back into its topic: in its converter's or its SDK's form, where it has one. */
  public CarriedRecord stored() {
    if (converted != null) {
      return converted;
    }
    return envelope == null
        ? content
        : CarriedRecord.of(content.key(), envelope.body(), content.headers());
  }

  /** Whether the body was taken out of a poison record, so that it returns as it is. */
  public boolean isRestored() {
    return envelope != null && envelope.body() != content.value();
  }

  /**
   * The sink whose dead letter it is; null if it names none. Headers are appended, so the last
   * counts.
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

  /** Null unless the body names one. */
  public @Nullable String urn() {
    return envelope == null ? null : envelope.urn();
  }

  /** The message's own headers, without those that say why it is a dead letter. */
  public List<Header> messageHeaders() {
    return content.headers().stream().filter(header -> !Diagnosis.owns(header.key())).toList();
  }

  /** Its position, never its content. */
  @Override
  public String toString() {
    return "topic %s, partition %d, offset %d"
        .formatted(partition.topic(), partition.partition(), offset());
  }
}
