package com.babelqueue.connect.broker.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.Test;

/** What the real client reports when its SNI proxy fails. */
class PulsarProxyTest {
  private static final String PROXY = "pulsar.client.proxyServiceUrl";

  @Test
  void namesAProxyThatIsDown() {
    BrokerException failure = failureAt(FreePorts.next());

    assertThat(failure).hasMessageContainingAll(PROXY, "cannot connect to the address");
    assertThat(failure.isRetriable()).isTrue();
  }

  @Test
  void namesTheTrustStoreWhenACertificateIsRefused() throws Exception {
    try (TempDirectory keys = TempDirectory.create("keys");
        ServerSocket broker = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        TcpProxy proxy =
            TcpProxy.withTls(
                (InetSocketAddress) broker.getLocalSocketAddress(),
                TlsMaterial.create(keys, TlsListener.FOR_ALL))) {
      assertThat(failureAt(proxy.port()))
          .hasMessageContainingAll("pulsar.ssl.truststore.location", "not trusted");
    }
  }

  @Test
  void namesAProxyThatHasNoRoute() throws Exception {
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", FreePorts.next())) {
      proxy.hangUp();
      BrokerException failure = failureAt(proxy.port());

      assertThat(failure).hasMessageContainingAll(PROXY, "route");
      assertThat(failure.isRetriable()).isTrue();
    }
  }

  @Test
  void namesAProxyThatResetsAfterTheClientHello() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      new Thread(() -> resetEachConnection(proxy)).start();

      assertThat(failureAt(proxy.getLocalPort())).hasMessageContainingAll(PROXY, "route");
    }
  }

  private static void resetEachConnection(ServerSocket proxy) {
    while (!proxy.isClosed()) {
      try (Socket client = proxy.accept()) {
        client.setSoLinger(true, 0);
        client.getInputStream().read();
      } catch (IOException e) {
        // The client or the test has ended.
      }
    }
  }

  private static BrokerException failureAt(int proxyPort) {
    PulsarClients clients =
        new PulsarClients(
            SettingsFixture.settings(
                "pulsar.service.url",
                "pulsar+ssl://127.0.0.1:" + FreePorts.next(),
                PROXY,
                "pulsar+ssl://127.0.0.1:" + proxyPort,
                "pulsar.client.proxyProtocol",
                "SNI",
                "pulsar.client.lookupTimeoutMs",
                "500"),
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
