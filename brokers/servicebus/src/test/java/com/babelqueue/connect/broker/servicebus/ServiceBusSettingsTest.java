package com.babelqueue.connect.broker.servicebus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.azure.core.amqp.AmqpTransportType;
import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Paths and connection strings; the keys as a whole are tested with the connector. */
class ServiceBusSettingsTest {
  private static final String GOOD =
      "Endpoint=sb://h/;SharedAccessKeyName=n;SharedAccessKey=CANARY";

  @Test
  void keepsItsEntraCredentialUntilTheSecretIsRotated() {
    Map<String, String> started =
        Map.of(
            "servicebus.namespace", "shop.servicebus.windows.net",
            "servicebus.tenant.id", "tenant",
            "servicebus.client.id", "application",
            "servicebus.client.secret", "old");
    RotatableConfig config =
        new RotatableConfig(ServiceBusSettings.define(new ConfigDef()), started, false) {};
    config.rotateCredentialsFrom(started, () -> Map.of("servicebus.client.secret", "new"));
    ServiceBusSettings rotating = new ServiceBusSettings(config);
    Object first = rotating.credential();
    assertThat(rotating.credential()).isSameAs(first);

    RotatableConfig.rereadCredentials(config);

    assertThat(rotating.credential()).isNotSameAs(first);
  }

