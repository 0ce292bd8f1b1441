package com.babelqueue.connect.broker.artemis.internal;

import org.apache.qpid.jms.provider.amqp.message.AmqpMessageSupport;
import org.apache.qpid.proton.amqp.Symbol;

/** The annotation values and content types by which a JMS consumer chooses a message's class. */
public final class JmsTypes {
  public static final byte MESSAGE = AmqpMessageSupport.JMS_MESSAGE;
  public static final byte OBJECT_MESSAGE = AmqpMessageSupport.JMS_OBJECT_MESSAGE;
  public static final byte MAP_MESSAGE = AmqpMessageSupport.JMS_MAP_MESSAGE;
  public static final byte BYTES_MESSAGE = AmqpMessageSupport.JMS_BYTES_MESSAGE;
  public static final byte STREAM_MESSAGE = AmqpMessageSupport.JMS_STREAM_MESSAGE;
  public static final byte TEXT_MESSAGE = AmqpMessageSupport.JMS_TEXT_MESSAGE;

  public static final Symbol OCTET_STREAM = AmqpMessageSupport.OCTET_STREAM_CONTENT_TYPE;
  public static final Symbol SERIALIZED_JAVA_OBJECT =
      AmqpMessageSupport.SERIALIZED_JAVA_OBJECT_CONTENT_TYPE;

  private JmsTypes() {}
}
