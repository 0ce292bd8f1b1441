package com.babelqueue.connect.broker.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PulsarSettingsTest {
  private static final String BASIC = "org.apache.pulsar.client.impl.auth.AuthenticationBasic";
  private static final String OAUTH =
      "org.apache.pulsar.client.impl.auth.oauth2.AuthenticationOAuth2";

  @ParameterizedTest
  @ValueSource(
      strings = {"pulsar://a:6650", "pulsar+ssl://a:6651,b:6651", "http://a:8080", "https://a"})
  void addressesOfPulsarAreTaken(String url) {
    assertThat(SettingsFixture.config(PulsarSettings.SERVICE_URL.key(), url)).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost:6650", "amqp://a", "pulsar://", "", "pulsar://me:pw@a:6650"})
  void otherAddressesAreRefusedAndNotQuoted(String url) {
    assertThatThrownBy(() -> SettingsFixture.config(PulsarSettings.SERVICE_URL.key(), url))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(PulsarSettings.SERVICE_URL.key())
        .message()
        .doesNotContain("pw@");
  }

  @Test
  void goodSettingsHaveNoProblems() {
    assertThat(problems()).isEmpty();
    assertThat(problems("pulsar.auth.token", "t")).isEmpty();
    assertThat(
            problems(
                "pulsar.auth.plugin",
                BASIC,
                "pulsar.auth.params",
                "{\"userId\":\"me\",\"password\":\"pw\"}"))
        .isEmpty();
    assertThat(
            problems(
                "pulsar.auth.plugin",
                OAUTH,
                "pulsar.auth.params",
                "{\"issuerUrl\":\"https://a\",\"privateKey\":\"file:///k\",\"audience\":\"b\"}"))
        .isEmpty();
    assertThat(problems("pulsar.client.keepAliveIntervalSeconds", "20")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "pulsar.auth.plugin,                 no.such.Class, pulsar.auth.plugin",
    "pulsar.auth.params,                 CANARY,        pulsar.auth.params",
    "pulsar.ssl.enabled,                 true,          pulsar.service.url",
    "pulsar.client.keepAliveIntervalSecs, CANARY,       pulsar.client.keepAliveIntervalSecs",
    "pulsar.client.authParams,           CANARY,        pulsar.client.authParams",
    "pulsar.client.numIoThreads,         CANARY,        pulsar.client.numIoThreads",
    "pulsar.client.tlsTrustCertsFilePath, CANARY,       pulsar.ssl.enabled"
  })
  void problemsAreBlamedOnTheKeyWithoutItsValue(String key, String value, String fault) {
    Map<String, String> problems = problems(key, value);

    assertThat(problems).containsOnlyKeys(fault);
    assertThat(problems.get(fault)).doesNotContain("CANARY");
  }

  @Test
  void parametersThatAPluginRefusesAreNotQuoted() {
    Map<String, String> problems =
        problems("pulsar.auth.plugin", OAUTH, "pulsar.auth.params", "CANARY");

    assertThat(problems).containsOnlyKeys("pulsar.auth.plugin");
    assertThat(problems.get("pulsar.auth.plugin")).doesNotContain("CANARY");
  }

  @Test
  void twoWaysToLogInAreOneTooMany() {
    assertThat(
            problems(
                "pulsar.auth.token", "t", "pulsar.auth.plugin", BASIC, "pulsar.auth.params", "a:b"))
        .containsOnlyKeys("pulsar.auth.plugin");
  }

  @Test
  void aTrustStoreThatIsNotThereIsBlamed() {
    assertThat(
            problems(
                "pulsar.service.url", "pulsar+ssl://a:6651",
                "pulsar.ssl.truststore.location", "missing.p12"))
        .containsOnlyKeys("pulsar.ssl.truststore.location");
  }

  /** What the JDK cannot read, the client may. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pulsar+ssl://a,b:7|a:6651,b:7",
        "PULSAR://a|a:6650",
        "https://a/|a:443",
        "pulsar+ssl://a:6651,under_score:6651|",
        "pulsar+ssl://not a host:6651|"
      })
  void addressesAreThoseOfAllHosts(String url, String places) {
    assertThat(ServiceUrl.addresses(url))
        .isEqualTo(
            places == null
                ? List.of()
                : Stream.of(places.split(",", -1))
                    .map(one -> address(one.split(":", -1)))
                    .toList());
  }

  @Test
  void tlsAuthenticationNeedsNoFilesBesideAKeyInText() {
    PulsarSettings settings =
        SettingsFixture.settings(
            "pulsar.service.url", "pulsar+ssl://a:6651",
            "pulsar.auth.plugin", "org.apache.pulsar.client.impl.auth.AuthenticationTls",
            "pulsar.ssl.keystore.key", "any");

    assertThat(settings.authentication().getAuthMethodName()).isEqualTo("tls");
    assertThatCode(() -> settings.authentication().getAuthData("a")).doesNotThrowAnyException();
  }

  @Test
  void textIsRefusedBesideTheClientsOwnFiles() {
    assertThat(
            problems(
                "pulsar.service.url", "pulsar+ssl://a:6651",
                "pulsar.client.tlsKeyFilePath", "key.pem",
                "pulsar.ssl.truststore.certificates", "any"))
        .extractingByKey("pulsar.ssl.truststore.certificates")
        .asString()
        .contains("pulsar.client.tls*");
  }

  private static InetSocketAddress address(String... parts) {
    return InetSocketAddress.createUnresolved(parts[0], Integer.parseInt(parts[1]));
  }

  /** The client would fill the log with its own attempts. */
  @Test
  void aClientIsMadeOnlyWhereSomethingListens() throws Exception {
    InetSocketAddress address;
    try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = (InetSocketAddress) broker.getLocalSocketAddress();
    }
    String url = "pulsar://127.0.0.1:" + address.getPort();
    PulsarClients clients =
        new PulsarClients(
            SettingsFixture.settings("pulsar.service.url", url, "pulsar.auth.token", "t"),
            "topics",
            null);

    assertThatThrownBy(clients::open)
        .isInstanceOf(BrokerException.class)
        .hasMessageContaining("pulsar.service.url");
    try (ServerSocket broker = new ServerSocket()) {
      broker.bind(address);
      PulsarClient client = clients.open();
      PulsarClients.close(client);
      assertThat(client.isClosed()).isTrue();
    }
  }

  private static Map<String, String> problems(String... pairs) {
    Map<String, String> problems = new TreeMap<>();
    SettingsFixture.settings(pairs).check(problems::put);
    return problems;
  }
}
