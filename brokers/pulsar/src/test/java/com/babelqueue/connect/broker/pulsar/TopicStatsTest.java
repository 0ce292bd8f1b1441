package com.babelqueue.connect.broker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.TopicStats.Load;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a partitioned topic's statistics give when a response is too large, or is missing. */
class TopicStatsTest {
  private static final String AGGREGATE =
      """
      {"metadata":{},"subscriptions":{"s":{"msgBacklogNoDelayed":7,"consumers":[{},{}]}}}\
      """;
  private static final String TOO_LARGE = "{\"publishers\":\"" + "x".repeat(9 << 20) + "\"}";

  /** The responses by query. Any other query fails. */
  private final Map<String, String> responses = new HashMap<>();

  private HttpServer admin;

  @BeforeEach
  void start() throws IOException {
    admin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    admin.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String query = exchange.getRequestURI().getQuery();
            if (responses.containsKey(query)) {
              exchange.sendResponseHeaders(200, 0);
              exchange.getResponseBody().write(responses.get(query).getBytes(UTF_8));
            } else {
              exchange.sendResponseHeaders(query == null ? 404 : 500, -1);
            }
          }
        });
  }

  @AfterEach
  void stop() {
    admin.stop(0);
  }

  @Test
  void countsAConsumerOfTwoPartitionsOnce() throws Exception {
    responses.put("perPartition=false", AGGREGATE);
    responses.put(
        "perPartition=true",
        """
        {"partitions":{"0":{"subscriptions":{"s":{"consumers":[{}]}}},
                       "1":{"subscriptions":{"s":{"consumers":[{}]}}}}}
        """);

    assertThat(load()).contains(new Load(7, 1));
  }

  @Test
  void keepsTheBacklogIfThePartitionsStatisticsAreTooLarge() throws Exception {
    responses.put("perPartition=false", AGGREGATE);
    responses.put("perPartition=true", TOO_LARGE);

    assertThat(load()).contains(new Load(7, null));
  }

  @Test
  void keepsTheBacklogIfThePartitionsStatisticsFail() throws Exception {
    responses.put("perPartition=false", AGGREGATE);

    assertThat(load()).contains(new Load(7, null));
  }

  @Test
  void omitsATopicWhoseStatisticsAreTooLarge() throws Exception {
    responses.put("perPartition=false", TOO_LARGE);

    assertThat(load()).isEmpty();
  }

  private Optional<Load> load() throws BrokerException {
    admin.start();
    String url = "http://127.0.0.1:" + admin.getAddress().getPort();
    try (TopicStats stats = new TopicStats(SettingsFixture.settings(), url)) {
      return stats.load(new PulsarTopic("orders"), "s");
    }
  }
}
