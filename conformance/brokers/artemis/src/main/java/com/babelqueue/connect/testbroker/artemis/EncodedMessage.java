package com.babelqueue.connect.testbroker.artemis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.apache.qpid.jms.JmsDestination;
import org.apache.qpid.jms.message.JmsBytesMessage;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsBytesMessageFacade;

/** A message in AMQP's own encoding, such as no JMS client would write. */
public final class EncodedMessage extends AmqpJmsBytesMessageFacade {
  private static final int DATA = 0x75;
  private static final int APPLICATION_PROPERTIES = 0x74;
  private static final int PROPERTIES = 0x73;
  private static final int VALUE = 0x77;

  private final byte[] sections;

  private EncodedMessage(byte[] sections) {
    this.sections = sections;
  }

  /** A message of these sections. */
  public static JmsBytesMessage of(byte[]... sections) {
    return new JmsBytesMessage(new EncodedMessage(join(sections)));
  }

  /** A data section. */
  public static byte[] data(byte[] content) {
    byte[] length = ByteBuffer.allocate(4).putInt(content.length).array();
    return join(section(DATA), new byte[] {(byte) 0xb0}, length, content);
  }

  /** Properties with a content type and a content encoding, each of fewer than 100 bytes. */
  public static byte[] content(String type, String encoding) {
    byte[] list =
        join(new byte[] {8, 0x40, 0x40, 0x40, 0x40, 0x40, 0x40}, symbol(type), symbol(encoding));
    return join(section(PROPERTIES), new byte[] {(byte) 0xc0, (byte) list.length}, list);
  }

  private static byte[] symbol(String text) {
    return join(new byte[] {(byte) 0xa3, (byte) text.length()}, text.getBytes(US_ASCII));
  }

  /** Application properties with one text, of fewer than 100 bytes. */
  public static byte[] property(String name, byte[] text) {
    byte[] map =
        join(
            new byte[] {2, (byte) 0xa1, (byte) name.length()},
            name.getBytes(US_ASCII),
            new byte[] {(byte) 0xa1, (byte) text.length},
            text);
    return join(section(APPLICATION_PROPERTIES), new byte[] {(byte) 0xc1, (byte) map.length}, map);
  }

  /** A value of lists in each other. */
  public static byte[] nestedLists(int depth) {
    ByteBuffer lists = ByteBuffer.allocate(9 * depth + 1);
    for (int left = depth; left > 0; left--) {
      lists.put((byte) 0xd0).putInt(9 * (left - 1) + 1 + 4).putInt(1);
    }
    lists.put((byte) 0x45);
    return join(section(VALUE), lists.array());
  }

  private static byte[] section(int code) {
    return new byte[] {0, 0x53, (byte) code};
  }

  static byte[] join(byte[]... parts) {
    ByteBuf all = Unpooled.wrappedBuffer(parts);
    byte[] joined = new byte[all.readableBytes()];
    all.readBytes(joined);
    return joined;
  }

  @Override
  public void setDestination(JmsDestination destination) {
    // The sections say all that there is.
  }

  @Override
  public void onSend(long timeToLive) {
    // The same.
  }

  @Override
  public ByteBuf encodeMessage() {
    return Unpooled.wrappedBuffer(sections);
  }
}
