package com.babelqueue.connect.sink.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Routes with the management responses of Artemis 2.19. */
@SystemTest
class OldArtemisSinkTest {
  private static ArtemisTestBroker broker;

  private final List<Finding> findings = new ArrayList<>();
  private JmsConnection connection;
  private Routes routes;

  @BeforeAll
  static void start() {
    broker = ArtemisTestBroker.startEmbedded();
    broker.manageAsOldVersion("");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @BeforeEach
  void connect() throws Exception {
    Map<String, String> settings = broker.sink("any", broker.address());
    settings.putAll(Map.of("name", "test", "topics", "t"));
    ArtemisSinkConfig config = new ArtemisSinkConfig(ClientTimeouts.generous(settings));
    connection =
        new ArtemisConnections(config.broker(), "test")
            .open(factory -> {}, ConnectionLoss.IGNORED_LOSS);
    routes = new Routes(config, connection, findings::add);
  }

  @AfterEach
  void close() {
    ArtemisConnections.close(connection);
  }

  @Test
  void aPrefixIsUnderstoodWithoutTheListOfAcceptors() throws Exception {
    broker.createQueue("orders");

    assertThat(routes.find("queue://orders", 0).route().name()).isEqualTo("orders");
    assertThat(findings).isEmpty();
  }

  /** An acceptor may have that prefix. */
  @Test
  void aNameThatSeemsMissingIsLeftToTheBroker() throws Exception {
    broker.neverCreateByUse("jms.queue.orders");

    assertThat(routes.find("jms.queue.orders", 0).route().name()).isEqualTo("jms.queue.orders");
    assertThat(findings).isEmpty();
  }

  @Test
  void moreRoutesThanAreLookedUpSinglyAreRenewed() throws Exception {
    for (int i = 0; i < 101; i++) {
      broker.createQueue("many-" + i);
      routes.find("many-" + i, 0);
    }
    routes.endLookups();
    long later = Duration.ofMinutes(1).toNanos();

    routes.find("many-0", later);

    assertThat(routes.find("many-100", later + 1).at()).isEqualTo(later);
    assertThat(findings).isEmpty();
  }
}
