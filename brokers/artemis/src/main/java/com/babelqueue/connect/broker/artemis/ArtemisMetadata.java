package com.babelqueue.connect.broker.artemis;

import static com.babelqueue.connect.broker.message.MetadataHeaders.add;

import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.envelope.AttemptsRule;
import jakarta.jms.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.jms.JmsDestination;
import org.jspecify.annotations.Nullable;

/**
 * Lists a message's AMQP fields as metadata headers with the prefix {@code artemis.}, omitting
 * absent ones. The delivery count keeps its JMS name, which the transforms expect.
 *
 * <p>The URN is read from the annotation, then from the subject (ART-8). That URN is informational;
 * only the body determines the message's type (PRJ-4, POI-3). Stateless; for any thread.
 */
public final class ArtemisMetadata {
  private static final String PREFIX = ArtemisBinding.BROKER + ".";

  public static final String MESSAGE_ID = PREFIX + "message.id";

  /** The header with the message group, the broker's ordering key. */
  public static final String GROUP_ID = PREFIX + "group.id";

  public static final String TIMESTAMP = PREFIX + "timestamp";

  public static final String REDELIVERED = PREFIX + "redelivered";

  private ArtemisMetadata() {}

  public static List<NativeHeader> of(Message message) {
    MessageSections sections = MessageSections.of(message);
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, MESSAGE_ID, sections.messageId());
    add(metadata, PREFIX + "correlation.id", sections.correlationId());
    add(metadata, PREFIX + "type", type(sections));
    add(metadata, TIMESTAMP, instant(sections.timestamp()));
    add(metadata, PREFIX + "expiration", instant(sections.expiration()));
    add(metadata, PREFIX + "priority", sections.priority());
    add(metadata, PREFIX + "durable", sections.isPersistent());
    add(metadata, REDELIVERED, sections.isRedelivered());
    add(metadata, AttemptsRule.ARTEMIS_JMS.countHeader(), sections.deliveryCount());
    add(metadata, GROUP_ID, sections.groupId());
    add(metadata, PREFIX + "user.id", userId(sections));
    add(metadata, PREFIX + "reply.to", address(sections.replyTo()));
    add(
        metadata,
        PREFIX + "content.type",
        sections.contentType() == null ? null : sections.contentType().toString());
    add(
        metadata,
        PREFIX + "content.encoding",
        AmqpValues.plain(sections.properties().getContentEncoding()));
    return metadata;
  }

  private static @Nullable Object type(MessageSections sections) {
    Object annotated = sections.annotation(ArtemisBinding.TYPE_ANNOTATION);
    return annotated == null ? sections.type() : AmqpValues.plain(annotated);
  }

  /** Reads the user id from its bytes, since the client would replace invalid UTF-8. */
  private static @Nullable String userId(MessageSections sections) {
    return AmqpValues.plain(sections.properties().getUserId()) instanceof byte[] bytes
            && bytes.length > 0
        ? NativeText.of(bytes)
        : null;
  }

  /** Converts an AMQP time in ms since the epoch; null for zero, which means unset. */
  private static @Nullable Instant instant(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis);
  }

  private static @Nullable String address(@Nullable JmsDestination destination) {
    return destination == null ? null : destination.getAddress();
  }
}
