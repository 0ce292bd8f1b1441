package com.babelqueue.connect.broker.pulsar.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.FreePorts;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.Test;

class FailoverLookupTest {
  private static final String TOPIC = "persistent://public/default/";

  @Test
  void httpLookupsStayWithAHostThatWorks() throws Exception {
    HttpServer first = listing("first");
    HttpServer second = listing("second");
    String both = "http://" + address(first) + "," + address(second);
    try (PulsarClient client = ExistingTopicsClient.of(PulsarClient.builder().serviceUrl(both))) {
      FailoverLookup.install(
          client, List.of("http://" + address(first), "http://" + address(second)));

      for (int i = 0; i < 2; i++) {
        assertThat(SourceClient.topicsOf(client, "public/namespace-" + i).get())
            .containsExactly(TOPIC + "first");
      }
    } finally {
      first.stop(0);
      second.stop(0);
    }
  }

  /** Pulsar's client would fail one of the two requests. They differ, or it might merge them. */
  @Test
  void noRequestFailsWhileAHostIsDown() throws Exception {
    HttpServer up = listing("first");
    String down = "http://127.0.0.1:" + FreePorts.next();
    String both = down + "," + address(up);
    try (PulsarClient client = ExistingTopicsClient.of(PulsarClient.builder().serviceUrl(both))) {
      FailoverLookup.install(client, List.of(down, "http://" + address(up)));

      for (int i = 0; i < 2; i++) {
        assertThat(SourceClient.topicsOf(client, "public/namespace-" + i).get()).hasSize(1);
      }
    } finally {
      up.stop(0);
    }
  }

  /** Starts a web service whose namespace has this one topic. */
  private static HttpServer listing(String topic) throws IOException {
    byte[] body = ("[\"" + TOPIC + topic + "\"]").getBytes(UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }

  private static String address(HttpServer server) {
    return "127.0.0.1:" + server.getAddress().getPort();
  }
}
