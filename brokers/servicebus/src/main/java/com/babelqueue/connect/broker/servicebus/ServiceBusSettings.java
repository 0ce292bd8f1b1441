package com.babelqueue.connect.broker.servicebus;

import com.azure.core.amqp.AmqpTransportType;
import com.azure.core.credential.TokenCredential;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.BrokerUri;
import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.address.ProtocolCheck;
import com.babelqueue.connect.broker.address.WireProtocol;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.broker.validation.PortCheck;
import com.babelqueue.connect.config.Setting;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The Service Bus connection settings that the source and the sink share: namespace, credentials,
 * transport and timeout.
 *
 * <p>A view of a parsed configuration; any thread may read it.
 */
public final class ServiceBusSettings {
  public static final Setting<Password> CONNECTION_STRING =
      Setting.secret(
              "servicebus.connection.string",
              null,
              ValueCheck.ofSecret("a Service Bus connection string", ConnectionString::parse))
          .high(
              "Connection string",
              "The connection string as the Azure portal shows it. Set either this or servicebus.namespace.");

  static final Setting<String> NAMESPACE =
      Setting.text(
              "servicebus.namespace",
              null,
              ValueCheck.ofText("a host name", ServiceBusSettings::checkHost))
          .high(
              "Namespace",
              "The namespace's host name, such as shop.servicebus.windows.net. The "
                  + "connector authenticates as servicebus.client.id if that is set. Otherwise "
                  + "it uses Azure's default chain: environment variables, workload identity, "
                  + "managed identity, Azure CLI.");

  private static final Setting<Transport> TRANSPORT =
      Setting.oneOf("servicebus.transport", Transport.AMQP)
          .low(
              "Transport",
              "How to connect: amqp uses TLS on port 5671; websockets uses port 443, for firewalls and HTTP proxies. If unset, the connection string's TransportType applies.");

  private static final Setting<String> MANAGEMENT_URL =
      Setting.text("servicebus.management.url", null, new HttpAddress())
          .low(
              "Management",
              "The URL of the management API, if not the namespace's address, such as"
                  + " http://localhost:5300 for Microsoft's emulator.");

  /**
   * The operation timeout. Its default is short, so that an unresponsive broker does not hold up a
   * stopping task for long.
   */
  public static final Setting<Integer> OPERATION_TIMEOUT =
      Setting.integer("servicebus.operation.timeout.ms", 5_000, Range.between(1_000, 120_000))
          .low(
              "Operation timeout",
              "Timeout in ms for connecting, settling a message and renewing a lock. While "
                  + "messages keep arriving, the source waits longer for settlements and "
                  + "renewals (by default up to 36 s). This timeout does not limit sends (see "
                  + "send.timeout.ms) or the wait for a session.");

  private final AbstractConfig config;
  private final @Nullable ConnectionString connectionString;
  private final EntraLogin login;

  /** Whether the server has responded in the right protocol; set by any thread that connects. */
  private volatile boolean protocolFound;

  /**
   * Wraps a parsed configuration.
   *
   * @param config holds the keys that {@link #define} added
   * @throws ConfigException naming the setting at fault
   */
  public ServiceBusSettings(AbstractConfig config) {
    this.config = Objects.requireNonNull(config, "config");
    this.login = new EntraLogin(config);
    Password text = CONNECTION_STRING.of(config);
    this.connectionString =
        text == null ? null : ConnectionString.parse(CONNECTION_STRING.key(), text);
  }

  /**
   * Adds the connection's keys to a definition.
   *
   * @return the same definition, for chaining
   */
  public static ConfigDef define(ConfigDef def) {
    ConfigSection section = new ConfigSection(def, "Azure Service Bus connection");
    section.add(CONNECTION_STRING, NAMESPACE);
    EntraLogin.define(section);
    HttpProxy.define(section.add(TRANSPORT), TRANSPORT);
    section.add(MANAGEMENT_URL, OPERATION_TIMEOUT);
    return def;
  }

  /**
   * Reports invalid combinations of settings.
   *
   * @param entities the entities that the connector names
   * @param entitySetting the key that names them
   * @param problems receives the key at fault and a message
   */
  public void check(
      Collection<EntityPath> entities, String entitySetting, BiConsumer<String, String> problems) {
    if (connectionString == null && namespace().isEmpty()) {
      problems.accept(
          CONNECTION_STRING.key(),
          "Either " + CONNECTION_STRING + " or " + NAMESPACE + " must be set");
    } else if (connectionString != null && namespace().isPresent()) {
      problems.accept(
          NAMESPACE.key(),
          "Only one of " + CONNECTION_STRING + " and " + NAMESPACE + " may be set");
    }
    login.check(namespace().isPresent(), problems);
    proxy().check(transport(), problems);
    if (connectionString != null
        && TRANSPORT.of(config) != Transport.AMQP
        && transport() != configuredTransport()) {
      problems.accept(
          TRANSPORT.key(),
          "contradicts TransportType in "
              + CONNECTION_STRING
              + "; remove either TransportType or this setting");
    }
    String only = onlyEntity().orElse(null);
    if (only != null && !entities.stream().allMatch(entity -> entity.name().equals(only))) {
      problems.accept(
          entitySetting,
          "the connection string has EntityPath="
              + only
              + ", so it gives access only to that entity; configure that entity, or use a namespace-level connection string without EntityPath");
    }
  }

