package com.babelqueue.connect.broker.artemis.internal;

import com.babelqueue.connect.broker.amqp.internal.WholeCharacters;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.qpid.jms.provider.amqp.message.AmqpMessageSupport;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.FastPathDescribedTypeConstructor;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.codec.messaging.FastPathApplicationPropertiesType;
import org.apache.qpid.proton.codec.messaging.FastPathDeliveryAnnotationsType;
import org.apache.qpid.proton.codec.messaging.FastPathFooterType;
import org.apache.qpid.proton.codec.messaging.FastPathMessageAnnotationsType;
import org.apache.qpid.proton.codec.messaging.FastPathPropertiesType;

/**
 * Reads a non-body section with the client's decoder, and substitutes a placeholder section if
 * decoding fails. The client would silently return an undecodable message as undeliverable, or
 * close the connection.
 *
 * <p>Used only by the thread that runs the client's decoder.
 *
 * @param <V> the section's type
 */
public final class SectionReader<V> implements FastPathDescribedTypeConstructor<V> {
  /** The property that holds the encoded application properties if they are not valid AMQP. */
  static final String UNREADABLE = "amqp_application_properties";

  /**
   * The annotation that preserves the sender's JMS message type; see {@link #forgetMessageType}.
   */
  public static final String CLAIMED_TYPE = "x-opt-bq-claimed-type";

  private final DecoderImpl decoder;
  private final FastPathDescribedTypeConstructor<V> delegate;
  private final Function<Binary, V> substitute;
  private final Consumer<V> correction;

  private SectionReader(
      DecoderImpl decoder,
      FastPathDescribedTypeConstructor<V> delegate,
      Function<Binary, V> substitute,
      Consumer<V> correction) {
    this.decoder = decoder;
    this.delegate = delegate;
    this.substitute = substitute;
    this.correction = correction;
  }

  /**
   * Sets up a decoder to tolerate malformed messages.
   *
   * @param encoder the encoder paired with the decoder
   */
  static void install(DecoderImpl decoder, EncoderImpl encoder) {
    WholeCharacters.install(decoder);
    register(
        decoder,
        0x71,
        "delivery-annotations:map",
        new SectionReader<>(
            decoder,
            new FastPathDeliveryAnnotationsType(encoder),
            raw -> new DeliveryAnnotations(new HashMap<>()),
            section -> {}));
    register(
        decoder,
        0x72,
        "message-annotations:map",
        new SectionReader<>(
            decoder,
            new FastPathMessageAnnotationsType(encoder),
            raw -> new MessageAnnotations(new HashMap<>()),
            SectionReader::forgetMessageType));
    register(
        decoder,
        0x73,
        "properties:list",
        new SectionReader<>(
            decoder, new FastPathPropertiesType(encoder), raw -> new Properties(), section -> {}));
    register(
        decoder,
        0x74,
        "application-properties:map",
        new SectionReader<>(
            decoder,
            new FastPathApplicationPropertiesType(encoder),
            raw -> new ApplicationProperties(new HashMap<>(Map.of(UNREADABLE, raw))),
            section -> {}));
    register(
        decoder,
        0x78,
        "footer:map",
        new SectionReader<>(
            decoder,
            new FastPathFooterType(encoder),
            raw -> new Footer(new HashMap<>()),
            section -> {}));
    register(decoder, BodyReader.DATA, "data:binary", new BodyReader(decoder, BodyReader.DATA));
    register(
        decoder,
        BodyReader.SEQUENCE,
        "amqp-sequence:list",
        new BodyReader(decoder, BodyReader.SEQUENCE));
    register(decoder, BodyReader.VALUE, "amqp-value:*", new BodyReader(decoder, BodyReader.VALUE));
  }

  private static void register(
      DecoderImpl decoder, int code, String name, FastPathDescribedTypeConstructor<?> reader) {
    decoder.register(UnsignedLong.valueOf(code), reader);
    decoder.register(Symbol.valueOf("amqp:" + name), reader);
  }

  /**
   * Moves the JMS type to {@link #CLAIMED_TYPE}, since the client fails if the body does not match
   * the declared type.
   */
  private static void forgetMessageType(MessageAnnotations section) {
    if (section.getValue() != null) {
      section
          .getValue()
          .put(
              Symbol.valueOf(CLAIMED_TYPE),
              section.getValue().remove(AmqpMessageSupport.JMS_MSG_TYPE));
    }
  }

  @Override
  public V readValue() {
    int from = decoder.getBuffer().position();
    try {
      V section = delegate.readValue();
      correction.accept(section);
      return section;
    } catch (RuntimeException | StackOverflowError e) {
      decoder.getBuffer().position(from);
      return substitute.apply(Binary.copy(encoded(decoder)));
    }
  }

  /**
   * Consumes the next value without decoding it.
   *
   * @return the encoded value, possibly a view of the message's array; the rest of the buffer if
   *     its size cannot be read
   */
  static Binary encoded(DecoderImpl decoder) {
    ReadableBuffer buffer = decoder.getBuffer();
    int from = buffer.position();
    int to;
    try {
      decoder.readConstructor().skipValue();
      to = buffer.position();
    } catch (RuntimeException | StackOverflowError e) {
      to = buffer.limit();
    }
    buffer.position(from);
    if (buffer.hasArray()) {
      Binary view = new Binary(buffer.array(), buffer.arrayOffset() + from, to - from);
      buffer.position(to);
      return view;
    }
    byte[] value = new byte[to - from];
    buffer.get(value);
    return new Binary(value);
  }

  @Override
  public void skipValue() {
    delegate.skipValue();
  }

  @Override
  public boolean encodesJavaPrimitive() {
    return false;
  }

  @Override
  public Class<V> getTypeClass() {
    return delegate.getTypeClass();
  }
}
