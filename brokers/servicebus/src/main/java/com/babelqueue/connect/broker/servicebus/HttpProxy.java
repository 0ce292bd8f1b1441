package com.babelqueue.connect.broker.servicebus;

import com.azure.core.amqp.AmqpTransportType;
import com.azure.core.amqp.ProxyAuthenticationType;
import com.azure.core.amqp.ProxyOptions;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.http.ProxyOptions.Type;
import com.azure.core.util.Configuration;
import com.azure.core.util.Context;
import com.azure.core.util.HttpClientOptions;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.oauth.OAuth2Login;
import com.babelqueue.connect.config.Setting;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A connector's HTTP proxy for all traffic to Azure: AMQP over web sockets, the management API and
 * Microsoft Entra. If none is set, the SDK uses the worker's proxy settings. Thread-safe.
 */
final class HttpProxy {
  static final Setting<String> ADDRESS =
      Setting.text("servicebus.proxy.url", null, new HttpAddress())
          .low(
              "Proxy",
              "An HTTP proxy, such as http://proxy:3128, for Service Bus and Microsoft Entra. Needs "
                  + "servicebus.transport=websockets.");

  private static final Setting<String> USERNAME =
      Setting.text("servicebus.proxy.username")
          .low("Proxy user", "The user name for a proxy that requires authentication.");

  private static final Setting<Password> PASSWORD =
      Setting.secret("servicebus.proxy.password")
          .low("Proxy password", "The proxy user's password.");

  private static final int HTTP_PORT = 80;

  private final @Nullable URI url;
  private final @Nullable String username;
  private final @Nullable String password;

  HttpProxy(AbstractConfig config) {
    String address = ADDRESS.of(config);
    Password secret = PASSWORD.of(config);
    this.url = address == null || address.isBlank() ? null : URI.create(address);
    // UIs submit an empty string for a field that is not set.
    String user = USERNAME.of(config);
    this.username = user == null || user.isEmpty() ? null : user;
    this.password = secret == null || secret.value().isEmpty() ? null : secret.value();
  }

  static void define(ConfigSection section, Setting<?> transport) {
    section
        .addWith(Map.of(transport, "websockets"), ADDRESS)
        .addWith(Map.of(ADDRESS, "."), USERNAME, PASSWORD);
  }

  /** Reports invalid combinations of settings. */
  void check(AmqpTransportType transport, BiConsumer<String, String> problems) {
    if (url == null && username != null) {
      problems.accept(USERNAME.key(), "has no effect without " + ADDRESS);
    }
    if ((username == null) != (password == null)) {
      problems.accept(PASSWORD.key(), "must be set together with " + USERNAME);
    }
    if (url != null && transport == AmqpTransportType.AMQP) {
      problems.accept(ADDRESS.key(), "needs servicebus.transport=websockets");
    }
    if (url != null && !url.getScheme().equals("http")) {
      problems.accept(
          ADDRESS.key(),
          "must begin with http://; the traffic through the proxy is still encrypted");
    }
  }

  /** Returns the proxy's address, resolved again at each call, or empty without a proxy. */
  Optional<InetSocketAddress> address() {
    return Optional.ofNullable(url)
        .map(
            at -> new InetSocketAddress(at.getHost(), at.getPort() < 0 ? HTTP_PORT : at.getPort()));
  }

  Optional<ProxyOptions> forAmqp() {
    ProxyAuthenticationType login =
        username == null ? ProxyAuthenticationType.NONE : ProxyAuthenticationType.BASIC;
    return address()
        .map(at -> new ProxyOptions(login, new Proxy(Proxy.Type.HTTP, at), username, password));
  }

  Optional<HttpClient> forHttp() {
    return address()
        .map(at -> new com.azure.core.http.ProxyOptions(Type.HTTP, at))
        .map(proxy -> HttpClient.createDefault(new HttpClientOptions().setProxyOptions(proxy)))
        .map(client ->
            authorization()
                .<HttpClient>map(login -> new Authenticated(client, login))
                .orElse(client));
  }

  /** The value of Proxy-Authorization; empty without a user. */
  Optional<String> authorization() {
    return Optional.ofNullable(username)
        .map(user -> OAuth2Login.basic(user, String.valueOf(password)));
  }

  /** Whether the SDK uses the worker's proxy for web sockets to this address. */
  boolean isOfWorker(InetSocketAddress to) {
    if (url != null) {
      return false;
    }
    ProxySelector selector = ProxySelector.getDefault();
    try {
      return ProxyOptions.fromConfiguration(Configuration.getGlobalConfiguration())
              .isProxyAddressConfigured()
          || (selector != null
              && selector
                  .select(URI.create("https://" + to.getHostString() + ":" + to.getPort()))
                  .stream()
                  .anyMatch(proxy -> proxy.type() != Proxy.Type.DIRECT));
    } catch (IllegalArgumentException e) {
      // A malformed host name, which the SDK reports.
      return false;
    }
  }

  /**
   * Returns the failure for refused proxy authentication (HTTP 407).
   *
   * @param remedy text to append to the advice to check the user and the password; may be empty
   */
  static BrokerException refusedLogin(String remedy, @Nullable Throwable cause) {
    return BrokerException.misconfigured(
        PASSWORD.key(),
        "the proxy refused the authentication (HTTP 407); check "
            + USERNAME
            + " and the password"
            + remedy,
        cause);
  }

  /**
   * An HTTP client that adds the Proxy-Authorization header, which the JDK sends only to the proxy.
   * Giving the JDK client the password instead would make it drop each request's Authorization
   * header (JDK-8326949).
   */
  private static final class Authenticated implements HttpClient {
    private final HttpClient client;
    private final String authorization;

    Authenticated(HttpClient client, String authorization) {
      this.client = client;
      this.authorization = authorization;
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest request) {
      return send(request, Context.NONE);
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest request, Context context) {
      return client.send(signed(request), context);
    }

    @Override
    public HttpResponse sendSync(HttpRequest request, Context context) {
      return client.sendSync(signed(request), context);
    }

    private HttpRequest signed(HttpRequest request) {
      return request.copy().setHeader(HttpHeaderName.PROXY_AUTHORIZATION, authorization);
    }
  }
}
