package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.PulsarProjection;
import com.babelqueue.connect.broker.pulsar.PulsarProperties;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.SchemaSerializationException;
import org.apache.pulsar.client.api.TypedMessageBuilder;

/**
 * Converts outbound messages to Pulsar's format (PRJ-5) and passes them to the client. Stateless.
 */
final class PulsarMessages {
  static final String MALFORMED =
      "a message property holds half a surrogate pair, which UTF-8 cannot encode";

  private PulsarMessages() {}

  /**
   * Sends a message asynchronously. If the producer's schema refuses the body, only this message
   * fails, before it joins a batch.
   *
   * @param numbered whether the record's offset is the sequence id, by which Pulsar detects
   *     duplicates
   */
  static CompletableFuture<MessageId> send(
      Producer<byte[]> producer, Send send, TopicSchemas.Choice choice, boolean numbered) {
    OutboundMessage from = send.message();
    EncodedSchema schema = choice.schema();
    TypedMessageBuilder<byte[]> message =
        schema == null ? producer.newMessage() : producer.newMessage(schema);
    message.properties(properties(from, schema != null));
    // Omit the record's key if the schema is KeyValue with SEPARATED encoding: consumers would
    // decode it as the pair's key.
    PulsarProperties.write(
        message, from.body(), from.properties(), choice.isKeyInMessageKey() ? null : from.key());
    PulsarProjection.delay(message, from.delay());
    if (numbered) {
      message.sequenceId(send.origin().offset());
    }
    try {
      return message.sendAsync();
    } catch (SchemaSerializationException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Returns a message's Pulsar properties.
   *
   * @param hasSchema whether the message is sent with the schema in its schema header
   */
  static Map<String, String> properties(OutboundMessage from, boolean hasSchema) {
    // Keep the schema header if the message is not sent with that schema, since a consumer may need
    // the header to decode the body.
    List<NativeHeader> headers =
        !hasSchema && NativeHeader.valueOf(from.headers(), SchemaHeader.HEADER.name()) != null
            ? from.headers()
            : SchemaHeader.HEADER.removeFrom(from.headers());
    return from.isRaw()
        ? PulsarProjection.properties(headers)
        : PulsarProjection.properties(from.envelope(), from.attempts(), headers, from.delay());
  }

  /**
   * Whether UTF-8 can encode a message's properties. Otherwise the client would write question
   * marks.
   */
  static boolean isWellFormed(OutboundMessage message) {
    for (NativeHeader header : message.headers()) {
      if (!ExactText.isWellFormed(header.name())
          || (header.value() instanceof String text && !ExactText.isWellFormed(text))) {
        return false;
      }
    }
    return true;
  }
}
