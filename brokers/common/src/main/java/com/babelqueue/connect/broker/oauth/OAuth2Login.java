package com.babelqueue.connect.broker.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.ProtocolCheck;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsFault;
import com.babelqueue.connect.config.JsonMappers;
import com.babelqueue.connect.config.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Gets OAuth 2 tokens from an identity provider with the client credentials grant (RFC 6749,
 * section 4.4).
 *
 * <p>All connections share one token. If the provider is unavailable, that token is used until it
 * expires. The client libraries' own OAuth support is not used, since it cannot distinguish an
 * outage from a refusal. Thread-safe.
 */
public final class OAuth2Login {
  /** A token's lifetime if the provider states none. */
  private static final long DEFAULT_LIFETIME_SECONDS = 300;

  private static final long MAX_LIFETIME_SECONDS = 86_400;

  /** The maximum bytes to read from an error response, which is a short JSON object. */
  private static final int ERROR_BYTES = 1_000;

  private static final int NO_STATUS = -1;

  private final AbstractConfig config;
  private final TlsClient tls;
  private final OAuth2Settings keys;
  private final int timeout;

  // Guarded by this. Times are System.nanoTime values.
  private String token = "";
  private long receivedNanos;
  private long lifetimeNanos;

  /** Whether the client id and secret were form-encoded when the provider last accepted them. */
  private boolean formEncoded;

  /**
   * Creates a token source without contacting the provider.
   *
   * @param tls the TLS settings for an https endpoint
   * @param timeout the connect timeout and the read timeout, each in ms
   */
  public OAuth2Login(OAuth2Settings keys, AbstractConfig config, TlsClient tls, int timeout) {
    this.keys = keys;
    this.timeout = timeout;
    this.config = config;
    this.tls = tls;
  }

  /**
   * Reports required OAuth 2 settings that are missing, or are set without effect.
   *
   * @param inUse whether the connector authenticates with OAuth 2
   */
  public void check(boolean inUse, BiConsumer<String, String> problems) {
    for (Setting<?> setting : List.of(keys.endpoint, keys.clientId, keys.clientSecret)) {
      boolean given = !text(setting).isEmpty();
      if (given != inUse) {
        problems.accept(
            setting.key(),
            (inUse ? "must be set with " : "has no effect without ") + keys.login + "=oauth2");
      }
    }
  }

  /**
   * Returns a valid token, which is renewed after four fifths of its lifetime.
   *
   * @throws BrokerException an outage, or a misconfiguration if the provider refuses the client or
   *     the scope
   */
  public synchronized String token() throws BrokerException {
    long age = System.nanoTime() - receivedNanos;
    if (token.isEmpty() || age >= lifetimeNanos / 5 * 4) {
      try {
        renew();
      } catch (BrokerException e) {
        if (token.isEmpty() || age >= lifetimeNanos) {
          throw e;
        }
      }
    }
    return token;
  }

  /** How long to wait before calling {@link #token()} again to renew the token. */
  public synchronized Duration pause() {
    return Duration.ofNanos(
        Math.max(lifetimeNanos / 20, receivedNanos + lifetimeNanos / 5 * 4 - System.nanoTime()));
  }

  /**
   * Requests a new token, trying both encodings of id and secret if needed. RFC 6749, section
   * 2.3.1, requires form-encoding, which Keycloak expects. Other providers compare the raw values,
   * and no provider says which form it expects.
   */
  private void renew() throws BrokerException {
    try {
      request(authorization(formEncoded));
    } catch (BrokerException e) {
      if (!keys.clientId.key().equals(e.setting())
          || authorization(true).equals(authorization(false))) {
        throw e;
      }
      request(authorization(!formEncoded));
      formEncoded = !formEncoded;
    }
  }

