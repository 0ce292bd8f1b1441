package com.babelqueue.connect.broker.servicebus;

import com.azure.core.credential.AccessToken;
import com.azure.core.credential.TokenCredential;
import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.Configuration;
import com.azure.core.util.Context;
import com.babelqueue.connect.broker.tls.TlsFault;
import java.net.HttpURLConnection;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The HTTP client through which one Azure credential requests tokens. It reaches Microsoft Entra
 * through the connector's proxy, and the machine's identity endpoint directly, since no proxy can
 * reach that endpoint. It also records two HTTP errors whose status Azure's libraries discard: the
 * proxy's 407 and the identity endpoint's 400. Thread-safe.
 */
final class TokenRequests implements HttpClient {
  private final HttpClient defaultClient = HttpClient.createDefault();
  private final HttpClient toEntra;
  private final @Nullable String authorityHost;

  /**
   * The last response if it was the proxy's 407 or the identity endpoint's 400, otherwise null.
   * Written by the HTTP clients' threads.
   */
  private volatile @Nullable HttpResponse refusal;

  /**
   * The failure of the last request to Entra if it got no response, otherwise null. Written by the
   * HTTP clients' threads.
   */
  private volatile @Nullable Throwable unreachable;

  /** Emits the failure of each request to the authority host that got no response. */
  private final Sinks.Many<Throwable> unanswered = Sinks.many().multicast().directBestEffort();

  /** The latest token, or null before the first one. Written by the credential's threads. */
  private volatile @Nullable AccessToken latest;

  TokenRequests(HttpProxy proxy, String authority) {
    authorityHost = URI.create(authority).getHost();
    toEntra = proxy.forHttp().orElse(defaultClient);
  }

  @Override
  public Mono<HttpResponse> send(HttpRequest request) {
    return send(request, Context.NONE);
  }

  @Override
  public Mono<HttpResponse> send(HttpRequest request, Context context) {
    boolean local = isIdentityEndpoint(request.getUrl().toString());
    int refused = local ? HttpURLConnection.HTTP_BAD_REQUEST : HttpURLConnection.HTTP_PROXY_AUTH;
    return (local ? defaultClient : toEntra)
        .send(request, context)
        .doOnNext(response -> refusal = response.getStatusCode() == refused ? response : null)
        .doOnNext(response -> unreachable = null)
        .doOnError(failure -> {
          refusal = null;
          unreachable = local ? null : failure;
          if (!local && request.getUrl().getHost().equalsIgnoreCase(authorityHost)) {
            unanswered.tryEmitNext(failure);
          }
        });
  }

  /**
   * Whether a URL is the machine's identity endpoint. Entra always uses HTTPS; an identity endpoint
   * uses HTTP unless the environment sets its URL.
   */
  private static boolean isIdentityEndpoint(String url) {
    String named =
        Configuration.getGlobalConfiguration().get(Configuration.PROPERTY_IDENTITY_ENDPOINT, "");
    return url.startsWith("http:") || (!named.isEmpty() && url.startsWith(named));
  }

  /**
   * Wraps a credential that uses this client, so that its failures name the refusal or the network
   * failure.
   */
  TokenCredential explaining(TokenCredential credential) {
    return request ->
        Mono.firstWithSignal(Mono.defer(this::earlyFailure), credential.getToken(request))
            .doOnNext(token -> latest = token)
            .onErrorMap(this::explain);
  }

  /**
   * Fails at the second token request that gets no response, unless a valid token is held. The
   * SDK's retries outlast the operation timeout, which would hide the cause. A renewal of a still
   * valid token keeps all its retries, since its failure would close the links.
   */
  private Mono<AccessToken> earlyFailure() {
    AccessToken token = latest;
    return token != null && !token.isExpired()
        ? Mono.never()
        : unanswered.asFlux().elementAt(1).flatMap(Mono::error);
  }

  private Throwable explain(Throwable failure) {
    Throwable cause = unreachable;
    if (cause != null) {
      return new ClientAuthenticationException(whyUnreachable(cause), null, failure);
    }
    HttpResponse last = refusal;
    if (last == null) {
      return failure;
    }
    return new ClientAuthenticationException(
        last.getStatusCode() == HttpURLConnection.HTTP_PROXY_AUTH
            ? "the proxy requires authentication (HTTP 407)"
            : "the managed identity is not assigned to this machine (HTTP 400); assign it, or name an assigned identity in "
                + EntraLogin.MANAGED_IDENTITY,
        last,
        failure);
  }

  private static String whyUnreachable(Throwable cause) {
    if (TlsFault.in(cause).filter(TlsFault::isOfCertificate).isPresent()) {
      return "the certificate of Microsoft Entra was refused; check "
          + EntraLogin.AUTHORITY
          + " and the worker's javax.net.ssl.trustStore";
    }
    return "Microsoft Entra cannot be reached (%s); check %s and the network"
        .formatted(
            ServiceBusFailures.isUnknownHost(cause)
                ? "unknown host"
                : cause.getClass().getSimpleName(),
            EntraLogin.AUTHORITY);
  }
}
