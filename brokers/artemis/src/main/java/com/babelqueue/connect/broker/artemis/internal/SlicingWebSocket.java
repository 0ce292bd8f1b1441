package com.babelqueue.connect.broker.artemis.internal;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.apache.qpid.jms.transports.Transport;
import org.apache.qpid.jms.transports.netty.NettyWsTransport;

/**
 * A WebSocket transport that splits writes into small frames. The client would write one frame, and
 * by default Artemis closes the connection at a frame above 64 KiB. Lowering {@code
 * amqp.maxFrameSize} instead would also limit incoming frames.
 */
final class SlicingWebSocket extends NettyWsTransport {
  private static final int MAX_FRAME_BYTES = 60_000;

  /** Replaces a transport that has not connected yet. */
  SlicingWebSocket(Transport original) {
    super(original.getRemoteLocation(), original.getTransportOptions(), original.isSecure());
  }

  @Override
  public void write(ByteBuf output) throws IOException {
    while (output.readableBytes() > MAX_FRAME_BYTES) {
      super.write(output.readRetainedSlice(MAX_FRAME_BYTES));
    }
    super.write(output);
  }

  @Override
  public void writeAndFlush(ByteBuf output) throws IOException {
    write(output);
    flush();
  }
}
