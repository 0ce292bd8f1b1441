package com.babelqueue.connect.testbroker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.TlsMaterial;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.JedisClusterCRC16;
import redis.clients.jedis.util.RedisInputStream;

/**
 * A real server behind a proxy on loopback that ends TLS and plays the rules of a {@link
 * RedisService}. A request that the proxy answers itself goes to the server as a script that
 * returns the answer, so responses keep their order. One test thread.
 */
public final class RedisServiceProfile implements AutoCloseable {
  private static final String PASSWORD = "dummy";

  private final RedisService service;
  private final RedisTestBroker server;
  private final TlsMaterial tls;
  private final SSLContext context;
  private final ServerSocket listener;

  /** Numbers the requests of all connections. */
  private final AtomicLong requests = new AtomicLong();

  /** The open connections, each with the number of its last request. */
  private final Map<Socket, Long> clients = new ConcurrentHashMap<>();

  /**
   * Starts the proxy.
   *
   * @param tls with a certificate for localhost and no IP address
   */
  public RedisServiceProfile(RedisService service, RedisTestBroker server, TlsMaterial tls)
      throws IOException, GeneralSecurityException {
    this.service = service;
    this.server = server;
    this.tls = tls;
    context = tls.serverContext();
    // What a script calls does not pass the proxy.
    String time = service.forbids("TIME") ? "-time" : "+time";
    server.run(Command.ACL, "SETUSER", service.name(), "on", ">" + PASSWORD, "~*", "+@all", time);
    listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    inBackground(this::acceptAll);
  }

  /** The service's endpoint. */
  public InetSocketAddress address() {
    return InetSocketAddress.createUnresolved("localhost", listener.getLocalPort());
  }

  /** The settings that reach the service, with host name verification on. */
  public Map<String, String> connection() {
    Map<String, String> settings = new HashMap<>(server.connection(address()));
    settings.put("redis.mode", service.announced == null ? "standalone" : "cluster");
    settings.put("redis.username", service.name());
    settings.put("redis.password", PASSWORD);
    settings.put("redis.ssl.enabled", "true");
    settings.put("redis.ssl.truststore.location", tls.trustStore().toString());
    settings.put("redis.ssl.truststore.password", tls.password());
    return settings;
  }

  /** Ends every connection, as the failover of a maintenance does. */
  public void failOver() {
    clients.keySet().forEach(RedisServiceProfile::closeQuietly);
  }

  /**
   * Returns what ends the connections that send nothing from now until it runs. Azure does that
   * after ten minutes ("Connection resilience", under "Idle timeout").
   */
  public Runnable idleTimeout() {
    long since = requests.get();
    return () ->
        clients.forEach((client, last) -> {
          if (last <= since) {
            closeQuietly(client);
          }
        });
  }

  private void acceptAll() throws IOException {
    while (!listener.isClosed()) {
      Socket client = listener.accept();
      clients.put(client, requests.incrementAndGet());
      inBackground(() -> serve(client));
    }
  }

  private void serve(Socket plain) throws IOException {
    try (plain;
        Socket upstream = new Socket(server.host(), server.port())) {
      plain.setTcpNoDelay(true);
      upstream.setTcpNoDelay(true);
      SSLSocket client = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
      client.startHandshake();
      inBackground(() -> {
        try {
          upstream.getInputStream().transferTo(client.getOutputStream());
        } finally {
          closeQuietly(plain);
        }
      });
      RedisInputStream in = new RedisInputStream(client.getInputStream());
      OutputStream out = new BufferedOutputStream(upstream.getOutputStream());
      while (!plain.isClosed()) {
        List<byte[]> request =
            ((List<?>) Protocol.read(in, PushConsumerChainImpl.of()))
                .stream().map(byte[].class::cast).toList();
        clients.put(plain, requests.incrementAndGet());
        write(played(request), out);
      }
    } finally {
      clients.remove(plain);
    }
  }

  private List<byte[]> played(List<byte[]> request) {
    List<String> command =
        request.stream()
            .limit(2)
            .map(word -> new String(word, UTF_8).toUpperCase(Locale.ROOT))
            .toList();
    Set<Integer> slots =
        keys(command.getFirst(), request).stream()
            .map(JedisClusterCRC16::getSlot)
            .collect(Collectors.toSet());
    Optional<String> refusal = service.refusal(command, request.size(), slots);
    if (refusal.isPresent()) {
      return script("return {err = ARGV[1]}", refusal.get());
    }
    return command.equals(List.of("CLUSTER", "SLOTS"))
        ? script(
            "return {{0, 16383, {ARGV[1], " + listener.getLocalPort() + ", 'node'}}}",
            service.announced)
        : request;
  }

  /** Of the commands that the connectors send with more than one. */
  private static List<byte[]> keys(String command, List<byte[]> request) {
    return switch (command) {
      case "EVAL" -> request.subList(3, 3 + Integer.parseInt(new String(request.get(2), UTF_8)));
      case "LMOVE", "BLMOVE" -> request.subList(1, 3);
      default -> List.of();
    };
  }

  private static List<byte[]> script(String script, String argument) {
    return Stream.of("EVAL", script, "0", argument).map(word -> word.getBytes(UTF_8)).toList();
  }

  private static void write(List<byte[]> request, OutputStream out) throws IOException {
    out.write(("*" + request.size() + "\r\n").getBytes(UTF_8));
    for (byte[] argument : request) {
      out.write(("$" + argument.length + "\r\n").getBytes(UTF_8));
      out.write(argument);
      out.write("\r\n".getBytes(UTF_8));
    }
    out.flush();
  }

  private static void inBackground(Pump pump) {
    Thread.startVirtualThread(() -> {
      try {
        pump.run();
      } catch (IOException | JedisException e) {
        // One side has closed its socket, which ends the pump.
      }
    });
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed all the same.
    }
  }

  @Override
  public void close() {
    closeQuietly(listener);
    failOver();
  }

  @FunctionalInterface
  private interface Pump {
    void run() throws IOException;
  }
}
