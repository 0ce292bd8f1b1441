package com.babelqueue.connect.testbroker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * An identity provider that RabbitMQ believes: it gives one client short-lived tokens (RFC 6749,
 * section 4.4), and answers nothing of use while it is {@link #setAway away}. Any thread.
 */
public final class TokenIssuer implements AutoCloseable {
  /** The client's secret. */
  public static final String SECRET = "the-secret-of-the-client";

  private static final String CLIENT = "bridge";
  private static final String KEY = "a key of no less than 256 bits, as HMAC with SHA-256 wants it";
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  /** How each of its tokens begins. */
  public static final String TOKEN_START =
      BASE64.encodeToString("{\"alg\":\"HS256\",\"kid\":\"test\"}".getBytes(UTF_8));

  private final HttpServer server;
  private final Duration life;
  private final AtomicInteger issued = new AtomicInteger();
  private volatile boolean away;

  private TokenIssuer(HttpServer server, Duration life) {
    this.server = server;
    this.life = life;
  }

  /**
   * Starts one, and has a server load the plugin that takes its tokens.
   *
   * @param life how long a token lasts, in whole seconds
   */
  public static TokenIssuer start(RabbitMqTestBroker broker, Duration life) throws IOException {
    broker.evaluate(
        """
        rabbit:await_startup(),
        application:set_env(rabbitmq_auth_backend_oauth2, resource_server_id, <<"rabbitmq">>,
          [{persistent, true}]),
        application:set_env(rabbitmq_auth_backend_oauth2, key_config,
          [{signing_keys, #{<<"test">> => {map, #{<<"kty">> => <<"oct">>, <<"k">> => <<"%s">>}}}}],
          [{persistent, true}])\
        """
            .formatted(BASE64.encodeToString(KEY.getBytes(UTF_8))));
    new RabbitMqAdministrator(broker).enable("rabbitmq_auth_backend_oauth2");
    broker.evaluate(
        "application:set_env(rabbit, auth_backends,"
            + " [rabbit_auth_backend_internal, rabbit_auth_backend_oauth2]),"
            // So often a channel looks again whether its user still has a right.
            + " application:set_env(rabbit, channel_tick_interval, 1000)");
    TokenIssuer issuer =
        new TokenIssuer(
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), life);
    issuer.server.createContext("/token", issuer::answer);
    issuer.server.start();
    return issuer;
  }

  /** Has a connector log in with its tokens instead of the user in {@code rabbitmq.uri}. */
  public Map<String, String> settings(RabbitMqTestBroker broker) {
    Map<String, String> settings = new HashMap<>();
    settings.put(
        "rabbitmq.uri",
        "amqp://" + broker.address().getHostString() + ":" + broker.address().getPort());
    settings.put("rabbitmq.login", "oauth2");
    settings.put(
        "rabbitmq.oauth2.token.endpoint.url",
        "http://127.0.0.1:" + server.getAddress().getPort() + "/token");
    settings.put("rabbitmq.oauth2.client.id", CLIENT);
    settings.put("rabbitmq.oauth2.client.secret", SECRET);
    return settings;
  }

  /** How many tokens there have been. */
  public int issued() {
    return issued.get();
  }

  /** Whether it has an outage. */
  public void setAway(boolean on) {
    away = on;
  }

  private void answer(HttpExchange call) throws IOException {
    String asked = new String(call.getRequestBody().readAllBytes(), UTF_8);
    String login = CLIENT + ":" + SECRET;
    boolean known =
        ("Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
            .equals(call.getRequestHeaders().getFirst("Authorization"));
    if (away) {
      answer(call, 503, "<html>away</html>");
    } else if (!known) {
      answer(call, 401, "{\"error\":\"invalid_client\"}");
    } else if (asked.contains("scope=")) {
      answer(call, 400, "{\"error\":\"invalid_scope\"}");
    } else {
      String token = token();
      issued.incrementAndGet();
      answer(
          call,
          200,
          "{\"access_token\":\"%s\",\"expires_in\":%d}".formatted(token, life.toSeconds()));
    }
  }

  private static void answer(HttpExchange call, int status, String text) throws IOException {
    try (call) {
      byte[] body = text.getBytes(UTF_8);
      call.sendResponseHeaders(status, body.length);
      call.getResponseBody().write(body);
    }
  }

  private String token() {
    // Rounded up, with a second to spare: the renewal of so short a token begins only a second
    // early.
    long expiry = Instant.now().plus(life).getEpochSecond() + 2;
    String claims =
        """
        {"sub": "%s", "aud": ["rabbitmq"], "exp": %d, "scope": ["rabbitmq.tag:management",
         "rabbitmq.configure:*/*", "rabbitmq.write:*/*", "rabbitmq.read:*/*"]}\
        """
            .formatted(CLIENT, expiry);
    String signed = TOKEN_START + "." + BASE64.encodeToString(claims.getBytes(UTF_8));
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(KEY.getBytes(UTF_8), "HmacSHA256"));
      return signed + "." + BASE64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
