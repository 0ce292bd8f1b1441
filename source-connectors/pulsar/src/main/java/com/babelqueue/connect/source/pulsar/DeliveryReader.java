package com.babelqueue.connect.source.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.pulsar.EncryptionKeys;
import com.babelqueue.connect.broker.pulsar.PulsarBinding;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.util.List;
import org.apache.pulsar.client.api.Message;

/** Makes deliveries of the client's messages. Stateless. */
final class DeliveryReader {
  private DeliveryReader() {}

  static Delivery delivery(Taken taken) {
    Message<byte[]> message = taken.message();
    return Delivery.read(
        PulsarTopic.of(message.getTopicName()).queue(),
        AckHandle.of(taken.source(), message),
        PulsarReceiver.ONLY_EPOCH,
        reading -> read(message, reading));
  }

  private static void read(Message<byte[]> message, DeliveryBuilder reading) {
    Position place = Position.of(message.getMessageId());
    // A message of a compacted topic may have no body.
    reading
        .body(message.getData())
        .messageId(message.getMessageId().toString())
        .batch(place.entryName())
        .identity(place.entryName() + ":" + place.batchIndex() + "@" + message.getPublishTime());
    if (message.getEncryptionCtx().isPresent()) {
      reading.unreadable("no key of " + EncryptionKeys.PRIVATE + " decrypts it");
    }
    List<NativeHeader> headers = PulsarBinding.headers(message);
    int redeliveries = PulsarBinding.redeliveries(message);
    reading
        .headers(headers)
        .metadata(PulsarBinding.metadata(message))
        .group(PulsarBinding.group(message))
        .versionField(PulsarBinding.versionField(message))
        .attemptsField(redeliveries)
        .deliveryCount(redeliveries + 1)
        .overhead(size(headers));
  }

  private static int size(List<NativeHeader> headers) {
    int size = 0;
    for (NativeHeader header : headers) {
      size += header.name().length() + String.valueOf(header.value()).getBytes(UTF_8).length;
    }
    return size;
  }
}
