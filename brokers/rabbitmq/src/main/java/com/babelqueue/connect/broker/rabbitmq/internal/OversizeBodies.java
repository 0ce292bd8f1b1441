package com.babelqueue.connect.broker.rabbitmq.internal;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.Frame;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Skips bodies that are too large to load, frame by frame. The client instead gets a placeholder
 * with the true size, so the message keeps its delivery tag and remains in its queue.
 *
 * <p>One for each connection, owned by the client's reading thread.
 */
public final class OversizeBodies {
  /** The offset of the body size in a content header, after class and weight. */
  private static final int SIZE_AT = 4;

  /**
   * The start of a placeholder. It is random and never sent, so no publisher's body can match it.
   */
  private static final byte[] MARK = new byte[16];

  private static final int PLACEHOLDER_BYTES = MARK.length + Long.BYTES;

  static {
    new SecureRandom().nextBytes(MARK);
  }

  private final long largest;

  /** The bodies being skipped, by channel, since the frames of channels may interleave. */
  private final Map<Integer, Skipped> skipping = new HashMap<>();

  OversizeBodies(long largest) {
    this.largest = largest;
  }

  /** The size of the body that a placeholder stands for; empty for a real body. Any thread. */
  public static OptionalLong sizeOf(byte[] body) {
    return body.length == PLACEHOLDER_BYTES
            && Arrays.equals(body, 0, MARK.length, MARK, 0, MARK.length)
        ? OptionalLong.of(ByteBuffer.wrap(body).getLong(MARK.length))
        : OptionalLong.empty();
  }

  /**
   * If the body is too large, replaces the content header's body size with the placeholder's size.
   */
  void header(int channel, byte[] contentHeader) {
    ByteBuffer header = ByteBuffer.wrap(contentHeader);
    long size = header.getLong(SIZE_AT);
    if (size > largest) {
      header.putLong(SIZE_AT, PLACEHOLDER_BYTES);
      skipping.put(channel, new Skipped(size, size));
    } else {
      skipping.remove(channel);
    }
  }

  /** Returns the frame to pass to the client for a body frame; null to pass none. */
  @Nullable Frame body(Frame frame) {
    Skipped skipped = skipping.remove(frame.getChannel());
    if (skipped == null) {
      return frame;
    }
    long left = skipped.left() - frame.getPayload().length;
    if (left > 0) {
      skipping.put(frame.getChannel(), new Skipped(skipped.size(), left));
      return null;
    }
    ByteBuffer placeholder =
        ByteBuffer.allocate(PLACEHOLDER_BYTES).put(MARK).putLong(skipped.size());
    return new Frame(AMQP.FRAME_BODY, frame.getChannel(), placeholder.array());
  }

  private record Skipped(long size, long left) {}
}
