package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.pulsar.EncryptionKeys;
import com.babelqueue.connect.broker.pulsar.PulsarBinding;
import com.babelqueue.connect.broker.pulsar.PulsarProperties;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.broker.pulsar.internal.EntryNote;
import com.babelqueue.connect.broker.pulsar.internal.EntryNote.Kind;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * Converts the client's messages to deliveries. Immutable.
 *
 * @param largestMessage the most bytes that a body may have
 * @param forwards whether {@code poison.policy=forward} is set
 * @param keyShared whether the subscription guarantees the order of each key
 */
record DeliveryReader(long largestMessage, boolean forwards, boolean keyShared) {

  private static final String UNDECODABLE =
      "the payload cannot be decompressed or split into messages";

  boolean isTooLarge(long size) {
    return size > largestMessage;
  }

  /** Converts an unchunked message, or an entry that cannot be assembled into a message. */
  Delivery delivery(Taken taken) {
    Message<byte[]> message = taken.message();
    AckHandle handle = AckHandle.of(taken.source(), message);
    EntryNote note = EntryNote.of(message);
    if (note != null && note.kind() == Kind.TOO_LARGE) {
      return tooLarge(taken, handle, note.uncompressedSize());
    }
    if (isTooLarge(message.size())) {
      return tooLarge(taken, handle, message.size());
    }
    return read(
        taken,
        handle,
        note,
        reading -> {
          byte[] body = message.getData();
          if (body == null) {
            reading.nullBody();
          } else {
            reading.body(body);
          }
          if (note != null && note.kind() == Kind.CORRUPT) {
            reading.incomplete(
                "its checksum or metadata is damaged; skip the message with pulsar-admin");
          } else if (message.getEncryptionCtx().isPresent()) {
            reading.unreadable("no key in " + EncryptionKeys.PRIVATE + " decrypts the message");
          } else if (note != null) {
            refuse(reading, UNDECODABLE);
          }
        });
  }

  Delivery tooLarge(Taken taken, AckHandle handle, long size) {
    return read(taken, handle.withoutBody(), null, reading -> reading.tooLarge(size));
  }

  /**
   * Converts a chunk whose message will never complete.
   *
   * @param ids the ids of all stored copies of the chunk
   */
  Delivery loneChunk(Taken chunk, List<MessageId> ids) {
    return read(
        chunk,
        AckHandle.of(chunk.source(), chunk.message()).withChunks(ids),
        EntryNote.of(chunk.message()),
        reading ->
            refuse(reading.body(chunk.payload()), "the other chunks of its message are missing"));
  }

  /** Joins and decompresses all chunks of a message, given in order. */
  Delivery joined(List<Taken> chunks, AckHandle handle) {
    Taken last = chunks.get(chunks.size() - 1);
    EntryNote note = Objects.requireNonNull(EntryNote.of(last.message()));
    byte[] joined = join(chunks.stream().map(Taken::payload).toList());
    byte[] body = note.decompress(joined);
    return body != null
        ? read(last, handle, null, reading -> reading.body(body))
        : read(
            last, handle, note.undecodable(), reading -> refuse(reading.body(joined), UNDECODABLE));
  }

  private static byte[] join(List<byte[]> parts) {
    byte[] joined =
        new byte[parts.stream().mapToInt(part -> part.length).reduce(0, Math::addExact)];
    parts.forEach(ByteBuffer.wrap(joined)::put);
    return joined;
  }

  /**
   * Marks a body as unusable: it may be dead-lettered, but never forwarded as an ordinary record.
   */
  private void refuse(DeliveryBuilder reading, String reason) {
    if (forwards) {
      reading.incomplete(reason);
    } else {
      reading.unreadable(reason);
    }
  }

  /**
   * @param undecoded how the body is stored, if it is delivered undecoded; else null
   */
  private Delivery read(
      Taken taken,
      AckHandle handle,
      @Nullable EntryNote undecoded,
      Consumer<DeliveryBuilder> body) {
    Message<byte[]> message = taken.message();
    return Delivery.read(
        PulsarTopic.of(message.getTopicName()).queue(),
        handle,
        PulsarReceiver.ONLY_EPOCH,
        reading -> {
          body.accept(reading.orderedGroup(keyShared ? orderingKey(message) : null));
          if (taken.schemaUnreadable()) {
            reading.incomplete(
                "the cluster cannot read the message's schema; see the broker's log");
          }
          List<NativeHeader> headers =
              SchemaHeader.HEADER.addTo(PulsarBinding.headers(message), taken.schema());
          headers.removeIf(header -> header.name().equals(EntryNote.PROPERTY));
          if (undecoded != null) {
            headers.add(new NativeHeader(PulsarBinding.LAYOUT, undecoded.layout()));
          }
          describe(message, handle, headers, reading);
        });
  }

  /** The key by which a Key_Shared subscription orders; null for a message without any key. */
  private static @Nullable String orderingKey(Message<byte[]> message) {
    return message.hasOrderingKey()
        ? NativeText.of(message.getOrderingKey())
        : PulsarBinding.group(message);
  }

  private static void describe(
      Message<byte[]> message,
      AckHandle handle,
      List<NativeHeader> headers,
      DeliveryBuilder reading) {
    Position position = handle.position();
    int redeliveries = PulsarBinding.redeliveries(message);
    reading
        .messageId(handle.id().toString())
        .batch(handle.isBatched() ? position.entryName() : "")
        .identity(
            position.entryName() + ":" + position.batchIndex() + "@" + message.getPublishTime())
        .headers(headers)
        .properties(PulsarProperties.read(message))
        .metadata(PulsarBinding.metadata(message, handle.id()))
        .group(PulsarBinding.group(message))
        .versionField(PulsarBinding.versionField(message))
        .attemptsField(redeliveries)
        .deliveryCount(redeliveries + 1)
        .redelivered(redeliveries > 0)
        .overhead(NativeHeader.sizeOf(headers));
    byte[] binaryKey = PulsarBinding.binaryKey(message);
    if (binaryKey != null) {
      reading.groupBytes(binaryKey);
    }
  }
}
