package com.babelqueue.connect.sink.servicebus;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusProjection;
import com.babelqueue.connect.broker.servicebus.ServiceBusProjection.Fields;
import com.babelqueue.connect.broker.servicebus.ServiceBusProperties;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.PropertyTemplates;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages for Service Bus, and rejects invalid ones before they can fail a batch. Owned
 * by the task thread.
 */
final class OutgoingFactory {

  static final String TIME_TO_LIVE_RULE =
      "must evaluate to a number from 1 to " + ServiceBusProperties.UNLIMITED_TTL;

  private static final Pattern POSITIVE = Pattern.compile("[1-9][0-9]{0,9}");

  private final ServiceBusSinkConfig config;
  private final Clock clock;
  private final @Nullable NameTemplate to;
  private final @Nullable NameTemplate replyTo;
  private final @Nullable NameTemplate timeToLive;
  private final @Nullable NameTemplate id;

  /** The last valid destination, cached since consecutive messages usually share it. */
  private @Nullable String lastName;

  /**
   * @param clock gives the start of delays
   */
  OutgoingFactory(ServiceBusSinkConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
    this.id = TemplateVariables.in(config, PropertyTemplates.key(MessageProperty.ID));
    this.to = TemplateVariables.in(config, ServiceBusSinkConfig.TO.key());
    this.replyTo = TemplateVariables.in(config, ServiceBusSinkConfig.REPLY_TO.key());
    this.timeToLive = TemplateVariables.in(config, ServiceBusSinkConfig.TIME_TO_LIVE.key());
  }

  /**
   * Converts a send.
   *
   * @return null if the message has been rejected
   */
  @Nullable Outgoing outgoing(Send send) {
    OutboundMessage message = send.message();
    if (!isName(message.destination())) {
      send.rejected(
          "destination",
          ServiceBusSinkConfig.ENTITY
              + " evaluates to an illegal name for this record's queue or topic");
      return null;
    }
    MessageHead head = head(message);
    ServiceBusProjection projection =
        ServiceBusProjection.of(
            message.body(),
            new Fields(
                message.envelope(),
                head.headers(),
                head.properties(),
                message.isRaw(),
                message.renderGroup(config.sessionId()),
                message.renderGroup(config.partitionKey()),
                render(message, to),
                render(message, replyTo),
                message.delay(),
                clock.instant()));
    if (projection.unfit() != null) {
      send.rejected(projection.unfit().reason(), projection.unfit().detail());
      return null;
    }
    ServiceBusMessage made = Objects.requireNonNull(projection.message());
    if (made.getMessageId() == null && config.delivery() == SinkConfig.Delivery.EFFECTIVELY_ONCE) {
      made.setMessageId(message.deduplicationId());
    }

    String ttl = render(message, timeToLive);
    if (ttl != null) {
      if (!isTimeToLive(ttl)) {
        send.rejected("time_to_live", ServiceBusSinkConfig.TIME_TO_LIVE + " " + TIME_TO_LIVE_RULE);
        return null;
      }
      made.setTimeToLive(Duration.ofMillis(Long.parseLong(ttl)));
    }
    return new Outgoing(send, made, group(send, made), projection.headerBytes());
  }

  /**
   * Returns a message's properties and headers. A replay gets an id of its own, since duplicate
   * detection would drop it, and a sender cannot see whether an entity has that. An envelope has
   * its former id in the body; another message gets it as a header.
   */
  private MessageHead head(OutboundMessage message) {
    MessageProperties properties = properties(message);
    if (!message.isReplay() || hasChosenId(message)) {
      return new MessageHead(properties, message.headers());
    }
    List<NativeHeader> headers = new ArrayList<>(message.headers());
    String formerId = properties.text(MessageProperty.ID);
    if (formerId != null && NativeHeader.valueOf(headers, MessageProperty.ID.header()) == null) {
      headers.add(new NativeHeader(MessageProperty.ID.header(), formerId));
    }
    return new MessageHead(
        properties.toBuilder().set(MessageProperty.ID, message.deduplicationId()).build(), headers);
  }

  /** Whether {@code message.id} gives this message an id, which even a replay keeps. */
  private boolean hasChosenId(OutboundMessage message) {
    String chosen = id == null ? null : message.renderId(id);
    return chosen != null && !chosen.isEmpty();
  }

  /**
   * Returns a message's properties. A body sent by {@code poison.policy=forward} also gets the
   * content type and encoding that a Service Bus source recorded, which consumers need to decode
   * the body.
   */
  private static MessageProperties properties(OutboundMessage message) {
    if (message.envelope() != null || message.isRaw()) {
      return message.properties();
    }
    MessageProperties.Builder all = MessageProperties.builder();
    for (MessageProperty property :
        List.of(MessageProperty.CONTENT_TYPE, MessageProperty.CONTENT_ENCODING)) {
      String value = message.header("servicebus." + property.key());
      all.set(property, value != null && ServiceBusProperties.isSymbol(value) ? value : null);
    }
    message.properties().forEach(all::set);
    return all.build();
  }

  private boolean isName(String destination) {
    if (!destination.equals(lastName) && EntityPath.isName(destination)) {
      lastName = destination;
    }
    return destination.equals(lastName);
  }

  static boolean isTimeToLive(String millis) {
    return POSITIVE.matcher(millis).matches()
        && Long.parseLong(millis) <= ServiceBusProperties.UNLIMITED_TTL;
  }

  private static @Nullable String render(OutboundMessage message, @Nullable NameTemplate template) {
    return template == null ? null : message.render(template);
  }

  /**
   * Returns a message's ordering group: its session, partition key or Kafka partition. A scheduled
   * message has no order and is sent alone, since a batch applies its first message's schedule to
   * all.
   */
  private static Object group(Send send, ServiceBusMessage message) {
    if (message.getScheduledEnqueueTime() != null) {
      return new Object();
    }
    if (message.getSessionId() != null) {
      return message.getSessionId();
    }
    return message.getPartitionKey() == null
        ? send.origin().partition()
        : message.getPartitionKey();
  }
}
