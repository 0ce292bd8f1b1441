package com.babelqueue.connect.broker.address;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;

/** Finds out which protocol a port speaks, for the brokers and for Kafka. Stateless. */
public final class ProtocolProbe {
  private ProtocolProbe() {}

  /**
   * The beginning of a response.
   *
   * @param head the bytes that were read, one per character; the rest can still be read from the
   *     socket
   * @param protocol empty if the bytes match no known protocol
   */
  public record Response(String head, Optional<WireProtocol> protocol) {}

  /**
   * Connects as the clients do: to each IP address of the host in turn, without a proxy.
   *
   * @param limit the timeout for each read. For connecting, it is divided by the number of IP
   *     addresses, or by four if there are more
   */
  public static Socket connect(InetSocketAddress address, Duration limit) throws IOException {
    InetAddress[] hosts = InetAddress.getAllByName(address.getHostString());
    IOException refusal = new UnknownHostException();
    for (InetAddress host : hosts) {
      Socket socket = new Socket(Proxy.NO_PROXY);
      try {
        socket.connect(
            new InetSocketAddress(host, address.getPort()),
            millis(limit.dividedBy(Math.min(hosts.length, 4))));
        socket.setSoTimeout(millis(limit));
        return socket;
      } catch (IOException e) {
        socket.close();
        refusal = e;
      }
    }
    throw refusal;
  }

  /**
   * Sends a protocol's request, and reads just enough of the response to identify it.
   *
   * @throws IOException when the server times out or disconnects, so its protocol stays unknown
   */
  public static Response ask(Socket socket, InetSocketAddress address, WireProtocol protocol)
      throws IOException {
    socket.getOutputStream().write(protocol.request(address));
    DataInputStream in = new DataInputStream(socket.getInputStream());
    StringBuilder head = new StringBuilder();
    Optional<WireProtocol> spoken;
    do {
      spoken = WireProtocol.ofResponse(head.append((char) in.readUnsignedByte()));
    } while (spoken.isEmpty() && WireProtocol.isIncomplete(head));
    return new Response(head.toString(), spoken);
  }

  /** Converts to a socket timeout of at least 1 ms, since 0 would mean no timeout. */
  private static int millis(Duration time) {
    return (int) Math.max(1, Math.min(time.toMillis(), Integer.MAX_VALUE));
  }
}
