package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.amqp.internal.WholeCharacters;
import com.babelqueue.connect.broker.artemis.internal.BodyLimit;
import com.babelqueue.connect.broker.artemis.internal.BodyReader;
import com.babelqueue.connect.broker.artemis.internal.InboundMessage;
import com.babelqueue.connect.broker.artemis.internal.JmsTypes;
import com.babelqueue.connect.broker.artemis.internal.LargeMessageFilter;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.artemis.internal.SectionReader;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeText;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.AMQPDefinedTypes;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.jspecify.annotations.Nullable;

/**
 * Converts a received message's body, of any type, to bytes (ART-7).
 *
 * <p>An AMQP string becomes UTF-8. Bytes stay unchanged under any content type, as does the
 * serialized Java object of an ObjectMessage: nothing is ever deserialized. A map or a list becomes
 * JSON, and any other value becomes text. A value that is too large or cannot be decoded stays in
 * AMQP's encoding.
 */
public final class ArtemisBody {

  /** The header that names the type of a body that is neither text nor bytes. */
  public static final String TYPE_HEADER = ArtemisBinding.BROKER + ".body.type";

  /** The largest value to decode, in bytes. Decoding may take many times as much memory. */
  private static final int MAX_DECODED_BYTES = 2 << 20;

  /** The property that a Core client sets on a message that it has compressed. */
  private static final String COMPRESSED = "_AMQ_LARGE_COMPRESSED";

  private static final String TRUE_SIZE = "_AMQ_LARGE_SIZE";

  /** The prefix of the error text that Artemis sends in place of an untyped Core message's body. */
  private static final String NOT_CONVERTED = "Conversion to AMQP error: ";

  private byte @Nullable [] bytes;
  private byte @Nullable [] received;
  private long size;
  private BodyKind kind = BodyKind.NULL;

  /** The decoded map, list or single value, with its types; null for other bodies. */
  private @Nullable Object value;

  private @Nullable String damage;

  private ArtemisBody() {}

  /**
   * Reads a body.
   *
   * @param message a message received on a connection from {@link ArtemisConnections}
   */
  public static ArtemisBody of(Message message) {
    ArtemisBody body = new ArtemisBody();
    InboundMessage inbound = (InboundMessage) message;
    byte[] content = inbound.content();
    if (content != null) {
      body.read(inbound, content);
    }
    try {
      body.checkConversion(message);
    } catch (JMSException e) {
      throw new IllegalStateException("Qpid JMS failed to read the message's properties", e);
    }
    return body;
  }

  private void read(InboundMessage message, byte[] content) {
    bytes = content;
    received = content;
    size = content.length;
    byte tag = message.tag();
    if (tag == BodyReader.TEXT) {
      kind = BodyKind.TEXT;
    } else if (tag == BodyReader.ENCODED) {
      kind = BodyKind.AMQP;
      if (content.length <= MAX_DECODED_BYTES) {
        convert(content);
      }
    } else if (tag == BodyReader.BINARY_VALUE) {
      kind = BodyKind.VALUE;
      value = content;
    } else {
      kind = isObject(MessageSections.of(message)) ? BodyKind.OBJECT : BodyKind.BYTES;
    }
  }

  private static boolean isObject(MessageSections sections) {
    return sections.annotation(SectionReader.CLAIMED_TYPE) instanceof Byte claimed
        ? claimed == JmsTypes.OBJECT_MESSAGE
        : JmsTypes.SERIALIZED_JAVA_OBJECT.equals(sections.contentType());
  }

  private void convert(byte[] sections) {
    try {
      Section section = decode(sections);
      Object decoded =
          section instanceof AmqpValue single
              ? single.getValue()
              : ((AmqpSequence) section).getValue();
      if (decoded instanceof Symbol symbol
          && symbol.toString().startsWith(LargeMessageFilter.OMITTED)) {
        size = Long.parseLong(symbol.toString().substring(LargeMessageFilter.OMITTED.length()));
        damage = "its body was not loaded";
        return;
      }
      Object typed =
          AmqpValues.STANDARD.keepsShape(decoded) ? AmqpValues.STANDARD.typed(decoded) : null;
      if (typed != null) {
        bytes = NativeText.of(typed).getBytes(StandardCharsets.UTF_8);
        value = typed;
        kind =
            section instanceof AmqpSequence
                ? BodyKind.SEQUENCE
                : typed instanceof Map
                    ? BodyKind.MAP
                    : typed instanceof List ? BodyKind.LIST : BodyKind.VALUE;
      }
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      // The undecodable body stays in AMQP's encoding, so no data is lost.
    }
  }

