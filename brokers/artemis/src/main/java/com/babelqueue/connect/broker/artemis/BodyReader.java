package com.babelqueue.connect.broker.artemis;

import java.io.ByteArrayOutputStream;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.FastPathDescribedTypeConstructor;
import org.jspecify.annotations.Nullable;

/**
 * Reads a message's body whole, where the client keeps the last of several sections only.
 *
 * <p>Text stays text. Everything else becomes the bytes of one data section: data sections one
 * after the other, and any other value in AMQP's own encoding. Nothing is looked into, so that no
 * nesting is too deep.
 *
 * <p>For the thread of its decoder.
 */
final class BodyReader implements FastPathDescribedTypeConstructor<Section> {
  static final int DATA = 0x75;
  static final int SEQUENCE = 0x76;
  static final int VALUE = 0x77;

  /** That of the connection whose bytes this thread decodes; connections may share a thread. */
  static final ThreadLocal<BodyLimit> LIMIT = ThreadLocal.withInitial(() -> bytes -> true);

  /** The most bytes before a value that say its type and length. */
  private static final int PREFIX = 5;

  private final DecoderImpl decoder;
  private final int kind;

  /**
   * @param kind the code of the sections to read
   */
  BodyReader(DecoderImpl decoder, int kind) {
    this.decoder = decoder;
    this.kind = kind;
  }

  @Override
  public Section readValue() {
    int from = decoder.getBuffer().position();
    Section body = read();
    int bytes = decoder.getBuffer().position() - from - PREFIX;
    return bytes <= 0 || LIMIT.get().keeps(bytes) ? body : new Data(null);
  }

  private Section read() {
    if (kind == VALUE && isNullOrText()) {
      int from = decoder.getBuffer().position();
      try {
        return new AmqpValue(decoder.readString());
      } catch (RuntimeException e) {
        // Text that is no UTF-8 stays the bytes that it is.
        decoder.getBuffer().position(from);
      }
    }
    Binary first = next();
    if (!isFollowed()) {
      return new Data(first);
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    append(all, first);
    while (isFollowed()) {
      decoder.readConstructor();
      append(all, next());
    }
    return new Data(new Binary(all.toByteArray()));
  }

  private boolean isNullOrText() {
    byte encoding = decoder.getBuffer().get(decoder.getBuffer().position());
    return encoding == EncodingCodes.NULL
        || encoding == EncodingCodes.STR8
        || encoding == EncodingCodes.STR32;
  }

  private boolean isFollowed() {
    return decoder.getBuffer().hasRemaining() && decoder.peekConstructor() == this;
  }

  private static void append(ByteArrayOutputStream all, @Nullable Binary part) {
    if (part != null) {
      all.write(part.getArray(), part.getArrayOffset(), part.getLength());
    }
  }

  /** Null for a section without a value. */
  private @Nullable Binary next() {
    byte[] value = SectionReader.encoded(decoder);
    return switch (value[0]) {
      case EncodingCodes.NULL -> null;
      case EncodingCodes.VBIN8, EncodingCodes.STR8 -> new Binary(value, 2, value.length - 2);
      case EncodingCodes.VBIN32, EncodingCodes.STR32 -> new Binary(value, 5, value.length - 5);
      default -> {
        byte[] section = new byte[value.length + 3];
        section[1] = EncodingCodes.SMALLULONG;
        section[2] = (byte) kind;
        System.arraycopy(value, 0, section, 3, value.length);
        yield new Binary(section);
      }
    };
  }

  @Override
  public void skipValue() {
    decoder.readConstructor().skipValue();
  }

  @Override
  public boolean encodesJavaPrimitive() {
    return false;
  }

  @Override
  public Class<Section> getTypeClass() {
    return Section.class;
  }
}
