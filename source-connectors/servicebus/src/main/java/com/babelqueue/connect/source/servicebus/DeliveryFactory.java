package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.dialect.ServiceBusDialect;
import com.babelqueue.connect.broker.servicebus.DeliveryLimits;
import com.babelqueue.connect.broker.servicebus.ServiceBusBinding;
import com.babelqueue.connect.broker.servicebus.ServiceBusProperties;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.servicebus.Inbox.Arrival;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the SDK's messages to the engine's deliveries. Stateless. */
final class DeliveryFactory {
  private DeliveryFactory() {}

  /**
   * Creates the delivery for a received message. Its handle is valid only in the given connection
   * epoch.
   */
  static Delivery of(Arrival arrival, long epoch, DeliveryLimits limits) {
    int deliveryLimit = limits.of(arrival.stream().entity());
    ServiceBusReceivedMessage message = arrival.message();
    return Delivery.read(
        arrival.stream().entity().toString(),
        new LockedMessage(message, arrival.stream()),
        epoch,
        reading -> read(arrival, limits, reading.deliveryLimit(deliveryLimit).keptAtLimit(true)));
  }

  private static void read(Arrival arrival, DeliveryLimits limits, DeliveryBuilder reading) {
    ServiceBusReceivedMessage message = arrival.message();
    int deliveryCount = ServiceBusBinding.deliveryCount(message);
    reading
        .messageId(ServiceBusBinding.messageId(message))
        .identity(identity(message))
        .lockedGroup(arrival.stream().isSession() ? message.getSessionId() : null)
        .deliveryCount(deliveryCount)
        .redelivered(deliveryCount > 1);
    if (arrival.tooLarge()) {
      reading.tooLarge(arrival.size());
    } else if (ServiceBusBinding.hasNullBody(message)) {
      reading.nullBody();
    } else {
      reading.body(ServiceBusBinding.body(message));
    }
    List<NativeHeader> headers = ServiceBusBinding.headers(message);
    MessageHead head = ServiceBusProperties.read(message);
    MessageProperties properties = head.properties();
    List<NativeHeader> metadata = ServiceBusBinding.metadata(message);
    Long ttl = properties.ttlMillis();
    // Only a producer's time to live that has not run out may follow the message to another queue.
    if (ttl != null && "TTLExpiredException".equals(message.getDeadLetterReason())) {
      properties = properties.without(MessageProperty.TTL_MS::equals);
    } else if (ttl != null && !limits.isTimeToLiveOfProducer(arrival.stream().entity(), ttl)) {
      properties = properties.without(MessageProperty.TTL_MS::equals);
      metadata.add(new NativeHeader(ServiceBusDialect.TTL_HEADER, ttl));
    }
    reading
        .properties(properties)
        .typedHeaders(head.headers())
        .headers(headers)
        .metadata(metadata)
        .group(ServiceBusBinding.group(message))
        .versionField(ServiceBusBinding.versionField(message))
        .attemptsField(deliveryCount)
        .overhead(NativeHeader.sizeOf(headers));
  }

  /**
   * Identifies a message by sequence number and enqueue time. The message id may repeat, since
   * senders choose it, and sequence numbers restart in a recreated queue.
   */
  private static @Nullable String identity(ServiceBusReceivedMessage message) {
    return message.getEnqueuedTime() == null
        ? null
        : message.getSequenceNumber() + "@" + message.getEnqueuedTime().toInstant().toEpochMilli();
  }
}
