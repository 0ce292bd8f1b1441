package com.babelqueue.connect.broker.servicebus.internal;

import com.azure.core.amqp.implementation.MessageSerializer;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import java.util.List;
import java.util.Map;
import org.apache.qpid.proton.codec.DroppingWritableBuffer;
import org.apache.qpid.proton.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the SDK's serializer to compute exact message sizes and to preserve the types of ids.
 * Stateless.
 */
final class ExactSerializer implements MessageSerializer {
  private final MessageSerializer sdk;

  ExactSerializer(MessageSerializer sdk) {
    this.sdk = sdk;
  }

  /**
   * Returns the exact encoded size, by which the SDK sizes its buffer. The SDK's estimate omits
   * subject, ids and addresses and counts two bytes a character, so a small message with long ids
   * or Chinese text overflows the buffer.
   */
  @Override
  public int getSize(Message message) {
    return message.encode(new DroppingWritableBuffer());
  }

  @Override
  public <T> Message serialize(T object) {
    return sdk.serialize(object);
  }

  @Override
  public <T> T deserialize(Message message, Class<T> type) {
    T read = sdk.deserialize(message, type);
    if (read instanceof ServiceBusReceivedMessage received) {
      Map<String, Object> footer = received.getRawAmqpMessage().getFooter();
      keep(footer, SdkInternals.TYPED_ID, message.getMessageId());
      keep(footer, SdkInternals.TYPED_CORRELATION_ID, message.getCorrelationId());
    }
    return read;
  }

  private static void keep(Map<String, Object> footer, String name, @Nullable Object id) {
    if (id == null || id instanceof String) {
      footer.remove(name);
    } else {
      footer.put(name, id);
    }
  }

  @Override
  public <T> List<T> deserializeList(Message message, Class<T> type) {
    return sdk.deserializeList(message, type);
  }
}