  private String authorization(boolean encoded) {
    String id = text(keys.clientId);
    String secret = text(keys.clientSecret);
    return encoded
        ? basic(URLEncoder.encode(id, UTF_8), URLEncoder.encode(secret, UTF_8))
        : basic(id, secret);
  }

  private void request(String authorization) throws BrokerException {
    try {

      HttpURLConnection call = tls.call(text(keys.endpoint), timeout);
      // Replace the default read timeout, since a stopping task waits for this call.
      call.setReadTimeout(timeout);
      call.setInstanceFollowRedirects(false);
      call.setRequestProperty("Authorization", authorization);
      call.setDoOutput(true);
      try (OutputStream body = call.getOutputStream()) {
        body.write(
            ("grant_type=client_credentials"
                    + parameter("scope", text(keys.scope))
                    + parameter("audience", text(keys.audience)))
                .getBytes(UTF_8));
      }
      switch (call.getResponseCode()) {
        case HttpURLConnection.HTTP_OK -> read(call.getInputStream());
        case HttpURLConnection.HTTP_BAD_REQUEST,
            HttpURLConnection.HTTP_UNAUTHORIZED,
            HttpURLConnection.HTTP_FORBIDDEN ->
            throw refused(call.getErrorStream());
        case NO_STATUS -> throw explained(outage("does not respond in HTTP; correct the port"));
        default -> throw outage("responded with HTTP status " + call.getResponseCode());
      }
    } catch (IOException e) {
      Optional<TlsFault> fault = TlsFault.in(e).filter(TlsFault::isOfCertificate);
      if (fault.isPresent()) {
        throw outage(
            "failed the TLS handshake: "
                + fault.get().describe().replace("the broker", "the server")
                + "; check "
                + tls.keyOf(fault.get()));
      }
      // The exception's message is left out, since it may quote the response.
      throw explained(outage("gave no valid response (" + e.getClass().getSimpleName() + ")"));
    }
  }

  private void read(InputStream body) throws IOException, BrokerException {
    JsonNode response;
    try {
      response = JsonMappers.plain().readTree(body);
    } catch (JacksonException e) {
      throw JsonMappers.responseFailure(e);
    }
    String fresh = response.path("access_token").asString("");
    if (fresh.isEmpty()) {
      throw outage("responded without a token");
    }
    token = fresh;
    receivedNanos = System.nanoTime();
    long seconds = response.path("expires_in").asLong(DEFAULT_LIFETIME_SECONDS);
    lifetimeNanos =
        Duration.ofSeconds(Math.max(1, Math.min(MAX_LIFETIME_SECONDS, seconds))).toNanos();
  }

  private BrokerException refused(@Nullable InputStream body) throws IOException {
    boolean scope =
        body != null
            && new String(body.readNBytes(ERROR_BYTES), UTF_8).contains("\"invalid_scope\"");
    return BrokerException.misconfigured(
        scope ? keys.scope.key() : keys.clientId.key(),
        "the address in "
            + keys.endpoint
            + " refuses "
            + (scope ? "the scope" : "the client id or secret"),
        null);
  }

  /**
   * Returns the failure, or a wrong-protocol error if the endpoint speaks another protocol. Skips
   * the check once a token has been issued.
   */
  private BrokerException explained(BrokerException failure) {
    return token.isEmpty()
        ? ProtocolCheck.ofUrl(keys.endpoint.key(), text(keys.endpoint)).explain(failure)
        : failure;
  }

  private BrokerException outage(String what) {
    return BrokerException.outage("the address in " + keys.endpoint + " " + what, null);
  }

  private static String parameter(String name, String value) {
    return value.isEmpty() ? "" : "&" + name + "=" + URLEncoder.encode(value, UTF_8);
  }

  public static String basic(String name, String password) {
    return "Basic " + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(UTF_8));
  }

  private String text(Setting<?> setting) {
    Object value = setting.of(config);
    return value == null
        ? ""
        : (value instanceof Password secret ? secret.value() : value.toString()).strip();
  }
}
