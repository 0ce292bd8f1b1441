package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.FormValues;
import com.babelqueue.connect.broker.oauth.OAuth2Login;
import com.babelqueue.connect.broker.oauth.OAuth2Settings;
import com.babelqueue.connect.broker.rabbitmq.internal.InboundFrames;
import com.babelqueue.connect.broker.rabbitmq.internal.OversizeBodies;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsSettings;
import com.babelqueue.connect.config.Setting;
import com.rabbitmq.client.Address;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.SocketConfigurator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * How to reach a RabbitMQ broker: the settings that a source and a sink share.
 *
 * <p>Thread-safe.
 */
public final class RabbitMqSettings {

  /** The prefix of settings that are passed to RabbitMQ's client. */
  public static final String CLIENT_PREFIX = ClientSettings.PREFIX;

  /** The configuration reference's entry for {@link #CLIENT_PREFIX}. */
  public static final Setting<String> CLIENT_SETTINGS =
      Setting.text(CLIENT_PREFIX + "*")
          .low("Settings of RabbitMQ's Java client: " + ClientSettings.names() + ".");

  /** The configuration reference's entry for the arguments of declared queues. */
  public static final Setting<String> QUEUE_ARGUMENTS =
      Setting.text(QueueDeclaration.ARGUMENTS_PREFIX + "*")
          .low(
              "With rabbitmq.queue.declare=active, the arguments of declared queues, such as "
                  + "rabbitmq.queue.arguments.x-dead-letter-exchange. Whole numbers, true and false "
                  + "are sent as numbers and booleans.");

  static final Setting<Password> URI =
      Setting.secret("rabbitmq.uri", null, AmqpUri.VALIDATOR)
          .high(
              "Broker URI",
              "The broker's URI; hidden in logs. Set this or rabbitmq.addresses. The settings for "
                  + "user, password and virtual host override the URI. A path that is empty, / or // means the default "
                  + "virtual host. Supported parameters: heartbeat, connection_timeout, channel_max.");

  public static final Setting<List<String>> ADDRESSES =
      Setting.list("rabbitmq.addresses", List.of(), new BrokerAddresses())
          .medium(
              "Broker addresses",
              "The broker's nodes as host:port, tried in turn. The default port is 5672, with TLS 5671.");

  public static final Setting<String> USERNAME =
      Setting.optionalText("rabbitmq.username")
          .high("User", "The user name. Defaults to the user in the URI, or guest.");

  private static final Setting<Password> PASSWORD =
      Setting.secret("rabbitmq.password")
          .high("Password", "The password. Defaults to the password in the URI, or guest.");

  static final Setting<Login> LOGIN =
      Setting.oneOf("rabbitmq.login", Login.PASSWORD)
          .low(
              "Login",
              "The authentication method: password; certificate (SASL EXTERNAL with the key "
                  + "store's certificate; needs the plugin rabbitmq_auth_mechanism_ssl); or oauth2 (a "
                  + "token that is renewed before it expires; needs rabbitmq_auth_backend_oauth2).");

  private static final Setting<String> VIRTUAL_HOST =
      Setting.optionalText("rabbitmq.virtual.host")
          .medium("Virtual host", "The virtual host. Defaults to the URI's virtual host, or /.");

  private static final Setting<Integer> HEARTBEAT =
      Setting.integer("rabbitmq.heartbeat.seconds", 30, Range.between(0, 65_535))
          .low(
              "Heartbeat",
              "The heartbeat timeout in seconds, which detects half-open connections. The broker's value applies if it is lower, or if this is 0.");

  static final Setting<Integer> CONNECTION_TIMEOUT =
      Setting.integer("rabbitmq.connection.timeout.ms", 4_000, Range.between(100, 600_000))
          .low("Connection timeout", "The timeout in ms for one attempt to connect to one node.");

  private static final TlsSettings TLS = new TlsSettings("rabbitmq.");

  /** The highest message size limit that RabbitMQ can be configured with. */
  public static final int LARGEST_MESSAGE_BYTES = 512 * 1024 * 1024;

