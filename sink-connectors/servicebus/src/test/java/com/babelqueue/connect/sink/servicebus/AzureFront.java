package com.babelqueue.connect.sink.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.TlsMaterial;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * What lies between a worker and a namespace, on loopback and in front of the emulator. One port
 * has TLS, with AMQP, web sockets, the management API and Entra behind it. The other is a proxy,
 * whose tunnels all end here, and the machine's identity endpoint. Any thread.
 */
final class AzureFront implements AutoCloseable {
  static final String PROXY_USER = "bridge";
  static final String PROXY_PASSWORD = "dummy-proxy-password";
  static final String BLOCKED_HOST = "blocked.test";

  /** RFC 6455, section 1.3. */
  private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  private static final int BINARY_FRAME = 0x82;
  private static final int SHORT_FRAME = 125;

  /** The heads of the requests that came over TLS. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final ServerSocket secured = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ServerSocket plain = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ServiceBusEmulator emulator;
  private final SSLContext tls;
  private final TokenEndpoint tokens;

  AzureFront(ServiceBusEmulator emulator, TlsMaterial material, TokenEndpoint tokens)
      throws IOException {
    this.emulator = emulator;
    this.tls = material.serverContext();
    this.tokens = tokens;
    inBackground(() -> accept(secured, true));
    inBackground(() -> accept(plain, false));
  }

  int tlsPort() {
    return secured.getLocalPort();
  }

  String plainUrl() {
    return "http://127.0.0.1:" + plain.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    secured.close();
    plain.close();
    threads.shutdownNow();
  }

  /** Each piece of work ends with the exception of a closed socket. */
  private void inBackground(Callable<?> work) {
    var _ = threads.submit(work);
  }

  private Void accept(ServerSocket server, boolean withTls) throws IOException {
    while (true) {
      Socket client = server.accept();
      inBackground(() -> {
        try (client) {
          client.setTcpNoDelay(true);
          if (withTls || tunnels(client)) {
            serve(client);
          }
        }
        return null;
      });
    }
  }

  private boolean tunnels(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    OutputStream out = client.getOutputStream();
    String request = head(in);
    if (request.startsWith("GET /metadata/identity/")) {
      reply(out, tokens.ofMachine(request));
      return false;
    }
    byte[] login = (PROXY_USER + ":" + PROXY_PASSWORD).getBytes(UTF_8);
    while (!header(request, "Proxy-Authorization")
        .equals("Basic " + Base64.getEncoder().encodeToString(login))) {
      answer(
          out,
          "407 Proxy Authentication Required",
          "Proxy-Authenticate: Basic realm=\"out\"",
          "Content-Length: 0");
      request = head(in);
    }
    boolean allowed = request.startsWith("CONNECT ") && !request.contains(BLOCKED_HOST);
    answer(out, allowed ? "200 Connection established" : "403 Forbidden");
    return allowed;
  }

  private void serve(Socket raw) throws IOException, GeneralSecurityException {
    try (Socket client = tls.getSocketFactory().createSocket(raw, null, true)) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
      OutputStream out = client.getOutputStream();
      in.mark(1);
      boolean amqp = in.read() == 'A';
      in.reset();
      if (amqp) {
        relay(client, in, false);
        return;
      }
      String request = head(in);
      requests.add(request);
      String key = header(request, "Sec-WebSocket-Key");
      if (!key.isEmpty()) {
        upgrade(key, out);
        relay(client, in, true);
      } else if (request.startsWith("POST ")) {
        byte[] form = in.readNBytes(Integer.parseInt(header(request, "Content-Length")));
        reply(out, tokens.ofApplication(new String(form, UTF_8)));
      } else if (request.contains("/discovery/instance")) {
        reply(
            out,
            new TokenEndpoint.Reply(
                200, "{\"tenant_discovery_endpoint\":\"none\",\"metadata\":[]}"));
      } else {
        manage(request, out);
      }
    }
  }

  private void manage(String request, OutputStream out) throws IOException {
    try (Socket feed =
        new Socket(
            InetAddress.getLoopbackAddress(), URI.create(emulator.managementUrl()).getPort())) {
      // So that the response ends the connection, and says so.
      feed.getOutputStream().write(request.replace("HTTP/1.1", "HTTP/1.0").getBytes(UTF_8));
      feed.getInputStream().transferTo(out);
    }
  }

  private void relay(Socket client, DataInputStream in, boolean framed) throws IOException {
    try (Socket bus = new Socket(emulator.address().getAddress(), emulator.address().getPort())) {
      inBackground(() -> {
        try (OutputStream out = client.getOutputStream()) {
          return framed ? pack(bus.getInputStream(), out) : bus.getInputStream().transferTo(out);
        }
      });
      if (!framed) {
        in.transferTo(bus.getOutputStream());
      }
      while (in.read() == BINARY_FRAME) {
        bus.getOutputStream().write(unpack(in));
      }
    }
  }

  private static void upgrade(String key, OutputStream out)
      throws IOException, GeneralSecurityException {
    byte[] proof = MessageDigest.getInstance("SHA-1").digest((key + GUID).getBytes(UTF_8));
    answer(
        out,
        "101 Switching Protocols",
        "Upgrade: websocket",
        "Connection: Upgrade",
        "Sec-WebSocket-Protocol: AMQPWSB10",
        "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(proof));
  }

  private static void reply(OutputStream out, TokenEndpoint.Reply reply) throws IOException {
    byte[] body = reply.json().getBytes(UTF_8);
    answer(
        out,
        reply.status() + " Status",
        "Content-Type: application/json",
        "Connection: close",
        "Content-Length: " + body.length);
    out.write(body);
  }

  private static String header(String head, String name) {
    Matcher line = Pattern.compile("(?im)^" + name + ": *(.*)$").matcher(head);
    return line.find() ? line.group(1) : "";
  }

  private static String head(DataInputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) in.readUnsignedByte());
    }
    return head.toString();
  }

  private static void answer(OutputStream out, String... lines) throws IOException {
    out.write(("HTTP/1.1 " + String.join("\r\n", lines) + "\r\n\r\n").getBytes(UTF_8));
  }

  private static byte[] unpack(DataInputStream in) throws IOException {
    int length = in.readUnsignedByte() & 0x7F;
    byte[] payload = new byte[length > SHORT_FRAME ? in.readUnsignedShort() : length];
    byte[] mask = in.readNBytes(4);
    for (int i = 0; i < payload.length; i++) {
      payload[i] = (byte) (in.readByte() ^ mask[i % mask.length]);
    }
    return payload;
  }

  private static Void pack(InputStream bus, OutputStream out) throws IOException {
    byte[] frame = new byte[2 + SHORT_FRAME];
    frame[0] = (byte) BINARY_FRAME;
    for (int read; (read = bus.read(frame, 2, SHORT_FRAME)) > 0; ) {
      frame[1] = (byte) read;
      out.write(frame, 0, 2 + read);
    }
    return null;
  }
}
