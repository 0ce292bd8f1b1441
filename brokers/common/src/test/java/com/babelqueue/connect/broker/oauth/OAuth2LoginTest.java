package com.babelqueue.connect.broker.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsSettings;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Providers differ in whether they decode the client's id and secret. */
class OAuth2LoginTest {
  private HttpServer provider;
  private volatile String granted = "{\"access_token\":\"granted\"}";

  @AfterEach
  void stop() {
    provider.stop(0);
  }

  @ParameterizedTest
  @CsvSource({"app/1, a+b%c=", "app%2F1, a%2Bb%25c%3D"})
  void logsInWhetherOrNotTheProviderDecodes(String id, String secret) throws Exception {
    assertThat(loginAtProviderOf(id, secret).token()).isEqualTo("granted");
  }

  @Test
  void aWrongSecretIsRefusedInBothForms() throws Exception {
    OAuth2Login login = loginAtProviderOf("app/1", "other");

    assertThatThrownBy(login::token)
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(e.setting()).isEqualTo("mq.oauth2.client.id"));
  }

  @Test
  void aResponseThatIsNotJsonIsAnOutageAndIsNotQuoted() throws Exception {
    OAuth2Login login = loginAtProviderOf("app/1", "a+b%c=");
    granted = "access_token=granted";

    assertThatThrownBy(login::token)
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue())
        .hasMessageContaining("gave no valid response")
        .hasMessageNotContaining("access_token")
        .hasNoCause();
  }

  @Test
  void namesARefusedCertificateOfTheProvider() throws Exception {
    loginAtProviderOf("app/1", "a+b%c=");
    try (TempDirectory keys = TempDirectory.create("keys")) {
      TlsMaterial tls = TlsMaterial.create(keys, TlsListener.FOR_KNOWN_CLIENTS);
      Map<String, String> trusting =
          Map.of(
              "mq.ssl.truststore.location",
              tls.trustStore().toString(),
              "mq.ssl.truststore.password",
              tls.password());
      try (TcpProxy front = TcpProxy.withTls(provider.getAddress(), tls)) {
        String named = "https://localhost:" + front.port();

        assertThatThrownBy(loginAt(named, Map.of())::token)
            .hasMessageContainingAll("is not trusted", "mq.ssl.truststore.location");
        assertThatThrownBy(loginAt("https://127.0.0.1:" + front.port(), trusting)::token)
            .hasMessageContainingAll("for another host", "mq.oauth2.token.endpoint.url");
        assertThat(loginAt(named, trusting).token()).isEqualTo("granted");
      }
    }
  }

  /** The provider expects this id and secret on the wire. */
  private OAuth2Login loginAtProviderOf(String id, String secret) throws IOException {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext(
        "/",
        call -> {
          try (call) {
            call.getRequestBody().readAllBytes();
            boolean known =
                OAuth2Login.basic(id, secret)
                    .equals(call.getRequestHeaders().getFirst("Authorization"));
            call.sendResponseHeaders(known ? 200 : 401, 0);
            call.getResponseBody().write((known ? granted : "{}").getBytes(UTF_8));
          }
        });
    provider.start();
    return loginAt("http://127.0.0.1:" + provider.getAddress().getPort(), Map.of());
  }

  private static OAuth2Login loginAt(String url, Map<String, String> more) {

    ConfigDef definition = new ConfigDef();
    Setting<String> login = Setting.text("mq.login").high("");
    TlsSettings tls = new TlsSettings("mq.");
    tls.define(definition, login, "^mqs:");
    OAuth2Settings keys = new OAuth2Settings("mq.");
    keys.define(definition);
    Map<String, String> props = new HashMap<>(more);
    props.put("mq.oauth2.token.endpoint.url", url);
    props.put("mq.oauth2.client.id", "app/1");
    props.put("mq.oauth2.client.secret", "a+b%c=");
    AbstractConfig config = new AbstractConfig(definition, props, false);
    return new OAuth2Login(keys, config, new TlsClient(tls, config, "mq.login", false), 60_000);
  }
}
