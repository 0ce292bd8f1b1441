package com.babelqueue.connect.source.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.PluginJar;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.runtime.isolation.PluginClassLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the client in the plugin jar logs, on workers with and without Log4j 2. */
class PulsarClientLogIT {
  private static final String CONNECTOR =
      "com.babelqueue.connect.source.pulsar.PulsarSourceConnector";
  private static final String SECRET = "CANARY-secret";
  private static final String TOKEN = "CANARY-token";
  private static final String AUTH = "org.apache.pulsar.client.impl.auth.";

  /** The client's logging library would prefer Log4j 2, and else put the details into the MDC. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDiscardedMessageIsAWarningWithItsDetails(boolean log4j2) throws Exception {
    try (PluginClassLoader plugin = plugin(log4j2);
        LogCapture log = LogCapture.of("orders")) {
      logError(plugin, "Discarding corrupted message", "orders\n");
      logError(plugin, "Failed to subscribe", "orders-discarded");

      assertThat(log.lines())
          .containsExactly(
              "WARN client - Discarding corrupted message topic=orders\\u000a",
              "DEBUG client - Failed to subscribe topic=orders-discarded");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void httpRequestsLeaveNoCredentialsInTheLog(boolean log4j2) throws Exception {
    List<String> received = new CopyOnWriteArrayList<>();
    HttpServer server = identityProviderAndCluster(received);
    try (PluginClassLoader plugin = plugin(log4j2);
        LogCapture log = LogCapture.of(SECRET, TOKEN)) {
      String key = "{\"client_id\":\"app\",\"client_secret\":\"" + SECRET + "\"}";
      List<String> errors =
          validate(
              plugin,
              url(server),
              AUTH + "oauth2.AuthenticationOAuth2",
              "{\"issuerUrl\":\"%s\",\"privateKey\":\"data:application/json;base64,%s\"}"
                  .formatted(url(server), Base64.getEncoder().encodeToString(key.getBytes(UTF_8))));

      assertThat(received).as("requests despite %s", errors).contains("Bearer " + TOKEN);
      assertThat(log.events()).isPositive();
      assertThat(log.lines()).isEmpty();
    } finally {
      server.stop(0);
    }
  }

  @Test
  void parametersThatAreNotJsonLeaveNoPasswordInTheLog() throws Exception {
    HttpServer server = identityProviderAndCluster(new CopyOnWriteArrayList<>());
    try (PluginClassLoader plugin = plugin(false);
        LogCapture log = LogCapture.of(SECRET)) {
      validate(
          plugin,
          url(server),
          AUTH + "AuthenticationKeyStoreTls",
          "keyStorePath:client.p12,keyStorePassword:" + SECRET);

      assertThat(log.lines()).isEmpty();
    } finally {
      server.stop(0);
    }
  }

  /**
   * Netty would only log that its relocated native library is missing, and use the JDK's sockets.
   */
  @Test
  @EnabledOnOs(OS.LINUX)
  void nettyFindsItsNativeLibrary() throws Exception {
    try (PluginClassLoader plugin = plugin(false)) {
      Class<?> epoll = plugin.loadClass("shaded.babelqueue.io.netty.channel.epoll.Epoll");

      assertThat(epoll.getMethod("unavailabilityCause").invoke(null)).isNull();
    }
  }

  private static void logError(ClassLoader plugin, String message, String topic) throws Exception {
    Class<?> loggers = plugin.loadClass("io.github.merlimat.slog.Logger");
    Class<?> events = plugin.loadClass("io.github.merlimat.slog.Event");
    Object logger = loggers.getMethod("get", String.class).invoke(null, "client");
    Object event = loggers.getMethod("error").invoke(logger);
    events.getMethod("attr", String.class, Object.class).invoke(event, "topic", topic);
    events.getMethod("log", String.class).invoke(event, message);
  }

  private static List<String> validate(
      ClassLoader plugin, String url, String auth, String parameters) throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put("name", "orders");
    settings.put("connector.class", CONNECTOR);
    settings.put("kafka.topic", "orders");
    settings.put("kafka.key", "none");
    settings.put("message.format", "raw");
    settings.put("key.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    settings.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    settings.put("header.converter", "org.apache.kafka.connect.storage.StringConverter");
    settings.put("pulsar.topics", "orders");
    settings.put("pulsar.subscription.name", "orders");
    settings.put("pulsar.service.url", url);
    settings.put("pulsar.auth.plugin", auth);
    settings.put("pulsar.auth.params", parameters);
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(plugin);
    try {
      Object connector = plugin.loadClass(CONNECTOR).getConstructor().newInstance();
      return ((Connector) connector)
          .validate(settings).configValues().stream()
              .flatMap(value -> value.errorMessages().stream())
              .toList();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Starts a server that gives one response to all requests, and notes their authorization. */
  private static HttpServer identityProviderAndCluster(List<String> received) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    Map<String, String> responses =
        Map.of(
            "/.well-known", "{\"token_endpoint\":\"" + url(server) + "/token\"}",
            "/token", "{\"access_token\":\"" + TOKEN + "\",\"expires_in\":3600}",
            "/", "{\"partitions\":0}");
    responses.forEach((path, body) ->
        server.createContext(
            path,
            call -> {
              try (call) {
                received.addAll(call.getRequestHeaders().getOrDefault("Authorization", List.of()));
                call.getRequestBody().readAllBytes();
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write(body.getBytes(UTF_8));
              }
            }));
    server.start();
    return server;
  }

  private static String url(HttpServer server) {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private static PluginClassLoader plugin(boolean log4j2) throws Exception {
    ClassLoader worker =
        new ClassLoader(PulsarClientLogIT.class.getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!log4j2 && name.startsWith("org.apache.logging.log4j.")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    if (log4j2) {
      assertThat(worker.loadClass("org.apache.logging.log4j.core.LoggerContext")).isNotNull();
    }
    URL jar = PluginJar.underTest().toUri().toURL();
    return new PluginClassLoader(jar, new URL[] {jar}, worker);
  }
}
