package com.babelqueue.connect.broker.artemis.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.artemis.TextSamples;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.codec.AMQPDefinedTypes;
import org.apache.qpid.proton.codec.CompositeReadableBuffer;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** We read text ourselves, so what counts as text is held against the client's own decoder. */
class BodyReaderTest {
  private static final byte[] FOOTER = HexFormat.of().parseHex("005378c10100");

  private final DecoderImpl clients = decoder(false);
  private final DecoderImpl ours = decoder(true);

  @Test
  void textIsWhatTheClientDecodesAndAllElseStaysItsBytes() {
    int texts = 0;
    for (byte[] body : TextSamples.all()) {
      texts += compare(body, false) ? 1 : 0;
      if (body.length < 256) {
        compare(body, true);
      }
    }
    assertThat(texts).isEqualTo(2_216);
  }

  @ParameterizedTest
  @CsvSource({
    "005377a1056162, 006162", // Shorter than it says.
    "005377b1000000056162, 006162",
    "005377a101c3005377a101a9, 00c3a9", // Two halves of a character.
    "005375a00161005375a00162, 006162",
    "005377a00161, 0261"
  })
  void whatIsNoWholeStringIsNoText(String sections, String tagged) {
    ours.setBuffer(new CompositeReadableBuffer().append(HexFormat.of().parseHex(sections)));

    assertThat(((AmqpValue) ours.readObject()).getValue())
        .isEqualTo(new Binary(HexFormat.of().parseHex(tagged)));
  }

  /** Whether it is text. */
  private boolean compare(byte[] body, boolean str8) {
    String text;
    try {
      clients.setBuffer(message(body, str8));
      text = (String) ((AmqpValue) clients.readObject()).getValue();
    } catch (IllegalArgumentException e) {
      text = null;
    }
    ours.setBuffer(message(body, str8));

    Object read = ((AmqpValue) ours.readObject()).getValue();

    ByteBuffer expected =
        ByteBuffer.allocate(1 + body.length)
            .put(text == null ? BodyReader.BYTES : BodyReader.TEXT)
            .put(text == null ? body : text.getBytes(UTF_8));
    assertThat(read).isEqualTo(new Binary(expected.array()));
    assertThat(ours.readObject()).isInstanceOf(Footer.class);
    return text != null;
  }

  private static CompositeReadableBuffer message(byte[] body, boolean str8) {
    ByteBuffer message = ByteBuffer.allocate((str8 ? 5 : 8) + body.length + FOOTER.length);
    message.put(new byte[] {0, EncodingCodes.SMALLULONG, BodyReader.VALUE});
    if (str8) {
      message.put(EncodingCodes.STR8).put((byte) body.length);
    } else {
      message.put(EncodingCodes.STR32).putInt(body.length);
    }
    return new CompositeReadableBuffer().append(message.put(body).put(FOOTER).array());
  }

  private static DecoderImpl decoder(boolean tolerant) {
    DecoderImpl decoder = new DecoderImpl();
    EncoderImpl encoder = new EncoderImpl(decoder);
    AMQPDefinedTypes.registerAllTypes(decoder, encoder);
    if (tolerant) {
      SectionReader.install(decoder, encoder);
    }
    return decoder;
  }
}
