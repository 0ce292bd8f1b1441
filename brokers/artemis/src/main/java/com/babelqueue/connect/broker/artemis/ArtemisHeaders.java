package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.AttemptsRule;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts AMQP application properties (JMS properties) to the plain types of {@link NativeHeader},
 * using {@link AmqpValues}.
 *
 * <p>JMS allows no hyphen in a name, so {@code bq-replay-bypass} travels as {@code
 * bq_replay_bypass} and is renamed back (HDR-11). Other names keep their underscores, since the
 * producer may have chosen them. Stateless; for any thread.
 */
public final class ArtemisHeaders {
  /**
   * The group sequence number: a property in JMS, a field in AMQP. A value of -1 closes the group.
   */
  static final String GROUP_SEQUENCE = "JMSXGroupSeq";

  private static final Map<String, String> ORIGINAL_NAMES =
      Map.of("bq_replay_bypass", "bq-replay-bypass");

  private ArtemisHeaders() {}

  /**
   * Reads a message's properties.
   *
   * @param message a received message
   * @return the headers sorted by name, since AMQP keeps no order
   */
  public static List<NativeHeader> read(Message message) {
    return read(message, AmqpValues::plain);
  }

  /** Reads a message's properties with their exact types, plus its group sequence number. */
  public static List<NativeHeader> typed(Message message) {
    List<NativeHeader> headers = read(message, AmqpValues.STANDARD::typed);
    int sequence = MessageSections.of(message).groupSequence();
    if (sequence != 0) {
      headers.removeIf(header -> header.name().equals(GROUP_SEQUENCE));
      headers.add(new NativeHeader(GROUP_SEQUENCE, sequence));
    }
    return headers;
  }

  private static List<NativeHeader> read(
      Message message, Function<@Nullable Object, @Nullable Object> convert) {
    MessageSections sections = MessageSections.of(message);
    List<NativeHeader> headers = new ArrayList<>();
    for (String name : sections.propertyNames()) {
      Object value = property(sections, name);
      // The broker adds a null delivery count to each message that it converts from Core or STOMP.
      if (value != null || !name.equals(AttemptsRule.ARTEMIS_JMS.countHeader())) {
        headers.add(
            new NativeHeader(ORIGINAL_NAMES.getOrDefault(name, name), convert.apply(value)));
      }
    }
    return headers;
  }

  /** Returns the property name that {@link #read} maps to this header name. */
  static String propertyName(String header) {
    String name = header.replace('-', '_');
    return header.equals(ORIGINAL_NAMES.get(name)) ? name : header;
  }

  /** Returns a property's value; null if it has none or cannot be read. */
  private static @Nullable Object property(MessageSections sections, String name) {
    try {
      return sections.property(name);
    } catch (JMSException e) {
      return null;
    }
  }
}