  static DecoderImpl decoder(ByteBuffer encoded) {
    DecoderImpl decoder = new DecoderImpl();
    AMQPDefinedTypes.registerAllTypes(decoder, new EncoderImpl(decoder));
    WholeCharacters.install(decoder);
    decoder.setByteBuffer(encoded);
    return decoder;
  }

  /** Decodes a single value section, or merges all sequence sections into one. */
  private static Section decode(byte[] sections) {
    ByteBuffer buffer = ByteBuffer.wrap(sections);
    DecoderImpl decoder = decoder(buffer);
    List<Object> items = new ArrayList<>();
    while (buffer.hasRemaining()) {
      Object section = decoder.readObject();
      if (section instanceof AmqpValue single && !buffer.hasRemaining()) {
        return single;
      }
      List<?> sequence = ((AmqpSequence) section).getValue();
      items.addAll(sequence);
    }
    return new AmqpSequence(items);
  }

  /**
   * Detects bodies that Artemis damaged when converting a Core message. Artemis truncates or
   * zero-pads a decompressed body to the compressed length.
   */
  private void checkConversion(Message message) throws JMSException {
    MessageSections sections = MessageSections.of(message);
    if (!(sections.annotation(SectionReader.CLAIMED_TYPE) instanceof Byte claimed)) {
      return;
    }
    long trueSize = sections.property(TRUE_SIZE) instanceof Long known ? known : -1;
    if (claimed == JmsTypes.MESSAGE) {
      String text = kind == BodyKind.TEXT ? message.getBody(String.class) : null;
      if (text == null ? (bytes == null && trueSize > 0) : text.startsWith(NOT_CONVERTED)) {
        damage =
            "Artemis cannot convert the body of a Core message without a type; send the message as text or"
                + " bytes";
      }
    } else if (claimed == JmsTypes.BYTES_MESSAGE
        && Boolean.TRUE.equals(sections.property(COMPRESSED))
        && bytes != null
        && trueSize >= 0) {
      restoreLength(bytes, trueSize);
    }
  }

  private void restoreLength(byte[] converted, long trueSize) {
    if (size < trueSize) {
      damage =
          "Artemis delivers only "
              + size
              + " of its "
              + trueSize
              + " bytes over AMQP; read the message with a Core client, and turn compressLargeMessage off"
              + " on its producer";
    } else if (damage == null
        && IntStream.range((int) trueSize, converted.length).allMatch(i -> converted[i] == 0)) {
      bytes = Arrays.copyOf(converted, (int) trueSize);
    }
  }

  /** Returns the body; null if the message has none, or its body is AMQP's null. */
  public byte @Nullable [] bytes() {
    return bytes;
  }

  /** The body's size in bytes as the broker sent it, even if the body was not loaded. */
  public long size() {
    return size;
  }

  /** The body's size in bytes before any conversion, as passed to {@link BodyLimit#keeps}. */
  public int receivedSize() {
    return received == null ? 0 : received.length;
  }

  /** Whether {@link #bytes} is the message's array rather than a copy. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isShared() {
    return bytes == received;
  }

  /** The value of {@link #TYPE_HEADER}: map, list, value or amqp; null for other bodies. */
  public @Nullable String type() {
    return switch (kind) {
      case MAP, LIST, AMQP -> kind.toString();
      case SEQUENCE -> BodyKind.LIST.toString();
      case VALUE -> value instanceof byte[] ? null : kind.toString();
      case TEXT, BYTES, NULL, OBJECT -> null;
    };
  }

  /** Adds the body's kind, and the types of the body's values, to a message's properties. */
  public MessageProperties.Builder describe(MessageProperties.Builder properties) {
    return value == null
        ? properties.set(MessageProperty.BODY_KIND, kind)
        : properties.bodyValue(kind, value);
  }

  /** Why the body differs from what the producer sent; null if it is intact. */
  public @Nullable String damage() {
    return damage;
  }
}
