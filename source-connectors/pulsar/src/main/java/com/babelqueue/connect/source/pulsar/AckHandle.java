package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.PulsarBinding;
import com.babelqueue.connect.broker.pulsar.internal.ClientInternals;
import com.babelqueue.connect.source.Delivery;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.jspecify.annotations.Nullable;

/**
 * The handle for settling a message, in this client session or a later one.
 *
 * @param source the configured topic or pattern that delivered the message
 * @param id the client's message id
 * @param position where the cluster stores the message
 * @param origin what a dead-letter copy needs besides body and properties
 * @param chunks the ids of a chunked message's chunks; empty if unchunked
 * @param hasBody false if the body was too large to load
 */
record AckHandle(
    String source,
    MessageId id,
    Position position,
    Origin origin,
    List<MessageId> chunks,
    boolean hasBody) {
  static AckHandle of(String source, Message<byte[]> message) {
    return new AckHandle(
        source,
        message.getMessageId(),
        Position.of(message.getMessageId()),
        Origin.of(message),
        List.of(),
        true);
  }

  /** Creates the handle of a chunked message, with the id that Pulsar's clients give it. */
  static AckHandle ofChunks(Taken chunk, MessageId first, MessageId last, List<MessageId> all) {
    MessageId id = ClientInternals.chunkedId(first, last);
    return new AckHandle(
        chunk.source(), id, Position.of(last), Origin.of(chunk.message()), all, true);
  }

  AckHandle withChunks(List<MessageId> all) {
    return new AckHandle(source, id, position, origin, List.copyOf(all), hasBody);
  }

  AckHandle withoutBody() {
    return new AckHandle(source, id, position, origin, chunks, false);
  }

  /** Whether the message shares a producer batch with other messages. */
  boolean isBatched() {
    return position.batchIndex() >= 0 && ((MessageIdAdv) id).getBatchSize() > 1;
  }

  /** Returns the ids that acknowledgements and redelivery requests must name. */
  List<MessageId> entries() {
    return chunks.isEmpty() ? List.of(id) : chunks;
  }

  static AckHandle of(Delivery delivery) {
    return (AckHandle) delivery.handle();
  }

  /**
   * A message's storage position, which is the same for a redelivery.
   *
   * @param batchIndex the message's index in its producer's batch; -1 if unbatched
   */
  record Position(long ledger, long entry, int partition, int batchIndex) {
    Position batch() {
      return new Position(ledger, entry, partition, -1);
    }

    /** Whether this entry follows another entry of the same partition. */
    boolean isAfter(Position other) {
      return ledger == other.ledger ? entry > other.entry : ledger > other.ledger;
    }

    /** Returns {@code ledger:entry:partition}, which all messages of a batch share. */
    String entryName() {
      return ledger + ":" + entry + ":" + partition;
    }

    static Position of(MessageId id) {
      MessageIdAdv position = (MessageIdAdv) id;
      return new Position(
          position.getLedgerId(),
          position.getEntryId(),
          position.getPartitionIndex(),
          position.getBatchIndex());
    }
  }

  /**
   * The original message fields that a dead-letter copy needs and a {@link Delivery} does not
   * preserve.
   *
   * @param topic the topic name, with any partition suffix
   * @param key null if unset
   * @param binaryKey whether {@code key} is the Base64 of a key set as bytes
   * @param orderingKey null if unset
   * @param eventTime in ms; 0 if unset
   * @param nullValue whether the value is null instead of empty
   */
  record Origin(
      String topic,
      @Nullable String key,
      boolean binaryKey,
      @Nullable ByteBuffer orderingKey,
      long eventTime,
      boolean nullValue) {
    static Origin of(Message<byte[]> message) {
      return new Origin(
          message.getTopicName(),
          message.hasKey() ? message.getKey() : null,
          PulsarBinding.binaryKey(message) != null,
          message.hasOrderingKey() ? ByteBuffer.wrap(message.getOrderingKey()) : null,
          message.getEventTime(),
          message.size() == 0 && message.getData() == null);
    }
  }
}