  @Test
  void pathsNameQueuesAndSubscriptions() {
    assertThat(EntityPath.parse("k", "orders")).isEqualTo(new EntityPath("orders", null, false));
    // How MassTransit names the topic of a fault.
    assertThat(EntityPath.parse("k", "MassTransit/Fault--Shop/Order--/subscriptions/bridge-"))
        .isEqualTo(new EntityPath("MassTransit/Fault--Shop/Order--", "bridge-", false));
    assertThat(EntityPath.parse("k", "shop/orders"))
        .isEqualTo(new EntityPath("shop/orders", null, false));
    assertThat(EntityPath.parse("k", "shop/events/Subscriptions/bridge"))
        .isEqualTo(new EntityPath("shop/events", "bridge", false))
        .hasToString("shop/events/subscriptions/bridge");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", " ", "a b", "/a", "a/", "t/subscriptions/", "a?b", "t/subscriptions/a b"})
  void otherPathsAreRefused(String path) {
    assertThatThrownBy(() -> EntityPath.parse("the.key", path))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("the.key");
  }

  @Test
  void aConnectionStringIsReadInAnyOrderAndCase() {
    ConnectionString read =
        ConnectionString.parse(
            "k",
            new Password(
                " sharedaccesskey=a=b=;SharedAccessKeyName=n;ENDPOINT=sb://h:5672;EntityPath=q; "));

    assertThat(read.entityPath()).contains("q");
    assertThat(read.text()).startsWith("sharedaccesskey=a=b=");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "CANARY",
        "Endpoint=sb://h/",
        "Endpoint=sb://h/;SharedAccessKeyName=n",
        "Endpoint=sb://h/;SharedAccessKey=CANARY",
        "Endpoint=;SharedAccessKeyName=n;SharedAccessKey=CANARY",
        "Endpoint=CANARY;SharedAccessKeyName=n;SharedAccessKey=CANARY",
        "Endpoint=sb://CANARY ;SharedAccessKeyName=n;SharedAccessKey=CANARY;=CANARY"
      })
  void aBrokenConnectionStringIsRefusedWithoutShowingIt(String text) {
    assertThatThrownBy(() -> ConnectionString.parse("the.key", new Password(text)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("the.key")
        .hasMessageNotContaining("CANARY");
  }

  @ParameterizedTest
  @CsvSource({
    "%s;OperationTimeout=00:01:00, servicebus.operation.timeout.ms",
    "%s;Authentication=Managed Identity, servicebus.namespace",
    "%s;TransportType=NetMessaging, AmqpWebSockets",
    "%s;CANARY=, part 4",
    "%s;UseDevelopmentEmulator=yes, true or false",
    "%s;SharedAccessSignature=SharedAccessSignature sr=x, remove one",
    "Endpoint=sb://h/;SharedAccessSignature=sr=CANARY, lacks its prefix",
    "Endpoint=amqps://h/;SharedAccessKeyName=n;SharedAccessKey=k, Endpoint=sb://HOST/",
    "\"%s\", quotation marks"
  })
  void whatTheSdkWouldRefuseIsRefusedWithItsCause(String form, String cause) {
    assertThatThrownBy(() -> ConnectionString.parse("the.key", new Password(form.formatted(GOOD))))
        .hasMessageContaining(cause)
        .hasMessageNotContaining("CANARY");
  }

  @ParameterizedTest
  @CsvSource({
    "%s;TransportType=Amqp, AMQP",
    "%s;;transporttype=AmqpWebSockets;, AMQP_WEB_SOCKETS",
    "\uFEFF%s, AMQP"
  })
  void aConnectionStringOfAnOlderSdkDoesWhatItSays(String form, AmqpTransportType transport)
      throws Exception {
    ServiceBusSettings settings =
        settings(Map.of("servicebus.connection.string", form.formatted(GOOD)));

    assertThat(settings.transport()).isEqualTo(transport);
    assertThat(ServiceBusClients.of(settings)).as("the SDK reads it").isNotNull();
  }

  @ParameterizedTest
  @CsvSource({
    "shop.servicebus.windows.net, '', https://login.microsoftonline.com/",
    "shop.servicebus.chinacloudapi.cn, '', https://login.chinacloudapi.cn/",
    "shop.servicebus.usgovcloudapi.net, '', https://login.microsoftonline.us/",
    "shop.servicebus.chinacloudapi.cn, https://login.example, https://login.example"
  })
  void theAuthorityIsThatOfTheNamespacesCloud(String namespace, String set, String expected) {
    assumeTrue(System.getenv("AZURE_AUTHORITY_HOST") == null, "the environment names an authority");
    AbstractConfig config =
        config(Map.of("servicebus.namespace", namespace, "servicebus.authority.host", set));

    assertThat(new EntraLogin(config).authority()).isEqualTo(expected);
  }

  @Test
  void settingsThatContradictEachOtherAreReported() {
    assertThat(
            problems(
                Map.of(
                    "servicebus.connection.string",
                    GOOD + ";TransportType=Amqp",
                    "servicebus.transport",
                    "websockets")))
        .containsOnlyKeys("servicebus.transport");
    assertThat(
            problems(
                Map.of(
                    "servicebus.namespace",
                    "h",
                    "servicebus.authority.host",
                    "http://login.example",
                    "servicebus.tenant.id",
                    "t",
                    "servicebus.client.id",
                    "c",
                    "servicebus.client.certificate.location",
                    "missing.pem",
                    "servicebus.managed.identity.client.id",
                    "m")))
        .containsOnlyKeys(
            "servicebus.authority.host",
            "servicebus.client.certificate.location",
            "servicebus.managed.identity.client.id");
  }

  @Test
  void anApplicationsPemTextNeedsAPlainKeyAndACertificate() {
    String key = "servicebus.client.certificate.key";
    Map<String, String> props =
        new HashMap<>(
            Map.of(
                "servicebus.namespace",
                "h",
                "servicebus.tenant.id",
                "t",
                "servicebus.client.id",
                "c"));
    props.put(key, "-----BEGIN RSA PRIVATE KEY----- AAAA -----END RSA PRIVATE KEY-----");
    assertThat(problems(props)).containsOnlyKeys(key, "servicebus.client.certificate.chain");

    props.put(key, props.get(key).replace("RSA ", ""));
    props.put(
        "servicebus.client.certificate.chain",
        "-----BEGIN CERTIFICATE----- AAAA -----END CERTIFICATE-----");
    assertThat(problems(props)).isEmpty();
  }

  private static Map<String, String> problems(Map<String, String> props) {
    Map<String, String> problems = new HashMap<>();
    settings(props).check(List.of(), "the.entities", problems::put);
    return problems;
  }

  private static ServiceBusSettings settings(Map<String, String> props) {
    return new ServiceBusSettings(config(props));
  }

  private static AbstractConfig config(Map<String, String> props) {
    return new AbstractConfig(ServiceBusSettings.define(new ConfigDef()), props);
  }

  @Test
  void theDeliveryCountIsOneBased() {
    AttemptsRule rule = ServiceBusBinding.BINDING.attemptsRule();

    assertThat(rule.reconcile(0, 1)).isZero();
    assertThat(rule.reconcile(0, 3)).isEqualTo(2);
    assertThat(rule.reconcile(5, 3)).isEqualTo(5);
  }
}
