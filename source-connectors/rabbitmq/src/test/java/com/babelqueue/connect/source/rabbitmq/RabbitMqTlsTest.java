package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.contract.TlsContract;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@SystemTest
class RabbitMqTlsTest extends TlsContract {
  @AutoClose private RabbitMqTestBroker broker;

  RabbitMqTlsTest() {
    super("rabbitmq");
  }

  @BeforeAll
  void start() throws IOException {
    broker = RabbitMqTestBroker.startRabbitMq(TlsListener.FOR_KNOWN_CLIENTS);
    assumeTrue(broker.tls().isPresent(), InstalledServers.missing("rabbitmq-server"));
    broker.createQueue("orders");
  }

  @Test
  void aCertificateLogsIn() throws Exception {
    Map<String, String> settings = withStores("localhost");
    settings.put("rabbitmq.login", "certificate");

    assertThat(validate(settings)).as("the certificate is of nobody yet").isNotEmpty();
    broker.addUser("client", "no password of any use", ".*", ".*", ".*");
    assertThat(validate(settings)).isEmpty();
  }

  @Override
  protected List<ConfigErrors> validate(Map<String, String> settings) {
    return ConfigErrors.of(new RabbitMqSourceConnector(), settings);
  }

  @Override
  protected TlsEndpoint tls() {
    return broker.tls().orElseThrow();
  }

  @Override
  protected Map<String, String> settings(String host, boolean encrypted) throws IOException {
    Map<String, String> settings = ConnectorExample.read("rabbitmq-source.json").settings();
    settings.put("rabbitmq.uri", (encrypted ? "amqps://" : "amqp://") + host + ":" + tls().port());
    return settings;
  }
}
