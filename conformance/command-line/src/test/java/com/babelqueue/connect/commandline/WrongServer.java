package com.babelqueue.connect.commandline;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A loopback port that responds as a kind of server does to a request that it cannot read. */
final class WrongServer implements AutoCloseable {
  static final String SILENT = "silent";

  /** Stands for the protocols that the connectors do not know. */
  static final String SSH = "SSH";

  private static final Map<String, String> RESPONSES =
      Map.of(
          "HTTP",
          "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
          "TLS",
          "\25\3\3\0\2\2\120",
          "AMQP 0-9-1",
          "AMQP\0\0\11\1",
          "AMQP 1.0",
          "AMQP\3\1\0\0",
          "Pulsar",
          "\0\0\0\11\0\0\0\5\10\23\232\1\0",
          SSH,
          "SSH-server\r\n");

  private final ServerSocket server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());

  static List<String> kinds() {
    List<String> kinds = new ArrayList<>(RESPONSES.keySet());
    kinds.add(SILENT);
    return kinds;
  }

  WrongServer(String kind) throws IOException {
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = server.accept();
          Thread.startVirtualThread(() -> serve(client, kind));
        }
      } catch (IOException e) {
        // The test is over.
      }
    });
  }

  int port() {
    return server.getLocalPort();
  }

  private static void serve(Socket client, String kind) {
    try (client) {
      InputStream in = client.getInputStream();
      int last = in.read();
      // RabbitMQ's management port, for one, waits for a whole line.
      while (kind.equals("HTTP") && last >= 0 && last != '\n') {
        last = in.read();
      }
      if (last >= 0 && !kind.equals(SILENT)) {
        client.getOutputStream().write(RESPONSES.get(kind).getBytes(ISO_8859_1));
        client.shutdownOutput();
      }
      in.readAllBytes();
    } catch (IOException e) {
      // The client has hung up.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
