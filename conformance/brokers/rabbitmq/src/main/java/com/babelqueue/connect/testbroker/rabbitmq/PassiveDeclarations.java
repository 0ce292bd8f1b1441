package com.babelqueue.connect.testbroker.rabbitmq;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.testbroker.rabbitmq.AmqpProxy.Frame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The permissions that a passive declaration needs, for one connection of an {@link AmqpProxy}. A
 * forbidden one is passed on as an active declaration, so the older server refuses it itself, in
 * the words of the newer one: both name the configure permission. The client's side of the proxy
 * calls it.
 */
final class PassiveDeclarations {
  private static final int START_OK = (10 << 16) | 11;
  private static final int EXCHANGE_DECLARE = (40 << 16) | 10;
  private static final int QUEUE_DECLARE = (50 << 16) | 10;
  private static final int NAME_AT = Frame.ARGUMENTS_AT + Short.BYTES;
  private static final byte PASSIVE = 1;
  private static final byte DURABLE = 2;

  private final Map<String, List<String>> users;

  /** Null for an administrator. */
  private List<String> sufficient;

  /**
   * @param users for each restricted user, the patterns of the permissions that suffice
   */
  PassiveDeclarations(Map<String, List<String>> users) {
    this.users = users;
  }

  Frame apply(Frame frame) {
    ByteBuffer payload = ByteBuffer.wrap(frame.bytes());
    if (frame.method() == START_OK) {
      // The response of PLAIN follows the client's properties and the mechanism's name.
      payload.position(Frame.ARGUMENTS_AT + Integer.BYTES + payload.getInt(Frame.ARGUMENTS_AT));
      shortString(payload);
      sufficient = users.get(text(payload, payload.getInt()).split("\0", -1)[1]);
    }
    boolean exchange = frame.method() == EXCHANGE_DECLARE;
    if (sufficient == null || !(exchange || frame.method() == QUEUE_DECLARE)) {
      return frame;
    }
    String name = shortString(payload.position(NAME_AT));
    int afterName = payload.position();
    if (exchange) {
      shortString(payload);
    }
    if ((payload.get() & PASSIVE) == 0
        || sufficient.stream().anyMatch(pattern -> Pattern.compile(pattern).matcher(name).find())) {
      return frame;
    }
    byte[] type = exchange ? "\6direct".getBytes(US_ASCII) : new byte[0];
    ByteBuffer active =
        ByteBuffer.allocate(afterName + type.length + 1 + Integer.BYTES)
            .put(frame.bytes(), 0, afterName)
            .put(type)
            .put(DURABLE);
    return new Frame(frame.type(), frame.channel(), active);
  }

  private static String shortString(ByteBuffer payload) {
    return text(payload, Byte.toUnsignedInt(payload.get()));
  }

  private static String text(ByteBuffer payload, int length) {
    byte[] bytes = new byte[length];
    payload.get(bytes);
    return new String(bytes, UTF_8);
  }
}
