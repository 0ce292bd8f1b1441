package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.internal.JmsTypes;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.artemis.internal.OutboundFacade;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.Envelope;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Builds outgoing JMS messages, copying envelope fields to the properties of {@link ArtemisBinding}
 * (PRJ-5).
 *
 * <p>An envelope is sent as an AMQP string. The URN is the JMS type and, for clients of other
 * languages, also an annotation (ART-8); {@code trace_id} is the correlation id, {@code created_at}
 * the creation time, and the other fields are text properties (ART-1, ART-2). {@code meta.id} is
 * not copied, since the client assigns message ids. A body that is not an envelope gets none of
 * these fields (PRJ-3), and is sent as bytes if it is not text. A message in raw format gets only
 * its own properties. For one thread.
 */
public final class ArtemisProjection {

  private static final String GROUP_PROPERTY = "JMSXGroupID";

  private final OutboundHeaders headers;

  /**
   * @param headers writes the headers that are not envelope fields, and counts dropped ones
   */
  public ArtemisProjection(OutboundHeaders headers) {
    this.headers = headers;
  }

  /**
   * Creates a message without sending it.
   *
   * @param session used on the calling thread; null for a message that is never sent
   */
  public Message message(@Nullable Session session, byte[] body, Fields fields)
      throws JMSException {
    MessageProperties properties = fields.head().properties();
    OutboundBody sections = OutboundBody.of(body, properties);
    Message message =
        OutboundFacade.message(
            session,
            sections.jmsType(),
            sections.sections(),
            sections.content(),
            section -> complete(section, sections, fields));
    if (fields.raw()) {
      headers.writeUnchanged(message, fields.head().headers());
    } else {
      headers.write(
          message, fields.head().headers(), fields.typed(), ArtemisBinding.BINDING.contractNames());
    }
    updateStompContentType(MessageSections.of(message), properties);
    if (fields.envelope() != null) {
      project(message, fields.envelope(), fields.attempts());
      String type = properties.text(MessageProperty.TYPE);
      if (type != null) {
        MessageSections.of(message).setAnnotation(ArtemisBinding.TYPE_ANNOTATION, type);
      }
    }
    if (fields.delay() != null && !fields.raw()) {
      message.setStringProperty(
          ArtemisBinding.DELAY_PROPERTY, Long.toString(fields.delay().toMillis()));
    }
    String group =
        AsciiWhitespace.isBlank(fields.group())
            ? properties.text(MessageProperty.GROUP)
            : fields.group();
    if (group != null) {
      message.setStringProperty(GROUP_PROPERTY, writable(group));
    }
    String replyTo = properties.text(MessageProperty.REPLY_TO);
    // The client needs its connection to encode an address.
    if (replyTo != null && session != null) {
      MessageSections.of(message).setReplyTo(ArtemisProperties.destination(replyTo));
    }
    return message;
  }

  /** Returns the properties and headers that a consumer would see. Needs no connection. */
  public MessageHead preview(byte[] body, Fields fields) {
    MessageProperties own = fields.head().properties();
    try {
      Message message = message(null, body, fields);
      // The client sets the id and timestamp when it sends.
      message.setJMSMessageID("ID:" + Preview.ID);
      message.setJMSTimestamp(Preview.TIME.toEpochMilli());
      BodyKind kind =
          OutboundFacade.complete(message) == JmsTypes.TEXT_MESSAGE
              ? BodyKind.TEXT
              : BodyKind.BYTES;
      return new MessageHead(
          ArtemisProperties.read(message, Clock.systemUTC())
              .set(MessageProperty.REPLY_TO, own.get(MessageProperty.REPLY_TO))
              .set(
                  MessageProperty.BODY_KIND,
                  own.bodyKind() == null || own.bodyKind() == BodyKind.TEXT ? kind : own.bodyKind())
              .build(),
          ArtemisHeaders.typed(message));
    } catch (JMSException e) {
      throw new IllegalStateException("Qpid JMS cannot build the message for the preview", e);
    }
  }

  /**
   * Updates the property from which STOMP consumers read the content type, since a setting or a
   * conversion may have changed the type. Ignores {@code application/octet-stream}, which Qpid JMS
   * and this sink use as the default for binary bodies.
   */
  private static void updateStompContentType(MessageSections message, MessageProperties properties)
      throws JMSException {
    String type = properties.text(MessageProperty.CONTENT_TYPE);
    if (type != null
        && !JmsTypes.OCTET_STREAM.toString().equals(type)
        && message.property(PropertyNames.STOMP_CONTENT_TYPE) != null) {
      message.setProperty(PropertyNames.STOMP_CONTENT_TYPE, type);
    }
  }

  /** Fills in the properties section, after the client has set its id and send time. */
  private static void complete(Properties section, OutboundBody body, Fields fields) {
    Envelope envelope = fields.envelope();
    if (fields.raw()) {
      section.setMessageId(null);
      section.setCreationTime(null);
    } else if (envelope != null) {
      section.setCorrelationId(envelope.traceId() == null ? null : writable(envelope.traceId()));
      section.setCreationTime(
          envelope.createdAt() > 0
              ? AmqpValues.STANDARD.date(Instant.ofEpochMilli(envelope.createdAt()))
              : null);
    } else if (body.jmsType() == JmsTypes.BYTES_MESSAGE) {
      section.setContentType(JmsTypes.OCTET_STREAM);
    }
    ArtemisProperties.write(section, fields.head().properties());
  }

  /**
   * Replaces each unpaired surrogate with a question mark. JSON may contain one ({@code \\ud800}),
   * but UTF-8 cannot encode it: the client would write invalid bytes, and the broker would close
   * the connection. The body is not affected.
   */
  public static String writable(String text) {
    return text.chars().anyMatch(unit -> Character.isSurrogate((char) unit))
        ? new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        : text;
  }

  private static void project(Message message, Envelope envelope, int attempts)
      throws JMSException {
    if (envelope.urn() != null) {
      String urn = writable(envelope.urn());
      message.setJMSType(urn);
      MessageSections.of(message).setAnnotation(ArtemisBinding.TYPE_ANNOTATION, urn);
    }

    if (envelope.schemaVersion() > 0) {
      message.setStringProperty(
          ArtemisBinding.VERSION_PROPERTY, Integer.toString(envelope.schemaVersion()));
    }
    if (envelope.lang() != null) {
      message.setStringProperty(ArtemisBinding.LANGUAGE_PROPERTY, writable(envelope.lang()));
    }
    message.setStringProperty(ArtemisBinding.ATTEMPTS_PROPERTY, Integer.toString(attempts));
    message.setStringProperty(ArtemisBinding.APPLICATION_PROPERTY, ArtemisBinding.APPLICATION);
  }

  /**
   * The parts of a message other than its body.
   *
   * @param envelope null if the body is not an envelope
   * @param attempts the envelope's attempt count
   * @param head the properties, and the headers that are not envelope fields
   * @param typed whether {@code message.format} is raw or auto
   * @param delay the delivery delay; null for none
   * @param group the message group; null or blank for none
   */
  public record Fields(
      @Nullable Envelope envelope,
      int attempts,
      MessageHead head,
      boolean typed,
      @Nullable Duration delay,
      @Nullable String group) {
    boolean raw() {
      return typed && envelope == null;
    }
  }
}
