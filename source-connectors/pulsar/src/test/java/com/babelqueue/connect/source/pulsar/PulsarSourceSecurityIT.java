package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.contract.TlsContract;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A broker that asks for tokens, and with TLS for a client's certificate too. */
@SystemTest
class PulsarSourceSecurityIT extends TlsContract {
  private static final String HOST = "localhost";
  private static final String TOPIC = "secured";

  private ConnectFixture<PulsarTestBroker> fixture;
  private PulsarTestBroker broker;

  PulsarSourceSecurityIT() {
    super("pulsar");
  }

  @BeforeAll
  void start() throws Exception {
    broker = PulsarTestBroker.secured();
    fixture = ConnectFixture.start(broker);
    broker.createQueue(TOPIC);
  }

  @AfterAll
  void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void messagesComeOverTls() throws Exception {
    broker.send(TOPIC, List.of(Envelopes.of(1)));

    assertArrives(withStores(HOST), 1);
  }

  @Test
  void topicsAreLookedUpOverHttp() throws Exception {
    broker.createQueue("http");
    broker.send("http", List.of(Envelopes.of(3)));

    assertArrives(
        ConnectFixture.sourceSettings(
            broker, "http", "http", "pulsar.service.url", broker.admin().url().toString()),
        3);
  }

  @Test
  void aTaskThatMeetsACertificateNobodyTrustsFailsAndNamesTheKey() {
    Map<String, String> settings = settings(HOST, true);
    settings.put("validate.connection", "false");
    settings.put("fatal.after.ms", "0");
    fixture.rest().put("untrusting", settings);

    assertThat(fixture.rest().awaitTaskFailed("untrusting", ConnectFixture.LIMIT))
        .contains("pulsar.ssl.truststore.location");
    fixture.rest().delete("untrusting");
  }

  @Test
  void messagesComeWithCertificatesAsText() throws Exception {
    broker.createQueue("text");
    broker.send("text", List.of(Envelopes.of(4)));
    Map<String, String> settings = withText(HOST);
    settings.put("pulsar.topics", "text");
    settings.put("kafka.topic", "text");

    assertArrives(settings, 4);
  }

  @Test
  void pemFilesPassToTheClient() {
    Map<String, String> settings = settings(HOST, true);
    String certificate = tls().certificatePem().toString();
    settings.put("pulsar.client.tlsTrustCertsFilePath", certificate);
    // The server's own are as good as any client's.
    settings.put("pulsar.client.tlsCertificateFilePath", certificate);
    settings.put(
        "pulsar.client.tlsKeyFilePath",
        tls().certificatePem().resolveSibling("server-key.pem").toString());

    assertThat(validate(settings)).isEmpty();
  }

  @Test
  void aPatternNeedsNoMoreThanSecurityMdLists() throws Exception {
    broker.createQueue("pattern-1");
    broker.send("pattern-1", List.of(Envelopes.of(2)));
    Map<String, String> settings =
        ConnectFixture.sourceSettings(
            broker,
            "",
            "pattern",
            "pulsar.topics.pattern",
            "persistent://public/default/pattern-.*");
    settings.putAll(
        broker.administrator().login(LeastRights.of("Apache Pulsar", "pulsar.topics.pattern")));

    assertArrives(settings, 2);
  }

  private void assertArrives(Map<String, String> settings, int number) {
    String topic = settings.get("kafka.topic");
    assertThat(validate(settings)).isEmpty();
    fixture.rest().put(topic, settings);
    assertThat(Envelopes.number(fixture.records(topic, 1).getFirst())).isEqualTo(number);
    fixture.rest().delete(topic);
  }

  @Override
  protected List<ConfigErrors> validate(Map<String, String> settings) {
    return fixture.rest().validate(settings.get("connector.class"), settings);
  }

  @Override
  protected TlsEndpoint tls() {
    return broker.tls().orElseThrow();
  }

  @Override
  protected Map<String, String> settings(String host, boolean encrypted) {
    return ConnectFixture.sourceSettings(
        broker,
        TOPIC,
        TOPIC,
        "pulsar.service.url",
        (encrypted ? "pulsar+ssl://" : "pulsar://") + host + ":" + tls().port());
  }
}
