package com.babelqueue.connect.broker.artemis;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.internal.ClientFactory;
import com.babelqueue.connect.broker.artemis.internal.TolerantProviderFactory;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsSettings;
import com.babelqueue.connect.config.Setting;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.util.IdGenerator;
import org.jspecify.annotations.Nullable;

/**
 * How to reach an Artemis broker: the settings that a source and a sink share.
 *
 * <p>Thread-safe.
 */
public final class ArtemisSettings {
  static final String PREFIX = "artemis.";

  /** The prefix of settings that are passed to Qpid JMS. */
  public static final String CLIENT_PREFIX = ClientOptions.PREFIX;

  /** The configuration reference's entry for {@link #CLIENT_PREFIX}. */
  public static final Setting<String> CLIENT_SETTINGS =
      Setting.text(CLIENT_PREFIX + "*")
          .low(
              "Qpid JMS URI options, such as artemis.client.amqp.idleTimeout. Options in "
                  + "artemis.uri take precedence. Credentials, TLS stores and options that the "
                  + "connector manages, such as prefetch, are refused.");

  public static final Setting<Password> URI =
      Setting.secret("artemis.uri", NO_DEFAULT_VALUE, ArtemisUri.VALIDATOR)
          .high(
              "Broker URI",
              "The broker's AMQP URI, or several as failover:(amqp://a:5672,amqp://b:5672), tried "
                  + "in turn. It may include user:password@ and Qpid JMS options. Hidden in logs.");

  static final Setting<String> USERNAME =
      Setting.optionalText("artemis.username")
          .high(
              "User",
              "The user name. Defaults to the user in artemis.uri. If neither is set, the"
                  + " connection is anonymous.");

  static final Setting<Password> PASSWORD =
      Setting.secret("artemis.password")
          .high("Password", "The password. Defaults to the password in artemis.uri.");

  private static final Setting<Integer> CONNECT_TIMEOUT =
      Setting.integer("artemis.connect.timeout.ms", 4_000, Range.between(100, 600_000))
          .low(
              "Connection timeout", "The timeout in ms for one attempt to connect to one address.");

  private static final TlsSettings TLS = new TlsSettings(PREFIX);

  /** The request timeout. By default the client waits forever. */
  private static final long REQUEST_TIMEOUT_MS = 10_000;

  /**
   * How long the client waits for a link to drain before it fails the consumer. A full prefetch
   * window of large messages may have to arrive first.
   */
  private static final long DRAIN_TIMEOUT_MS = 20_000;

  /** The close timeout, which must fit into the time limit of a task's stop. */
  private static final long CLOSE_TIMEOUT_MS = 1_500;

  private final AbstractConfig config;
  private final ArtemisUri uri;
  private final TlsClient tls;

  /**
   * @param config parsed with a definition that {@link #define} added the keys to
   * @throws ConfigException naming the setting at fault
   */
  public ArtemisSettings(AbstractConfig config) {
    this.config = config;
    this.uri = ArtemisUri.parse(URI.key(), URI.of(config));
    this.tls = new TlsClient(TLS, config, URI.key(), uri.tls());
  }

  /** Adds the connection's keys to a definition. */
  public static void define(ConfigDef def) {
    new ConfigSection(def, "Artemis connection").add(URI, USERNAME, PASSWORD, CONNECT_TIMEOUT);
    TLS.define(def, URI, "(amqps|amqpwss|amqp\\+ssl):");
  }

  /**
   * Reports problems that involve several settings.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    ClientOptions.check(config, problems);
    if (PASSWORD.of(config) != null && username() == null) {
      problems.accept(USERNAME.key(), PASSWORD + " needs a user in " + USERNAME + " or in " + URI);
    }
    tls.check(problems);
    if (uri.mixesTls() && !TLS.enabled.of(config)) {
      problems.accept(
          TLS.enabled.key(),
          "only some addresses in "
              + URI
              + " have a TLS scheme; set "
              + TLS.enabled
              + "=true to use TLS for all addresses");
    }
  }

  String passwordKey() {
    return PASSWORD.of(config) == null && uri.credentials() != null ? URI.key() : PASSWORD.key();
  }

  String usernameKey() {
    return USERNAME.of(config) == null && uri.credentials() != null ? URI.key() : USERNAME.key();
  }

  TlsClient tls() {
    return tls;
  }

  private @Nullable String username() {
    return USERNAME.of(config) == null ? credential(0) : USERNAME.of(config);
  }

  private @Nullable String password() {
    Password own = PASSWORD.of(config);
    return own == null ? credential(1) : own.value();
  }

  /** Returns the URI's user (part 0) or password (part 1); null if absent. */
  private @Nullable String credential(int part) {
    // Parses the URI again, since its credentials may have been rotated.
    String credentials = ArtemisUri.parse(URI.key(), URI.of(config)).credentials();
    if (credentials == null) {
      return null;
    }
    String[] parts = credentials.split(":", 2);
    // URLDecoder would turn a plus into a space.
    return parts.length > part
        ? URLDecoder.decode(parts[part].replace("+", "%2B"), StandardCharsets.UTF_8)
        : null;
  }

  List<InetSocketAddress> addresses() {
    return uri.addresses(tls.isOn());
  }

  String clientUri() {
    Map<String, String> defaults = new LinkedHashMap<>();
    String timeout = Integer.toString(CONNECT_TIMEOUT.of(config));
    defaults.put("jms.connectTimeout", timeout);
    defaults.put("jms.requestTimeout", Long.toString(REQUEST_TIMEOUT_MS));
    defaults.put("jms.closeTimeout", Long.toString(CLOSE_TIMEOUT_MS));
    defaults.put("transport.connectTimeout", timeout);
    defaults.put("amqp.drainTimeout", Long.toString(DRAIN_TIMEOUT_MS));
    // Try each address once: the runtime schedules and logs the retries. The client must not
    // reconnect by itself, since it would resend one message ahead of earlier ones that were lost.
    defaults.put("failover.startupMaxReconnectAttempts", "1");
    defaults.put("failover.maxReconnectAttempts", "0");
    if (tls.isOn() && !tls.verifiesHostname()) {
      defaults.put("transport.verifyHost", "false");
    }
    defaults.putAll(ClientOptions.of(config));
    return uri.render(tls.isOn(), defaults);
  }

  /**
   * Builds a client factory from the settings.
   *
   * @param ids generates the connections' ids
   * @throws BrokerException naming the setting of a TLS store that cannot be used
   * @throws IllegalArgumentException if the client refuses an option; its message may quote values
   */
  JmsConnectionFactory factory(IdGenerator ids) throws BrokerException {
    JmsConnectionFactory factory = new ClientFactory(ids);
    factory.setUseDaemonThread(true);
    factory.setUsername(username());
    factory.setPassword(password());
    // receiveNoWait must read only the local buffer, since the broker pushes messages into it.
    factory.setReceiveNoWaitLocalOnly(true);
    // The broker does not confirm settlements, so waiting until they are flushed gains nothing.
    factory.setForceAsyncAcks(true);
    // Let the broker expire messages, since the worker's clock may differ.
    factory.setLocalMessageExpiry(false);
    // Allows property names that are valid in AMQP but not in JMS.
    factory.setValidatePropertyNames(false);
    if (tls.isOn()) {
      factory.setSslContext(tls.context());
    }
    factory.setRemoteURI(TolerantProviderFactory.address(clientUri()));
    return factory;
  }
}
