package com.babelqueue.connect.broker.amqp.internal;

import com.babelqueue.connect.broker.client.Interception;
import com.babelqueue.connect.broker.message.LabeledValue;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.PrimitiveTypeEncoding;

/**
 * Makes a decoder read all 32 bits of an AMQP char. The library keeps the lower 16, which turns an
 * emoji into a different character. Stateless.
 */
public final class WholeCharacters {
  private WholeCharacters() {}

  /**
   * Patches a decoder to return a {@link LabeledValue} for a character that no Java char can hold.
   */
  public static void install(DecoderImpl decoder) {
    Object[] encodings = encodings(decoder);
    Object usual = encodings[EncodingCodes.CHAR];
    if (usual instanceof Proxy) {
      // Already installed: connections that share a thread also share its decoder.
      return;
    }
    encodings[EncodingCodes.CHAR] =
        Interception.of(
            PrimitiveTypeEncoding.class,
            (PrimitiveTypeEncoding<?>) usual,
            Map.of(
                "readValue", none -> character(decoder.getBuffer().getInt()),
                // These two replacements make the decoder read a char array item by item.
                "encodesJavaPrimitive", none -> false,
                "getTypeClass", none -> Object.class));
  }

  /**
   * Returns the character, or the code point's number if it is not a Unicode character, as for a
   * surrogate.
   */
  private static Object character(int codePoint) {
    if (!Character.isValidCodePoint(codePoint)
        || Character.getType(codePoint) == Character.SURROGATE) {
      return Integer.toUnsignedLong(codePoint);
    }
    return Character.isBmpCodePoint(codePoint)
        ? (Object) (char) codePoint
        : new LabeledValue("char", Character.toString(codePoint));
  }

  private static Object[] encodings(DecoderImpl decoder) {
    try {
      Field field = DecoderImpl.class.getDeclaredField("_constructors");
      field.setAccessible(true);
      return (Object[]) field.get(decoder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "This version of Proton-J has no table of encodings (DecoderImpl._constructors); use the version that the plugin jar bundles",
          e);
    }
  }
}
