package com.babelqueue.connect.broker.servicebus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.core.credential.AccessToken;
import com.azure.core.credential.TokenRequestContext;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** How long a request for a token lasts while nothing listens at the authority's address. */
class TokenRequestsTest {
  private static final AccessToken VALID = new AccessToken("dummy", OffsetDateTime.MAX);

  @AutoClose private final Socket deaf = new Socket();
  private String authority;
  private TokenRequests requests;

  @BeforeEach
  void reservePort() throws IOException {
    deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    authority = "https://127.0.0.1:" + deaf.getLocalPort();
    AbstractConfig config =
        new AbstractConfig(ServiceBusSettings.define(new ConfigDef()), Map.of());
    requests = new TokenRequests(new HttpProxy(config), authority);
  }

  @Test
  void aLoginNamesEntraBeforeTheRetriesEnd() {
    token(Mono.just(new AccessToken("expired", OffsetDateTime.MIN)));

    assertThatThrownBy(() -> token(afterFailures(3, authority)))
        .hasMessageContaining("Microsoft Entra cannot be reached");
  }

  @Test
  void aLoginSurvivesOneFailureAndARenewalAllThatAreRetried() {
    assertThat(token(afterFailures(1, authority))).isSameAs(VALID);
    assertThat(token(afterFailures(3, authority))).isSameAs(VALID);
  }

  @Test
  void failuresOfAnotherHostDoNotEndALogin() {
    assertThat(token(afterFailures(3, authority.replace("127.0.0.1", "localhost"))))
        .isSameAs(VALID);
  }

  private Mono<AccessToken> afterFailures(int count, String url) {
    return Mono.defer(() -> requests.send(new HttpRequest(HttpMethod.GET, url)))
        .retry(count - 1L)
        .onErrorResume(failure -> Mono.empty())
        .thenReturn(VALID);
  }

  private AccessToken token(Mono<AccessToken> ofSdk) {
    return requests
        .explaining(request -> ofSdk)
        .getToken(new TokenRequestContext())
        .block(Duration.ofMinutes(1));
  }
}