  /**
   * The channel RPC timeout. The client's default would block a task for ten minutes on a silent
   * broker.
   */
  private static final int RPC_TIMEOUT_MS = 10_000;

  static final OAuth2Settings OAUTH2 = new OAuth2Settings("rabbitmq.");

  private final AbstractConfig config;
  private final @Nullable AmqpUri uri;
  private final TlsClient tls;
  private final OAuth2Login oauth2;
  private final long largestBody;

  /**
   * @param config parsed with a definition that {@link #define} added the keys to
   * @throws ConfigException naming the setting at fault
   */
  public RabbitMqSettings(AbstractConfig config) {
    this(config, LARGEST_MESSAGE_BYTES);
  }

  /**
   * Creates the settings for connections that receive.
   *
   * @param largestBody in bytes; larger bodies are not loaded, see {@link OversizeBodies}
   */
  public RabbitMqSettings(AbstractConfig config, long largestBody) {
    this.largestBody = Math.min(largestBody, LARGEST_MESSAGE_BYTES);
    this.config = config;
    Password address = URI.of(config);
    this.uri = address == null ? null : AmqpUri.parse(URI.key(), address);
    this.tls = new TlsClient(TLS, config, addressKey(), uri != null && uri.tls());
    this.oauth2 = new OAuth2Login(OAUTH2, config, tls, CONNECTION_TIMEOUT.of(config));
  }

  /** Adds the connection's keys to a definition. */
  public static void define(ConfigDef def) {
    new ConfigSection(def, "RabbitMQ connection")
        .add(
            URI, ADDRESSES, USERNAME, PASSWORD, LOGIN, VIRTUAL_HOST, HEARTBEAT, CONNECTION_TIMEOUT);
    OAUTH2.define(def);
    TLS.define(def, URI, "^amqps:");
  }

  /**
   * Reports invalid combinations of settings.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    boolean addressed = !ADDRESSES.of(config).isEmpty();
    if (uri == null && !addressed) {
      problems.accept(
          URI.key(), "The broker's address is missing; set " + URI + " or " + ADDRESSES);
    } else if (uri != null && addressed) {
      problems.accept(ADDRESSES.key(), "Only one of " + URI + " and " + ADDRESSES + " may be set");
    }
    if (uri != null) {
      ConfigDef own = new ConfigDef();
      define(own);
      uri.check(FormValues.changed(own, config), problems);
    }
    ClientSettings.check(config, problems);
    oauth2.check(login() == Login.OAUTH2, problems);
    tls.check(problems);
    if (login() == Login.CERTIFICATE && !tls.keyStore().isSet()) {
      problems.accept(
          tls.keyStore().key(),
          "must name a key store with the client certificate, since " + LOGIN + " is certificate");
    }
  }

  /** Whether the broker's host name belongs to this service. Makes no DNS lookup. */
  public boolean isOn(ManagedService service) {
    return uri == null
        ? new BrokerAddresses()
            .parse(ADDRESSES.key(), ADDRESSES.of(config)).stream()
                .anyMatch(node -> service.hasHost(node.getHost()))
        : service.hasHost(uri.host(URI.key()));
  }

  /**
   * Warns if the broker does not support streams, even though declaring a stream may succeed.
   *
   * @param setting the key that asks for streams
   */
  public void warnOfUnsupportedStreams(String setting) {
    if (isOn(ManagedService.AMAZON_MQ)) {
      PluginFindings.report(
          config,
          Finding.warning(
              setting,
              "Amazon MQ does not support streams, which " + setting + " asks for",
              "use quorum queues"));
    }
  }

  private Login login() {
    return LOGIN.of(config);
  }

  /** The key of the setting that holds the broker's address. */
  public String addressKey() {
    return uri == null ? ADDRESSES.key() : URI.key();
  }

  /** The setting that supplies the password; with OAuth 2, the client id setting. */
  String passwordKey() {
    return login() == Login.OAUTH2
        ? OAUTH2.clientId.key()
        : inUse(PASSWORD.key(), PASSWORD.of(config) != null);
  }

