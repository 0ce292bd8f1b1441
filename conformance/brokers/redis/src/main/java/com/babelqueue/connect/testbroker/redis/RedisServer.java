package com.babelqueue.connect.testbroker.redis;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.BrokerChoice.Kind;
import com.babelqueue.connect.harness.BrokerContainer;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import redis.clients.jedis.Jedis;

/**
 * A Redis server that runs, and the ways to come by one.
 *
 * @param host host name or address of the listeners
 * @param port port of the plain listener
 * @param description product, version and how it was come by
 * @param tls the TLS listener, where there is one
 * @param stop stops it, or leaves it alone where somebody else runs it
 * @param startAgain after it has shut down; empty where that is not possible
 * @param kill ends it at once, where that is possible
 */
record RedisServer(
    String host,
    int port,
    String description,
    Optional<TlsEndpoint> tls,
    Runnable stop,
    Optional<Runnable> startAgain,
    Runnable kill) {
  static final String LOOPBACK = "127.0.0.1";
  private static final String IMAGE = "redis:8.8.6";
  private static final int IMAGE_PORT = 6379;
  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(5);
  private static final Pattern VERSION = Pattern.compile("(redis|valkey)_version:(\\S+)");

  /** A plain one, the first that there is in the order of {@link Kind}. */
  static RedisServer start() {
    return new BrokerChoice<RedisServer>("redis")
        .offer(
            Kind.ADDRESS,
            () ->
                BrokerChoice.given(RedisTestBroker.ADDRESS_PROPERTY)
                    .map(at -> plain(at.getHostString(), at.getPort(), "given address", () -> {})))
        .offer(
            Kind.BINARY,
            () ->
                RedisProcess.isInstalled()
                    ? Optional.of(RedisProcess.start(List.of(), TlsListener.NONE))
                    : Optional.empty())
        .offer(
            Kind.DOCKER,
            () ->
                BrokerContainer.start(IMAGE, IMAGE_PORT, "redis-server", "--protected-mode", "no")
                    .map(docker -> plain(docker.host(), docker.port(), "container", docker::close)))
        .offer(Kind.EMBEDDED, () -> Optional.of(embedded()))
        .start();
  }

  private static RedisServer embedded() {
    int port = FreePorts.next();
    try {
      redis.embedded.RedisServer server =
          redis.embedded.RedisServer.newRedisServer()
              .port(port)
              .bind(LOOPBACK)
              .setting("save \"\"")
              .build();
      server.start();
      return plain(LOOPBACK, port, "embedded", () -> stop(server));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void stop(redis.embedded.RedisServer server) {
    try {
      server.stop();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RedisServer plain(String host, int port, String kind, Runnable stop) {
    return answering(host, port, kind, Optional.empty(), stop);
  }

  /**
   * Waits until the server answers.
   *
   * @param kind how it was come by
   */
  static RedisServer answering(
      String host, int port, String kind, Optional<TlsEndpoint> tls, Runnable stop) {
    String version =
        Await.value(
            "Redis server on " + host + ":" + port + " answers",
            ANSWER_LIMIT,
            () -> version(host, port));
    return new RedisServer(
        host, port, version + " (" + kind + ")", tls, stop, Optional.empty(), stop);
  }

  RedisServer startedAgainBy(Runnable start, Runnable end) {
    return new RedisServer(host, port, description, tls, stop, Optional.of(start), end);
  }

  private static Optional<String> version(String host, int port) {
    try (Jedis client = new Jedis(host, port)) {
      // Valkey names the Redis that it descends from, and then itself.
      return VERSION
          .matcher(client.info("server"))
          .results()
          .map(found -> (found.group(1).equals("redis") ? "Redis " : "Valkey ") + found.group(2))
          .reduce((first, last) -> last);
    }
  }
}
