package com.babelqueue.connect.broker.artemis.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.transport.Detach;
import org.apache.qpid.proton.amqp.transport.End;
import org.apache.qpid.proton.amqp.transport.Transfer;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.engine.TransportException;
import org.apache.qpid.proton.engine.impl.FrameHandler;
import org.apache.qpid.proton.framing.TransportFrame;
import org.jspecify.annotations.Nullable;

/**
 * Discards the frames of an oversized message as they arrive, since the client would collect them
 * all on the heap. The client gets the sections before the body, and a placeholder body with the
 * size.
 *
 * <p>Owned by the client's thread.
 */
public final class LargeMessageFilter implements FrameHandler {

  /** The prefix of the placeholder body, a symbol; the size in bytes follows. */
  public static final String OMITTED = "babelqueue:omitted-bytes:";

  /** The allowance in bytes, on top of the body limit, for a message's non-body sections. */
  private static final int NON_BODY_BYTES = 1 << 20;

  /** The most bytes that a section's descriptor and its value's type and length take. */
  private static final int SECTION_PREFIX = 8;

  private final FrameHandler client;
  private final long largestBody;
  private final Map<Link, PartialMessage> partial = new HashMap<>();

  LargeMessageFilter(FrameHandler client, long largestBody) {
    this.client = client;
    this.largestBody = largestBody;
  }

  @Override
  public boolean handleFrame(TransportFrame frame) {
    if (frame.getBody() instanceof Transfer transfer) {
      return client.handleFrame(filtered(frame, transfer));
    }
    if (frame.getBody() instanceof Detach detach) {
      partial.remove(new Link(frame.getChannel(), detach.getHandle()));
    } else if (frame.getBody() instanceof End) {
      partial.keySet().removeIf(link -> link.channel() == frame.getChannel());
    }
    return client.handleFrame(frame);
  }

  /**
   * Defers a multi-frame message's payload to its last frame. Earlier frames reach the client
   * without a payload, since the client counts frames.
   */
  private TransportFrame filtered(TransportFrame frame, Transfer transfer) {
    Link link = new Link(frame.getChannel(), transfer.getHandle());
    if (transfer.getAborted() || (!transfer.getMore() && !partial.containsKey(link))) {
      partial.remove(link);
      return frame;
    }
    PartialMessage message = partial.computeIfAbsent(link, ignored -> new PartialMessage());
    message.add(frame.getPayload());
    if (transfer.getMore()) {
      return new TransportFrame(frame.getChannel(), transfer, null);
    }
    partial.remove(link);
    return new TransportFrame(frame.getChannel(), transfer, message.payload());
  }

  @Override
  public void closed(TransportException error) {
    partial.clear();
    client.closed(error);
  }

  @Override
  public boolean isHandlingFrames() {
    return client.isHandlingFrames();
  }

  /** The complete sections at the start of a message that come before its body. */
  private static Binary beforeBody(Binary start) {
    ByteBuffer bytes = start.asByteBuffer().slice();
    int at = 0;
    while (at + SECTION_PREFIX <= bytes.limit()
        && bytes.getShort(at) == EncodingCodes.SMALLULONG
        && bytes.get(at + 2) < BodyReader.DATA) {
      long length =
          switch (bytes.get(at + 3)) {
            case EncodingCodes.LIST0, EncodingCodes.NULL -> 4;
            case EncodingCodes.LIST8, EncodingCodes.MAP8 ->
                5 + Byte.toUnsignedLong(bytes.get(at + 4));
            default -> SECTION_PREFIX + Integer.toUnsignedLong(bytes.getInt(at + 4));
          };
      if (at + length > bytes.limit()) {
        break;
      }
      at += (int) length;
    }
    return start.subBinary(0, at);
  }

  private static Binary omitted(long size) {
    byte[] symbol = (OMITTED + size).getBytes(StandardCharsets.US_ASCII);
    byte[] prefix = {
      0, EncodingCodes.SMALLULONG, BodyReader.VALUE, EncodingCodes.SYM8, (byte) symbol.length
    };
    return Binary.combine(List.of(new Binary(prefix), new Binary(symbol)));
  }

  private record Link(int channel, UnsignedInteger handle) {}

  /**
   * The frames of a message received so far. Only the first frame is kept once the message is too
   * large.
   */
  private final class PartialMessage {
    private final List<Binary> frames = new ArrayList<>();
    private long bytes;

    void add(@Nullable Binary payload) {
      if (payload != null) {
        bytes += payload.getLength();
        frames.add(payload);
        if (isTooLarge()) {
          frames.subList(1, frames.size()).clear();
        }
      }
    }

    private boolean isTooLarge() {
      return bytes - NON_BODY_BYTES
          > Math.min(largestBody, Integer.MAX_VALUE - 2L * NON_BODY_BYTES);
    }

    Binary payload() {
      if (!isTooLarge()) {
        return Binary.combine(frames);
      }
      Binary head = beforeBody(frames.get(0));
      return Binary.combine(List.of(head, omitted(bytes - head.getLength() - SECTION_PREFIX)));
    }
  }
}