  String usernameKey() {
    return login() == Login.OAUTH2
        ? OAUTH2.clientId.key()
        : inUse(USERNAME.key(), USERNAME.of(config) != null);
  }

  String virtualHostKey() {
    return inUse(VIRTUAL_HOST.key(), VIRTUAL_HOST.of(config) != null);
  }

  private String inUse(String key, boolean set) {
    return set || uri == null ? key : URI.key();
  }

  public String virtualHost() {
    return Objects.requireNonNullElse(
        VIRTUAL_HOST.of(config), uri == null ? "/" : uri.virtualHost());
  }

  TlsClient tls() {
    return tls;
  }

  int nodes() {
    return Math.max(1, ADDRESSES.of(config).size());
  }

  /**
   * The nodes to try, in order.
   *
   * @param factory from {@link #factory}, which knows the URI's host
   */
  List<Address> addresses(ConnectionFactory factory) {
    return uri == null
        ? new BrokerAddresses().parse(ADDRESSES.key(), ADDRESSES.of(config))
        : List.of(new Address(factory.getHost(), factory.getPort()));
  }

  /**
   * Builds a client factory from the settings, for one connection.
   *
   * @throws BrokerException if a TLS store cannot be used, or no token can be obtained
   */
  ConnectionFactory factory() throws BrokerException {
    ConnectionFactory factory = InboundFrames.connectionFactory(largestBody);
    int timeout = CONNECTION_TIMEOUT.of(config);
    factory.setHandshakeTimeout(timeout);
    factory.setShutdownTimeout(timeout);
    factory.setChannelRpcTimeout(RPC_TIMEOUT_MS);
    ClientSettings.applyTo(factory, config);
    factory.setConnectionTimeout(timeout);
    factory.setRequestedHeartbeat(HEARTBEAT.of(config));
    if (uri != null) {
      // Parsed again, since its credentials may have been rotated.
      AmqpUri.parse(URI.key(), URI.of(config)).applyTo(URI.key(), factory);
    }
    if (USERNAME.of(config) != null) {
      factory.setUsername(USERNAME.of(config));
    }
    if (PASSWORD.of(config) != null) {
      factory.setPassword(PASSWORD.of(config).value());
    }
    if (login() == Login.CERTIFICATE) {
      factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
    } else if (login() == Login.OAUTH2) {
      ConnectionToken token = new ConnectionToken(oauth2);
      factory.setCredentialsProvider(token);
      factory.setCredentialsRefreshService(token);
    }
    if (VIRTUAL_HOST.of(config) != null) {
      factory.setVirtualHost(VIRTUAL_HOST.of(config));
    }
    if (tls.isOn()) {
      // Restore the socket configurator afterwards, since setting a TLS socket factory turns on
      // host name verification regardless of the setting.
      SocketConfigurator unverified = factory.getSocketConfigurator();
      factory.setSocketFactory(tls.context().getSocketFactory());
      factory.setSocketConfigurator(unverified);
      if (tls.verifiesHostname()) {
        factory.enableHostnameVerification();
      }
    }
    // Automatic recovery would hide that the old channel's delivery tags are invalid.
    factory.setAutomaticRecoveryEnabled(false);
    factory.setTopologyRecoveryEnabled(false);
    // The client's default size limit would end the connection at every redelivery of a larger
    // message. The source runtime enforces the connector's own limit.
    factory.setMaxInboundMessageBodySize(LARGEST_MESSAGE_BYTES + 1);
    return factory;
  }

  /** Returns the Authorization header for the management plugin. */
  String authorization(ConnectionFactory factory) {
    return login() == Login.OAUTH2
        ? "Bearer " + factory.getPassword()
        : OAuth2Login.basic(factory.getUsername(), factory.getPassword());
  }

  enum Login {
    PASSWORD,
    CERTIFICATE,
    OAUTH2
  }
}
