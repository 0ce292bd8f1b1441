package com.babelqueue.connect.broker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the client's own OAuth 2 plugin throws. The broker only accepts connections. */
class PulsarOAuth2Test {
  private HttpServer issuer;

  @BeforeEach
  void start() throws IOException {
    issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer.start();
  }

  @AfterEach
  void stop() {
    issuer.stop(0);
  }

  @ParameterizedTest
  @CsvSource({
    "200, 401, false, does not accept",
    "200, 503, true, identity provider",
    "503, 503, true, identity provider"
  })
  void tellsARefusalFromAnOutage(int ofMetadata, int ofToken, boolean retriable, String cause)
      throws Exception {
    String url = "http://127.0.0.1:" + issuer.getAddress().getPort();
    respond(
        "/", ofMetadata, ofMetadata == 200 ? "{\"token_endpoint\":\"" + url + "/token\"}" : "busy");
    respond("/token", ofToken, "{\"error\":\"invalid_client\"}");

    BrokerException failure = failureAt(url);

    assertThat(failure).hasMessageContainingAll("pulsar.auth.params", cause);
    assertThat(failure.isRetriable()).isEqualTo(retriable);
  }

  @Test
  void namesAnUntrustedCertificate() throws Exception {
    try (TempDirectory keys = TempDirectory.create("keys");
        TcpProxy front =
            TcpProxy.withTls(issuer.getAddress(), TlsMaterial.create(keys, TlsListener.FOR_ALL))) {
      assertThat(failureAt("https://127.0.0.1:" + front.port()))
          .hasMessageContainingAll("pulsar.auth.params", "certificate");
    }
  }

  @Test
  void theIdentityProviderKeepsItsOwnCertificatesBesideTheClustersText() throws Exception {
    respond("/", 200, "{\"token_endpoint\":\"https://127.0.0.1/token\"}");
    try (TempDirectory keys = TempDirectory.create("keys");
        TempDirectory clusterKeys = TempDirectory.create("keys")) {
      TlsMaterial material = TlsMaterial.create(keys, TlsListener.FOR_ALL);
      Path cluster = TlsMaterial.create(clusterKeys, TlsListener.FOR_ALL).certificatePem();
      try (TcpProxy front = TcpProxy.withTls(issuer.getAddress(), material)) {
        PulsarSettings settings =
            SettingsFixture.settings(
                "pulsar.service.url",
                "pulsar+ssl://127.0.0.1:" + FreePorts.next(),
                "pulsar.ssl.truststore.certificates",
                Files.readString(cluster),
                "pulsar.auth.plugin",
                "org.apache.pulsar.client.impl.auth.oauth2.AuthenticationOAuth2",
                "pulsar.auth.params",
                """
                {"issuerUrl": "https://127.0.0.1:%d", "privateKey": "data:,", "trustCertsFilePath": "%s"}
                """
                    .formatted(
                        front.port(), material.certificatePem().toString().replace('\\', '/')));

        // A new client reads the provider's metadata.
        assertThatCode(() -> settings.builder(settings.authentication()).build().close())
            .doesNotThrowAnyException();
      }
    }
  }

  private void respond(String path, int status, String body) {
    issuer.createContext(
        path,
        call -> {
          try (call) {
            call.getRequestBody().readAllBytes();
            call.sendResponseHeaders(status, 0);
            call.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
  }

  private static BrokerException failureAt(String url) throws IOException {
    String key =
        Base64.getEncoder()
            .encodeToString("{\"client_id\":\"app\",\"client_secret\":\"dummy\"}".getBytes(UTF_8));
    try (ServerSocket broker = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      PulsarClients clients =
          new PulsarClients(
              SettingsFixture.settings(
                  "pulsar.service.url",
                  "pulsar://127.0.0.1:" + broker.getLocalPort(),
                  "pulsar.auth.plugin",
                  "org.apache.pulsar.client.impl.auth.oauth2.AuthenticationOAuth2",
                  "pulsar.auth.params",
                  "{\"issuerUrl\":\"%s\",\"privateKey\":\"data:application/json;base64,%s\"}"
                      .formatted(url, key)),
              "pulsar.topics",
              null);
      return catchThrowableOfType(
          BrokerException.class,
          () -> {
            try (PulsarClient client = clients.open()) {
              clients.partitions(client, List.of("orders"), Duration.ofMinutes(1));
            }
          });
    }
  }
}
