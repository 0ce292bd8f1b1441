package com.babelqueue.connect.broker.artemis.internal;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import org.apache.qpid.jms.JmsDestination;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.provider.amqp.AmqpConnection;
import org.apache.qpid.jms.provider.amqp.message.AmqpDestinationHelper;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.jspecify.annotations.Nullable;

/**
 * A view of the AMQP sections behind a JMS message. It is needed because JMS has no content
 * encoding, and cannot distinguish a default from an explicit value. For the thread that owns the
 * message.
 */
public final class MessageSections {
  private static final Method HEADER = getter(AmqpJmsMessageFacade.class, "getHeader");
  private static final Method PROPERTIES = getter(AmqpJmsMessageFacade.class, "getProperties");
  private static final Method CONNECTION = getter(AmqpJmsMessageFacade.class, "getConnection");

  private final AmqpJmsMessageFacade facade;

  MessageSections(AmqpJmsMessageFacade facade) {
    this.facade = facade;
  }

  public static MessageSections of(Message message) {
    return new MessageSections((AmqpJmsMessageFacade) ((JmsMessage) message).getFacade());
  }

  /** Returns a copy of the header section, in which fields with default values are unset. */
  public Header header() {
    return call(HEADER) instanceof Header header ? header : new Header();
  }

  /** The message's properties section, not copied; an empty section if the message has none. */
  public Properties properties() {
    return call(PROPERTIES) instanceof Properties properties ? properties : new Properties();
  }

  /** The message id in its JMS form. */
  public @Nullable String messageId() {
    return facade.getMessageId();
  }

  /** The correlation id in its JMS form. */
  public @Nullable String correlationId() {
    return facade.getCorrelationId();
  }

  /** The subject, which JMS calls the type. */
  public @Nullable String type() {
    return facade.getType();
  }

  public @Nullable Symbol contentType() {
    return facade.getContentType();
  }

  /** The creation time in ms since the epoch; zero for none. */
  public long timestamp() {
    return facade.getTimestamp();
  }

  /** The expiry time in ms since the epoch; zero for none. */
  public long expiration() {
    return facade.getExpiration();
  }

  public int priority() {
    return facade.getPriority();
  }

  public boolean isPersistent() {
    return facade.isPersistent();
  }

  public boolean isRedelivered() {
    return facade.isRedelivered();
  }

  /** The delivery count, starting at 1. */
  public int deliveryCount() {
    return facade.getDeliveryCount();
  }

  public @Nullable String groupId() {
    return facade.getGroupId();
  }

  /** The sequence number within the group; zero for none. */
  public int groupSequence() {
    return facade.getGroupSequence();
  }

  public void setGroupSequence(int sequence) {
    facade.setGroupSequence(sequence);
  }

  public @Nullable JmsDestination replyTo() {
    return facade.getReplyTo();
  }

  public void setReplyTo(JmsDestination destination) {
    facade.setReplyTo(destination);
  }

  /**
   * Whether the annotation marks the reply address as a topic. Without the annotation, the client
   * would guess from the consumer's destination.
   */
  public boolean repliesToTopic() {
    return annotation(AmqpDestinationHelper.JMS_REPLY_TO_TYPE_MSG_ANNOTATION_SYMBOL.toString())
            instanceof Byte kind
        && kind == AmqpDestinationHelper.TOPIC_TYPE;
  }

  public @Nullable Object annotation(String name) {
    return facade.getTracingAnnotation(name);
  }

  public void setAnnotation(String name, Object value) {
    facade.setTracingAnnotation(name, value);
  }

  /** The names of the application properties, sorted. */
  public Set<String> propertyNames() {
    return facade.getApplicationPropertyNames(new TreeSet<>());
  }

  /** An application property in its AMQP type. */
  public @Nullable Object property(String name) throws JMSException {
    return facade.getApplicationProperty(name);
  }

  public void setProperty(String name, @Nullable Object value) throws JMSException {
    facade.setApplicationProperty(name, value);
  }

  @Nullable AmqpConnection connection() {
    return (AmqpConnection) call(CONNECTION);
  }

  private @Nullable Object call(Method getter) {
    try {
      return getter.invoke(facade);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Qpid JMS failed in " + getter.getName(), e);
    }
  }

  static Method getter(Class<?> type, String name) {
    try {
      Method getter = type.getDeclaredMethod(name);
      getter.setAccessible(true);
      return getter;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("This version of Qpid JMS has no method " + name, e);
    }
  }
}
