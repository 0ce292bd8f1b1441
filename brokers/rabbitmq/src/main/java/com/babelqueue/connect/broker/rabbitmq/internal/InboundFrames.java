package com.babelqueue.connect.broker.rabbitmq.internal;

import com.babelqueue.connect.broker.client.Interception;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MetricsCollector;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.ConnectionParams;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.FrameHandler;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Filters the frames between a connection's socket and the client, so that no single message ends
 * the connection or exhausts the heap. The broker would redeliver such a message after each
 * reconnect, and raise the delivery count of all messages in flight.
 *
 * <p>One for each connection; only the client's reading thread reads frames.
 */
public final class InboundFrames {
  /**
   * The largest frame to accept: twice RabbitMQ 4's default limit for a whole message. RabbitMQ
   * sends properties in one frame even above the negotiated size, as when it adds {@code x-death}
   * or converts from AMQP 1.0.
   */
  private static final int MAX_FRAME_BYTES = 32 * 1024 * 1024;

  private final FrameHandler socket;
  private final OversizeBodies oversize;
  private final BinaryStrings binary = new BinaryStrings();

  private InboundFrames(FrameHandler socket, long largestBody) {
    this.socket = socket;
    this.oversize = new OversizeBodies(largestBody);
  }

  /**
   * Returns a factory whose connections filter their frames.
   *
   * @param largestBody in bytes; see {@link OversizeBodies} for larger ones
   */
  public static ConnectionFactory connectionFactory(long largestBody) {
    return new ConnectionFactory() {
      @Override
      protected AMQConnection createConnection(
          ConnectionParams params, FrameHandler frames, MetricsCollector metrics) {
        FrameHandler guarded = new InboundFrames(frames, largestBody).guardedSocket();
        return super.createConnection(params, guarded, metrics);
      }
    };
  }

  private FrameHandler guardedSocket() {
    return Interception.of(
        FrameHandler.class,
        socket,
        Map.of(
            "readFrame",
            none -> read(),
            "setFrameMax",
            arguments -> {
              socket.setFrameMax(Math.max((Integer) arguments[0], MAX_FRAME_BYTES));
              return null;
            }));
  }

  /**
   * Reads the next frame; null if the socket timed out, which the client counts as a missed
   * heartbeat.
   */
  private @Nullable Frame read() throws IOException {
    for (Frame frame = socket.readFrame(); frame != null; frame = socket.readFrame()) {
      if (frame.getType() == AMQP.FRAME_HEADER) {
        byte[] payload = frame.getPayload();
        byte[] namedHeaders = ReadableHeaders.repair(payload);
        oversize.header(frame.getChannel(), payload);
        return new Frame(
            frame.getType(),
            frame.getChannel(),
            binary.header(frame.getChannel(), payload, namedHeaders));
      }
      if (frame.getType() == AMQP.FRAME_METHOD) {
        binary.method(frame.getChannel(), frame.getPayload());
      }
      Frame passed = frame.getType() == AMQP.FRAME_BODY ? oversize.body(frame) : frame;
      if (passed != null) {
        return passed;
      }
    }
    return null;
  }
}
