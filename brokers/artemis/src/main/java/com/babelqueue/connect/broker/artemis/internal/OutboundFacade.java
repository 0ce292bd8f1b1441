package com.babelqueue.connect.broker.artemis.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.provider.amqp.message.AmqpCodec;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade;
import org.apache.qpid.jms.provider.amqp.message.AmqpWritableBuffer;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.WritableBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing message with arbitrary AMQP body and properties. The client sets id and timestamp
 * when it sends, so the properties section is completed during encoding. For one thread.
 */
public final class OutboundFacade extends AmqpJmsMessageFacade {
  private final byte jmsType;
  private final Consumer<EncoderImpl> body;
  private final ByteBuffer content;
  private final Consumer<Properties> fields;

  private OutboundFacade(
      byte jmsType, Consumer<EncoderImpl> body, ByteBuffer content, Consumer<Properties> fields) {
    this.jmsType = jmsType;
    this.body = body;
    this.content = content;
    this.fields = fields;
  }

  /**
   * Builds a message without sending it.
   *
   * @param jmsType the annotation by which a JMS consumer chooses the message's class
   * @param body writes the body's sections, up to where the content begins
   * @param content the body's remaining bytes; not copied, so do not modify them
   * @param fields changes the properties section after the client has filled it
   */
  public static Message message(
      @Nullable Session session,
      byte jmsType,
      Consumer<EncoderImpl> body,
      ByteBuffer content,
      Consumer<Properties> fields)
      throws JMSException {
    OutboundFacade facade = new OutboundFacade(jmsType, body, content, fields);
    facade.initialize(
        session == null ? null : MessageSections.of(session.createMessage()).connection());
    return new JmsMessage(facade);
  }

  /** Completes the properties section of a message that is never sent, and returns its JMS type. */
  public static byte complete(Message message) {
    OutboundFacade facade = (OutboundFacade) ((JmsMessage) message).getFacade();
    facade.fields.accept(new MessageSections(facade).properties());
    return facade.jmsType;
  }

  @Override
  public byte getJmsMsgType() {
    return jmsType;
  }

  @Override
  public ByteBuf encodeMessage() {
    // Restores the client's message id after encoding: the client tracks unconfirmed sends by id,
    // and a record's id may repeat or be missing.
    Object clientId = getProviderMessageIdObject();
    fields.accept(new MessageSections(this).properties());
    ByteBuf encoded = super.encodeMessage();
    setProviderMessageIdObject(clientId);

    EncoderImpl encoder = AmqpCodec.getEncoder();
    encoder.setByteBuffer(new AmqpWritableBuffer(encoded));
    try {
      body.accept(encoder);
    } finally {
      encoder.setByteBuffer((WritableBuffer) null);
    }
    // Large content is not copied: the client's buffer would grow in powers of two, and be retained
    // until the broker confirms.
    return content.remaining() <= encoded.writableBytes()
        ? encoded.writeBytes(content.duplicate())
        : Unpooled.wrappedBuffer(encoded, Unpooled.wrappedBuffer(content));
  }
}
