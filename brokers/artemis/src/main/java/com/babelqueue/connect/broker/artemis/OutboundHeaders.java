package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.logging.EscapingLogger;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes headers as JMS properties: the counterpart of {@link ArtemisHeaders}.
 *
 * <p>Headers that JMS cannot carry are dropped, so that the message is still sent: names that
 * {@link PropertyNames} cannot map, non-text values with {@code message.format=babelqueue}, and the
 * second of two headers that map to the same name. Drops are counted, and the first {@value
 * #MAX_LOGGED_NAMES} names are logged once each. For one thread, except {@link #getDropped()}.
 */
public final class OutboundHeaders implements OutboundHeadersMXBean {
  private static final EscapingLogger LOG = EscapingLogger.of(OutboundHeaders.class);

  /**
   * The most header names to log. Names are untrusted input and must not flood memory or the log.
   */
  private static final int MAX_LOGGED_NAMES = 100;

  private final Set<String> loggedNames = new HashSet<>();

  private final AtomicLong dropped = new AtomicLong();

  @Override
  public long getDropped() {
    return dropped.get();
  }

  /** Sets the headers of a raw-format message without renaming them, since AMQP allows any name. */
  void writeUnchanged(Message message, List<NativeHeader> headers) throws JMSException {
    Set<String> used = new HashSet<>();
    for (NativeHeader header : headers) {
      if (setsGroupSequence(message, header)) {
        continue;
      }
      if (PropertyNames.isOfBroker(header.name())) {
        drop(header, "the name is reserved by the broker or the client");
      } else {
        set(message, ArtemisHeaders.propertyName(header.name()), header, used);
      }
    }
  }

  /**
   * Sets headers under names that JMS allows.
   *
   * @param typed false for {@code message.format=babelqueue}, which carries only text
   * @param taken the property names of envelope fields, which take precedence (HDR-3)
   */
  void write(Message message, List<NativeHeader> all, boolean typed, Collection<String> taken)
      throws JMSException {
    List<NativeHeader> headers = new ArrayList<>(all.size());
    for (NativeHeader header : all) {
      if (setsGroupSequence(message, header)) {
        continue;
      }
      if (typed || header.value() instanceof String) {
        headers.add(header);
      } else {
        drop(header, "its value is not text; set message.format=auto to carry the header");
      }
    }
    Set<String> used = new HashSet<>(taken);
    for (NativeHeader header : headers) {
      // Names that need no change take precedence.
      if (header.name().equals(PropertyNames.of(header.name()))) {
        set(message, header.name(), header, used);
      }
    }
    for (NativeHeader header : headers) {
      String name = PropertyNames.of(header.name());
      if (name == null) {
        drop(header, "the name is invalid or reserved in JMS");
      } else if (!name.equals(header.name())) {
        set(message, name, header, used);
      }
    }
  }

  private static boolean setsGroupSequence(Message message, NativeHeader header) {
    if (header.name().equals(ArtemisHeaders.GROUP_SEQUENCE)
        && header.value() instanceof Integer sequence) {
      MessageSections.of(message).setGroupSequence(sequence);
      return true;
    }
    return false;
  }

  private void set(Message message, String name, NativeHeader header, Set<String> used)
      throws JMSException {
    if (!used.add(name)) {
      drop(header, "property " + name + " is taken by another header or envelope field");
    } else {
      Object value = AmqpValues.STANDARD.amqp(header.value());
      MessageSections.of(message)
          .setProperty(
              name, value instanceof String text ? ArtemisProjection.writable(text) : value);
    }
  }

  private void drop(NativeHeader header, String why) {
    dropped.incrementAndGet();
    if (loggedNames.size() < MAX_LOGGED_NAMES && loggedNames.add(header.name())) {
      LOG.warn("Header {} is not sent to Artemis: {}", header.name(), why);
    }
  }
}
