package com.babelqueue.connect.source.servicebus;

import com.azure.core.amqp.models.AmqpAnnotatedMessage;
import com.azure.core.util.BinaryData;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.UUID;

/**
 * Makes copies of messages that hold no body and can still be settled. The SDK settles nothing but
 * its own messages, and lets nobody else make one. Stateless.
 */
final class BodilessMessages {
  private BodilessMessages() {}

  /** Nothing but the lock token. */
  static ServiceBusReceivedMessage lockOf(ServiceBusReceivedMessage message) {
    try {
      Constructor<ServiceBusReceivedMessage> make =
          ServiceBusReceivedMessage.class.getDeclaredConstructor(BinaryData.class);
      make.setAccessible(true);
      ServiceBusReceivedMessage empty = make.newInstance(BinaryData.fromBytes(new byte[0]));
      Field token = ServiceBusReceivedMessage.class.getDeclaredField("lockToken");
      token.setAccessible(true);
      token.set(empty, UUID.fromString(message.getLockToken()));
      return empty;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("another version of the SDK than the one built with", e);
    }
  }

  /** Also what names the message, its session, and how often it was delivered. */
  static ServiceBusReceivedMessage describing(ServiceBusReceivedMessage message) {
    ServiceBusReceivedMessage empty = lockOf(message);
    AmqpAnnotatedMessage from = message.getRawAmqpMessage();
    AmqpAnnotatedMessage to = empty.getRawAmqpMessage();
    to.getHeader().setDeliveryCount(from.getHeader().getDeliveryCount());
    to.getMessageAnnotations().putAll(from.getMessageAnnotations());
    to.getProperties()
        .setMessageId(from.getProperties().getMessageId())
        .setGroupId(from.getProperties().getGroupId());
    return empty;
  }
}
