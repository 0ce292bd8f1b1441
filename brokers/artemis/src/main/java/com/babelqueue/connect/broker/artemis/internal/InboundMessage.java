package com.babelqueue.connect.broker.artemis.internal;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.message.facade.JmsBytesMessageFacade;
import org.jspecify.annotations.Nullable;

/**
 * A received message that holds the only copy of its body. The client retains a message until it is
 * settled, and the client's message classes would return a second copy of the body. Created on the
 * client's thread, then owned by the receiving thread.
 */
public final class InboundMessage extends JmsMessage {
  private byte tag;
  private byte @Nullable [] content;

  /**
   * @param decoded a message read by a {@link BodyReader}, whose body this object takes over
   */
  InboundMessage(JmsMessage decoded) {
    super(decoded.getFacade());
    if (facade instanceof JmsBytesMessageFacade tagged && tagged.hasBody()) {
      takeBody(tagged);
    }
    setReadOnlyBody(true);
    setReadOnlyProperties(true);
    setValidatePropertyNames(false);
  }

  private void takeBody(JmsBytesMessageFacade tagged) {
    content = new byte[tagged.getBodyLength() - 1];
    try {
      InputStream in = tagged.getInputStream();
      tag = (byte) in.read();
      in.readNBytes(content, 0, content.length);
    } catch (JMSException | IOException e) {
      throw new IllegalStateException("Qpid JMS failed to read the message's body", e);
    }
    tagged.clearBody();
  }

  /** The kind of {@link #content}, as one of the tags of {@link BodyReader}. */
  public byte tag() {
    return tag;
  }

  /** The body, not copied; null if absent, AMQP's null, or dropped by a {@link BodyLimit}. */
  public byte @Nullable [] content() {
    return content;
  }

  /** Allows {@code getBody} only for text bodies, as needed to read management responses. */
  @Override
  public boolean isBodyAssignableTo(@SuppressWarnings("rawtypes") Class type) {
    return content == null || (tag == BodyReader.TEXT && String.class.equals(type));
  }

  @Override
  protected <T> @Nullable T doGetBody(Class<T> type) {
    return content == null ? null : type.cast(new String(content, StandardCharsets.UTF_8));
  }

  /**
   * Returns this message. The client copies only for local redelivery, which is never used here.
   */
  @Override
  public JmsMessage copy() {
    return this;
  }
}
