package com.babelqueue.connect.sink.servicebus;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.sink.PreviewedSend;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkPreview;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Shows the message that {@link OutgoingFactory} makes. Stateless. */
public final class ServiceBusSinkPreview extends SinkPreview {
  @Override
  protected void project(SinkConfig config, PreviewedSend send) {

    Outgoing outgoing =
        new OutgoingFactory(
                (ServiceBusSinkConfig) config, Clock.fixed(Preview.TIME, ZoneOffset.UTC))
            .outgoing(send);
    if (outgoing == null) {
      return;
    }
    ServiceBusMessage made = outgoing.message();
    Duration ttl = made.getTimeToLive();
    List<NativeHeader> headers = new ArrayList<>();
    made.getApplicationProperties()
        .forEach(
            (name, value) -> headers.add(new NativeHeader(name, AmqpValues.DOT_NET.typed(value))));
    send.as(
        send.message().properties().toBuilder()
            .set(MessageProperty.CONTENT_TYPE, made.getContentType())
            .set(
                MessageProperty.CONTENT_ENCODING,
                made.getRawAmqpMessage().getProperties().getContentEncoding())
            .set(MessageProperty.ID, made.getMessageId())
            .set(MessageProperty.CORRELATION_ID, made.getCorrelationId())
            .set(MessageProperty.TYPE, made.getSubject())
            .set(MessageProperty.TO, made.getTo())
            .set(MessageProperty.REPLY_TO, made.getReplyTo())
            .set(MessageProperty.GROUP, made.getSessionId())
            .set(MessageProperty.PARTITION_KEY, made.getPartitionKey())
            .set(MessageProperty.TTL_MS, ttl == null ? null : ttl.toMillis())
            .build(),
        headers,
        send.message().body());
  }

  @Override
  protected String unknown() {
    return "The preview assumes that the entity exists and that no message is too large. An "
        + "entity that requires sessions refuses a message without a group. Service Bus may "
        + "assign an id to a message that has no id.";
  }
}
