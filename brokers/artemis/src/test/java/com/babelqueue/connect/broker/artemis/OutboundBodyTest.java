package com.babelqueue.connect.broker.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.artemis.ArtemisProjection.Fields;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.HeaderText;
import io.netty.buffer.ByteBuf;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.Arrays;
import java.util.List;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.provider.amqp.AmqpConnection;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsBytesMessageFacade;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsTextMessageFacade;
import org.apache.qpid.jms.provider.amqp.message.AmqpReadableBuffer;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.engine.impl.FrameWriterBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/** We write text and bytes ourselves, so the whole message is held against the client's own. */
class OutboundBodyTest {
  private static final int FRAME = 700;

  @ParameterizedTest
  @NullSource
  @EnumSource(names = {"TEXT", "BYTES"})
  void theMessageIsTheClientsOwnByteForByte(BodyKind kind) throws Exception {
    for (byte[] body : TextSamples.all()) {
      String text = kind == BodyKind.BYTES ? null : HeaderText.of(body);

      byte[] ours = framed(encoded(ours(body, kind)));

      byte[] clients = framed(encoded(clients(body, text)));
      assertThat(Arrays.mismatch(ours, clients)).as("%d bytes", body.length).isEqualTo(-1);
    }
  }

  @Test
  void aLargeBodyIsSentFromTheRecordsArray() throws Exception {
    byte[] body = new byte[20_000];
    ByteBuf encoded = encoded(ours(body, BodyKind.TEXT));

    body[body.length - 1] = 'z';

    assertThat(framed(encoded)).endsWith((byte) 0, (byte) 'z');
  }

  private static Message ours(byte[] body, BodyKind kind) throws JMSException {
    MessageProperties properties =
        MessageProperties.NONE.toBuilder().set(MessageProperty.BODY_KIND, kind).build();
    MessageHead head = new MessageHead(properties, List.of(new NativeHeader("tenant", "7")));
    return new ArtemisProjection(new OutboundHeaders())
        .message(null, body, new Fields(null, 0, head, false, null, null));
  }

  private static Message clients(byte[] body, String text) throws Exception {
    AmqpJmsMessageFacade facade =
        text == null ? new AmqpJmsBytesMessageFacade() : new AmqpJmsTextMessageFacade();
    facade.initialize((AmqpConnection) null);
    if (facade instanceof AmqpJmsBytesMessageFacade bytes) {
      bytes.getOutputStream().write(body);
      bytes.reset();
      bytes.setContentType(Symbol.valueOf("application/octet-stream"));
    } else {
      ((AmqpJmsTextMessageFacade) facade).setText(text);
    }
    facade.setApplicationProperty("tenant", "7");
    return facade.asJmsMessage();
  }

  /** With what the client sets when it sends. */
  private static ByteBuf encoded(Message message) throws JMSException {
    message.setJMSPriority(7);
    message.setJMSMessageID("ID:1");
    message.setJMSTimestamp(1_000);
    return (ByteBuf) ((JmsMessage) message).getFacade().encodeMessage();
  }

  /** Read as the client reads it, frame by frame. */
  private static byte[] framed(ByteBuf encoded) {
    ReadableBuffer payload = new AmqpReadableBuffer(encoded.duplicate());
    FrameWriterBuffer frames = new FrameWriterBuffer();
    int end = payload.limit();
    while (payload.hasRemaining()) {
      frames.put(payload.limit(Math.min(end, payload.position() + FRAME)));
      payload.limit(end);
    }
    return Arrays.copyOf(frames.array(), frames.position());
  }
}
