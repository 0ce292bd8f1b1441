package com.babelqueue.connect.broker.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.pulsar.internal.ConnectorTlsFactory;
import com.babelqueue.connect.broker.pulsar.internal.SourceClient;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client's own handshakes, which the check before it is created would otherwise hide. */
class PulsarTlsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static TempDirectory keys;
  private static TlsMaterial material;

  @BeforeAll
  static void createKeys() {
    keys = TempDirectory.create("keys");
    material = TlsMaterial.create(keys, TlsListener.FOR_ALL);
  }

  @AfterAll
  static void deleteKeys() {
    keys.close();
  }

  /** Through an SNI proxy, so that no host name is resolved. */
  @ParameterizedTest
  @CsvSource({
    "store,    localhost,     true,  true",
    "store,    other.invalid, true,  false",
    "store,    other.invalid, false, true",
    "file,     localhost,     true,  true",
    "file,     other.invalid, true,  false",
    "file,     other.invalid, false, true",
    "text,     localhost,     true,  true",
    "text,     other.invalid, true,  false",
    "text,     other.invalid, false, true",
    "none,     localhost,     false, false",
    "insecure, localhost,     true,  true"
  })
  void theSourceChecksCertificateAndHostNameAsConfigured(
      String trust, String host, String verify, boolean connects) throws Exception {
    try (ServerSocket server = listen()) {
      List<String> pairs = new ArrayList<>(trusting(trust));
      pairs.addAll(
          List.of(
              "pulsar.service.url",
              "pulsar+ssl://" + host + ":6651",
              "pulsar.ssl.verify.hostname",
              verify,
              "pulsar.client.proxyServiceUrl",
              "pulsar+ssl://127.0.0.1:" + server.getLocalPort(),
              "pulsar.client.proxyProtocol",
              "SNI"));
      ClientBuilder builder = SettingsFixture.settings(pairs.toArray(String[]::new)).builder(null);

      try (PulsarClient client = SourceClient.of(builder, 1, null)) {
        assertThat(sendsRequest(client, server)).isEqualTo(connects);
      }
    }
  }

  @Test
  void httpsLookupsUseRotatedCertificates() throws Exception {
    try (TempDirectory others = TempDirectory.create("keys");
        ServerSocket server = listen()) {
      Path trusted = TlsMaterial.create(others, TlsListener.FOR_ALL).certificatePem();
      PulsarSettings settings =
          SettingsFixture.settings(
              "pulsar.service.url",
              "https://127.0.0.1:" + server.getLocalPort(),
              "pulsar.ssl.truststore.type",
              "PEM",
              "pulsar.ssl.truststore.location",
              trusted.toString(),
              "pulsar.client.autoCertRefreshSeconds",
              "1");
      ClientBuilder builder = settings.builder(null);
      ConnectorTlsFactory.install(builder, settings.tls());

      try (PulsarClient client = builder.build()) {
        assertThat(sendsRequest(client, server)).isFalse();
        Files.copy(material.certificatePem(), trusted, StandardCopyOption.REPLACE_EXISTING);

        Await.until("the new certificate is trusted", LIMIT, () -> sendsRequest(client, server));
      }
    }
  }

  private static List<String> trusting(String form) throws IOException {
    return switch (form) {
      case "store" ->
          List.of(
              "pulsar.ssl.truststore.type", "PKCS12",
              "pulsar.ssl.truststore.location", material.trustStore().toString(),
              "pulsar.ssl.truststore.password", material.password());
      case "file" ->
          List.of(
              "pulsar.ssl.truststore.type",
              "PEM",
              "pulsar.ssl.truststore.location",
              material.certificatePem().toString());
      case "text" ->
          List.of(
              "pulsar.ssl.truststore.certificates", Files.readString(material.certificatePem()));
      case "insecure" -> List.of("pulsar.client.tlsAllowInsecureConnection", "true");
      default -> List.of();
    };
  }

  private static ServerSocket listen() throws IOException {
    ServerSocket server =
        material
            .serverContext()
            .getServerSocketFactory()
            .createServerSocket(0, 100, InetAddress.getLoopbackAddress());
    server.setSoTimeout((int) LIMIT.toMillis());
    return server;
  }

  /** Whether the client's next connection completes its handshake and sends something. */
  private static boolean sendsRequest(PulsarClient client, ServerSocket server) {
    CompletableFuture<?> lookup = SourceClient.topicsOf(client, "public/default");
    try (Socket connection = server.accept()) {
      connection.setSoTimeout((int) LIMIT.toMillis());
      return connection.getInputStream().read() >= 0;
    } catch (IOException e) {
      return false;
    } finally {
      lookup.cancel(false);
    }
  }
}
