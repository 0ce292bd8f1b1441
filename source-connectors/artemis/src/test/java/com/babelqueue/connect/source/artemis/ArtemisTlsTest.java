package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.contract.TlsContract;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

@SystemTest
class ArtemisTlsTest extends TlsContract {
  private ArtemisTestBroker broker;

  ArtemisTlsTest() {
    super("artemis");
  }

  @BeforeAll
  void start() throws Exception {
    broker = ArtemisTestBroker.startWithTls(TlsListener.FOR_KNOWN_CLIENTS);
    broker.createQueue("orders");
  }

  @AfterAll
  void stop() {
    broker.close();
  }

  @Override
  protected List<ConfigErrors> validate(Map<String, String> settings) {
    return ConfigErrors.of(new ArtemisSourceConnector(), settings);
  }

  @Override
  protected TlsEndpoint tls() {
    return broker.tls().orElseThrow();
  }

  @Override
  protected Map<String, String> settings(String host, boolean encrypted) throws IOException {
    Map<String, String> settings = ConnectorExample.read("artemis-source.json").settings();
    settings.putAll(broker.connection(broker.address()));
    settings.put("artemis.uri", "failover:(amqp://" + host + ":" + tls().port() + ")");
    settings.put("artemis.ssl.enabled", Boolean.toString(encrypted));
    return settings;
  }
}