  /**
   * Returns the only entity that the connection string's key is valid for, or empty if there is no
   * such restriction.
   */
  public Optional<String> onlyEntity() {
    return Optional.ofNullable(connectionString).flatMap(ConnectionString::entityPath);
  }

  public String addressKey() {
    return connectionString == null && namespace().isPresent()
        ? NAMESPACE.key()
        : CONNECTION_STRING.key();
  }

  /** Returns the key of the setting to blame for refused credentials. */
  String loginKey() {
    return addressKey().equals(NAMESPACE.key())
        ? login.credentialKey().orElse(NAMESPACE.key())
        : CONNECTION_STRING.key();
  }

  public Duration operationTimeout() {
    return Duration.ofMillis(OPERATION_TIMEOUT.of(config));
  }

  /**
   * Checks that the namespace and any proxy are reachable, since the SDK would log a dozen lines
   * for each failed attempt.
   *
   * @throws BrokerException for an outage, or a refused certificate or proxy password
   */
  public void tryAddress() throws BrokerException {
    Optional<InetSocketAddress> proxy = proxy().address();
    if (proxy.isPresent()) {
      PortCheck.check(HttpProxy.ADDRESS.key(), List.of(proxy.get()));
      checkProtocol(HttpProxy.ADDRESS.key(), List.of(proxy.get()), WireProtocol.HTTP);
    }
    InetSocketAddress address =
        connectionString == null
            ? InetSocketAddress.createUnresolved(
                namespace().orElse(""), ConnectionString.port(transport()))
            : connectionString.address(transport());
    boolean plain = connectionString != null && connectionString.isOfEmulator();
    if (transport() == AmqpTransportType.AMQP) {
      PortCheck.check(addressKey(), List.of(address));
      // A namespace's standard port needs no protocol check.
      if (plain || address.getPort() != ConnectionString.PORT) {
        checkProtocol(
            addressKey(), List.of(address), plain ? WireProtocol.AMQP_1_0 : WireProtocol.TLS);
      }
    } else if (proxy().isOfWorker(address)) {
      return;
    }
    new HandshakeCheck(addressKey(), address, !plain, proxy()).run(operationTimeout().dividedBy(2));
  }

  private void checkProtocol(String key, List<InetSocketAddress> address, WireProtocol expected)
      throws BrokerException {
    if (!protocolFound) {
      protocolFound = new ProtocolCheck(key, address, expected).run();
    }
  }

  /**
   * Checks the protocol of the server at the management URL, since the SDK would keep retrying a
   * server with the wrong protocol.
   *
   * @throws BrokerException an outage
   */
  public void tryManagementAddress() throws BrokerException {
    String url = managementUrl();
    if (url != null && proxy().address().isEmpty()) {
      ProtocolCheck.ofUrl(MANAGEMENT_URL.key(), url).run();
    }
  }

  Optional<String> connectionString() {
    // Parses the connection string again, since its access key may have been rotated.
    return Optional.ofNullable(CONNECTION_STRING.of(config))
        .map(text -> ConnectionString.parse(CONNECTION_STRING.key(), text).text());
  }

  Optional<String> namespace() {
    return Optional.ofNullable(NAMESPACE.of(config))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  /**
   * Whether the management API's address is known. An emulator serves it on a separate port, which
   * must be configured.
   */
  public boolean hasManagement() {
    return managementUrl() != null || connectionString == null || !connectionString.isOfEmulator();
  }

  /** Returns the configured management URL, or null to use the namespace's. */
  @Nullable String managementUrl() {
    String url = MANAGEMENT_URL.of(config);
    return url == null || url.isBlank() ? null : url;
  }

  HttpProxy proxy() {
    return new HttpProxy(config);
  }

  TokenCredential credential() {
    return login.credential();
  }

  AmqpTransportType transport() {
    return Optional.ofNullable(connectionString)
        .flatMap(ConnectionString::transport)
        .orElseGet(this::configuredTransport);
  }

  private AmqpTransportType configuredTransport() {
    return TRANSPORT.of(config) == Transport.WEBSOCKETS
        ? AmqpTransportType.AMQP_WEB_SOCKETS
        : AmqpTransportType.AMQP;
  }

  enum Transport {
    AMQP,
    WEBSOCKETS
  }

  /** Checks that the value is a bare host name and not a URL, which is a frequent mistake. */
  private static void checkHost(String name, String text) {
    if (!text.matches("\\s*|\\s*[A-Za-z0-9.-]+\\s*")) {
      throw new ConfigException(
          name
              + ": "
              + BrokerUri.underscoreInHost(text)
                  .orElse(
                      "must be a host name such as shop.servicebus.windows.net, without sb:// or a port"));
    }
  }
}
