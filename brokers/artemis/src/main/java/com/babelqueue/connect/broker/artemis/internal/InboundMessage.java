package com.babelqueue.connect.broker.artemis.internal;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.message.facade.JmsBytesMessageFacade;
import org.jspecify.annotations.Nullable;

/**
 * A received message with the only copy of its body. The client holds on to a message until it is
 * settled, and its own classes would give out a second copy. Made on the client's thread, and then
 * for the thread that receives it.
 */
public final class InboundMessage extends JmsMessage {
  private byte tag;
  private byte @Nullable [] content;

  /**
   * @param decoded by a {@link BodyReader}; loses its body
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
      throw new IllegalStateException("the client does not give out the body", e);
    }
    tagged.clearBody();
  }

  /** What {@link #content} is, as one of the tags of {@link BodyReader}. */
  public byte tag() {
    return tag;
  }

  /**
   * The body, not copied; null for none, for AMQP's null, and where a {@link BodyLimit} said so.
   */
  public byte @Nullable [] content() {
    return content;
  }

  /** JMS' own way to the body serves only text, which the management address answers with. */
  @Override
  public boolean isBodyAssignableTo(@SuppressWarnings("rawtypes") Class type) {
    return content == null || (tag == BodyReader.TEXT && String.class.equals(type));
  }

  @Override
  protected <T> @Nullable T doGetBody(Class<T> type) {
    return content == null ? null : type.cast(new String(content, StandardCharsets.UTF_8));
  }

  /** The client gives out copies so that it can deliver again by itself, which we never ask for. */
  @Override
  public JmsMessage copy() {
    return this;
  }
}
