package com.babelqueue.connect.testbroker.rabbitmq;

import com.rabbitmq.client.AMQP;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A loopback proxy that plays a broker's rule on the frames of AMQP 0-9-1. Any thread. */
final class AmqpProxy implements AutoCloseable {
  private static final int PROTOCOL_HEADER_BYTES = 8;

  private final InetSocketAddress target;
  private final Supplier<Rule> rules;
  private final ServerSocket listener;

  /**
   * @param rules makes one for each connection
   */
  AmqpProxy(InetSocketAddress target, Supplier<Rule> rules) {
    this.target = target;
    this.rules = rules;
    try {
      listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.startVirtualThread(this::accept);
  }

  InetSocketAddress address() {
    return InetSocketAddress.createUnresolved("127.0.0.1", listener.getLocalPort());
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> serve(client));
      } catch (IOException e) {
        // The listener was closed, or a client went away at once: the loop's condition decides.
      }
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket broker = new Socket()) {
      broker.connect(new InetSocketAddress(target.getHostString(), target.getPort()));
      client.setTcpNoDelay(true);
      broker.setTcpNoDelay(true);
      broker.getOutputStream().write(client.getInputStream().readNBytes(PROTOCOL_HEADER_BYTES));
      Rule rule = rules.get();
      Thread.startVirtualThread(() -> pump(broker, client, rule::fromBroker));
      pump(client, broker, rule::fromClient);
    } catch (IOException e) {
      // The client sees its connection end.
    }
  }

  private static void pump(Socket from, Socket to, UnaryOperator<Frame> rule) {
    try (from;
        to) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
      while (true) {
        Frame passed = rule.apply(Frame.read(in));
        if (passed != null) {
          passed.write(to.getOutputStream());
        }
      }
    } catch (IOException e) {
      // One side has ended, and now both have.
    }
  }

  /** Takes no more connections; the open ones end with their clients. */
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Says what passes for a frame; null for nothing. Each direction has its own thread. */
  interface Rule {
    Frame fromBroker(Frame frame);

    Frame fromClient(Frame frame);
  }

  /** The payload of a method begins with the numbers of its class and its own. */
  record Frame(int type, int channel, ByteBuffer payload) {
    static final int ARGUMENTS_AT = 4;

    static final int CONNECTION_START = (10 << 16) | 10;
    static final int CONNECTION_CLOSE = (10 << 16) | 50;
    static final int CHANNEL_CLOSE_OK = (20 << 16) | 41;
    static final int DELIVER = (60 << 16) | 60;
    static final int ACK = (60 << 16) | 80;
    static final int REJECT = (60 << 16) | 90;
    static final int NACK = (60 << 16) | 120;

    static Frame read(DataInputStream in) throws IOException {
      int type = in.readUnsignedByte();
      int channel = in.readUnsignedShort();
      byte[] payload = in.readNBytes(in.readInt());
      in.readByte();
      return new Frame(type, channel, ByteBuffer.wrap(payload));
    }

    /** One of the constants above, or another; 0 for a frame that is no method. */
    int method() {
      return type == AMQP.FRAME_METHOD ? payload.getInt(0) : 0;
    }

    byte[] bytes() {
      byte[] bytes = new byte[payload.capacity()];
      payload.get(0, bytes);
      return bytes;
    }

    void write(OutputStream out) throws IOException {
      out.write(
          ByteBuffer.allocate(payload.capacity() + 8)
              .put((byte) type)
              .putShort((short) channel)
              .putInt(payload.capacity())
              .put(bytes())
              .put((byte) AMQP.FRAME_END)
              .array());
    }
  }
}
