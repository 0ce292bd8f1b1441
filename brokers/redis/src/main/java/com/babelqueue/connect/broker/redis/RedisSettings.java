package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.oauth.OAuth2Settings;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.broker.redis.internal.TokenConnection;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsSettings;
import com.babelqueue.connect.config.Setting;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;

/**
 * How to reach Redis: the settings that a source and a sink share. With a prefix, the same settings
 * configure any connector's Redis idempotency store.
 *
 * <p>Error messages name the keys with that prefix. Thread-safe.
 */
public final class RedisSettings {
  public static final String URI = "redis.uri";

  private final AbstractConfig config;
  private final Keys keys;
  private final @Nullable RedisUri uri;
  private final TlsClient tls;
  private final RedisTokens tokens;
  private final RedisQueueType queueType;

  /**
   * @param config parsed with a definition that {@link #define(ConfigDef)} added the keys to
   * @throws ConfigException naming the setting at fault
   */
  public RedisSettings(AbstractConfig config) {
    this(config, "");
  }

  /**
   * @param config parsed with a definition that {@link #define(ConfigDef, String)} added the keys
   *     to
   * @param prefix the keys' prefix, including its dot
   * @throws ConfigException naming the setting at fault
   */
  public RedisSettings(AbstractConfig config, String prefix) {
    this.config = config;
    this.keys = new Keys(prefix);
    this.uri = currentUri();
    this.tls = new TlsClient(tls(prefix), config, addressKey(), uri != null && uri.tls());
    this.tokens = new RedisTokens(keys, config, tls, System::nanoTime);
    this.queueType = RedisQueueType.of(config);
  }

  /** Adds the connection's keys to a definition. */
  public static void define(ConfigDef def) {
    define(def, "");
  }

  /**
   * Adds the connection's keys to a definition, each with a prefix.
   *
   * @param prefix including its dot
   */
  public static void define(ConfigDef def, String prefix) {
    Keys keys = new Keys(prefix);
    keys.addTo(def);
    tls(prefix).define(def, keys.uri, "^rediss:");
  }

  private static TlsSettings tls(String prefix) {
    return new TlsSettings(prefix + "redis.");
  }

  /** The setting definitions, for error messages. */
  Keys keys() {
    return keys;
  }

  TlsClient tls() {
    return tls;
  }

  /**
   * Reports invalid combinations of settings.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    boolean addressed = !keys.hostAndPorts.of(config).isEmpty();
    if (uri == null && !addressed) {
      problems.accept(
          keys.uri.key(),
          "The address of Redis is missing; set " + keys.uri + " or " + keys.hostAndPorts);
    } else if (uri != null && addressed) {
      problems.accept(
          keys.hostAndPorts.key(),
          "Only one of " + keys.uri + " and " + keys.hostAndPorts + " may be set");
    }
    tokens.check(problems);
    if (tokens.areInUse() && password() != null) {
      problems.accept(
          keys.login.key(),
          "selects token authentication, but a password is set too; remove the password, or set "
              + keys.login
              + "=password");
    }
    if (user() != null && password() == null && !tokens.areInUse()) {
      problems.accept(
          keys.password.key(),
          "The user has no password; set "
              + keys.password
              + ". In a URI, a password without a user is written redis://:password@host");
    }
    checkMode(problems);
    tls.check(problems);
  }

  private void checkMode(BiConsumer<String, String> problems) {
    if (mode() == RedisMode.CLUSTER && database() != 0) {
      problems.accept(databaseKey(), "A cluster has database 0 only");
    }
    boolean named = sentinelMaster() != null && !sentinelMaster().isBlank();
    if (mode() == RedisMode.SENTINEL && !named) {
      problems.accept(
          keys.sentinelMaster.key(),
          keys.sentinelMaster + " must be set with " + keys.mode + "=sentinel");
    }
    if (mode() == RedisMode.SENTINEL && uri != null) {
      problems.accept(
          keys.uri.key(),
          "With " + keys.mode + "=sentinel, list the sentinels in " + keys.hostAndPorts);
    }
  }

  public RedisMode mode() {
    return keys.mode.of(config);
  }

  public RedisQueueType queueType() {
    return queueType;
  }

  /** The key of the setting that holds the Redis address. */
  public String addressKey() {
    return uri == null ? keys.hostAndPorts.key() : keys.uri.key();
  }

  String usernameKey() {
    return inUse(keys.username, keys.username.of(config) != null);
  }

  String passwordKey() {
    return tokens.areInUse()
        ? tokens.key()
        : inUse(keys.password, keys.password.of(config) != null);
  }

  String databaseKey() {
    return inUse(keys.database, keys.database.of(config) != Keys.URI_DECIDES);
  }

  private String inUse(Setting<?> own, boolean set) {
    return set || uri == null ? own.key() : keys.uri.key();
  }

  /** Servers, sentinels or seed nodes, in the order in which to try them. */
  List<HostAndPort> addresses() {
    return uri == null
        ? new RedisAddresses().parse(keys.hostAndPorts.key(), keys.hostAndPorts.of(config))
        : List.of(uri.address());
  }

  @Nullable String sentinelMaster() {
    return keys.sentinelMaster.of(config);
  }

  int socketTimeout() {
    return keys.socketTimeout.of(config);
  }

  private @Nullable String user() {
    String own = keys.username.of(config);
    RedisUri current = currentUri();
    return own == null && current != null ? current.user() : own;
  }

  /** Parses the URI again, since its credentials may have been rotated; null without a URI. */
  private @Nullable RedisUri currentUri() {
    Password address = keys.uri.of(config);
    return address == null ? null : RedisUri.parse(keys.uri.key(), address);
  }

  private @Nullable String password() {
    Password own = keys.password.of(config);
    if (own != null) {
      return own.value();
    }
    RedisUri current = currentUri();
    return current == null ? null : current.password();
  }

  private int database() {
    int own = keys.database.of(config);
    if (own != Keys.URI_DECIDES) {
      return own;
    }
    return uri == null || uri.database() == null ? 0 : uri.database();
  }

  /** Whether the client name is set, even if empty. */
  boolean hasClientName() {
    return keys.clientName.of(config) != null;
  }

  /**
   * Returns the client configuration for a server.
   *
   * @param name the connection's name if the settings give none
   * @param socketTimeout how long a response may take, in ms
   * @throws BrokerException if no token can be obtained
   */
  JedisClientConfig server(String name, int socketTimeout) throws BrokerException {
    String own = keys.clientName.of(config);
    return common(socketTimeout)
        .user(user())
        .password(tokens.areInUse() ? tokens.fresh() : password())
        .database(database())
        .clientName(own == null ? Keys.legalName(name) : own.isBlank() ? null : own)
        .build();
  }

  /** Returns the client configuration for a sentinel. */
  JedisClientConfig sentinel() {
    Password password = keys.sentinelPassword.of(config);
    return common(socketTimeout())
        .user(keys.sentinelUsername.of(config))
        .password(password == null ? null : password.value())
        .build();
  }

  private DefaultJedisClientConfig.Builder common(int socketTimeout) {
    return DefaultJedisClientConfig.builder()
        // Our commands read RESP2 replies. This also sends no HELLO, which a proxy may refuse.
        .serverDefaultProtocol()
        .connectionTimeoutMillis(keys.connectTimeout.of(config))
        .socketTimeoutMillis(socketTimeout)
        .clientSetInfoConfig(ClientSetInfoConfig.DISABLED);
  }

  /**
   * Connects and authenticates.
   *
   * @param login from {@link #server}
   * @throws BrokerException naming the setting of a TLS store that cannot be used
   * @throws redis.clients.jedis.exceptions.JedisException if the server is unreachable or refuses
   */
  BoundedConnection connect(HostAndPort address, JedisClientConfig login) throws BrokerException {
    JedisSocketFactory sockets = sockets(address, login);
    return tokens.areInUse()
        ? new TokenConnection(sockets, login, tokens::latest)
        : new BoundedConnection(sockets, login);
  }

  /** Connects to a sentinel, with the sentinels' credentials. */
  Connection connectSentinel(HostAndPort address) throws BrokerException {
    return new BoundedConnection(sockets(address, sentinel()), sentinel());
  }

  private JedisSocketFactory sockets(HostAndPort address, JedisClientConfig login)
      throws BrokerException {
    JedisSocketFactory sockets = new DefaultJedisSocketFactory(address, login);
    if (tls.isOn()) {
      sockets =
          new TlsSockets(
              sockets,
              address,
              addresses(),
              tls.context().getSocketFactory(),
              tls.verifiesHostname());
    }
    return sockets;
  }

  /** The definitions of the connection settings, under a prefix. Immutable; for any thread. */
  static final class Keys {
    /** The value of {@code redis.database} that means: use the URI's database, or else 0. */
    static final int URI_DECIDES = -1;

    private static final String CLIENT_NAME = "printable ASCII without spaces";

    final Setting<Password> uri;
    final Setting<List<String>> hostAndPorts;
    final Setting<RedisMode> mode;
    final Setting<String> username;
    final Setting<Password> password;
    final Setting<RedisTokens.Login> login;
    final Setting<String> tokenFile;
    final OAuth2Settings oauth2;
    final Setting<Integer> database;
    final Setting<String> sentinelMaster;
    final Setting<String> sentinelUsername;
    final Setting<Password> sentinelPassword;
    final Setting<String> clientName;
    final Setting<Integer> connectTimeout;
    final Setting<Integer> socketTimeout;

    /**
     * @param prefix prepended to every setting name
     */
    Keys(String prefix) {
      uri =
          Setting.secret(prefix + "redis.uri", null, RedisUri.VALIDATOR)
              .high(
                  "Server URI",
                  "The server's URI; hidden in logs. Set this or "
                      + prefix
                      + "redis.host.and.ports; the user, password and database settings override the URI.");
      hostAndPorts =
          Setting.list(prefix + "redis.host.and.ports", List.of(), new RedisAddresses())
              .medium(
                  "Addresses",
                  "Addresses as host:port, tried in turn: the server, the sentinels or some cluster nodes, depending on "
                      + prefix
                      + "redis.mode.");
      mode =
          Setting.oneOf(prefix + "redis.mode", RedisMode.STANDALONE)
              .medium(
                  "Mode",
                  "The Redis topology: standalone, sentinel (Redis Sentinel locates the master) or cluster "
                      + "(keys are found by hash slot).");
      username =
          Setting.optionalText(prefix + "redis.username")
              .high(
                  "User",
                  "The ACL user name. Defaults to the URI's user if there is one, and"
                      + " otherwise to Redis's default user.");
      password =
          Setting.secret(prefix + "redis.password")
              .high("Password", "The password. Defaults to the password in the URI, if any.");
      login =
          Setting.oneOf(prefix + "redis.login", RedisTokens.Login.PASSWORD)
              .medium(
                  "Login",
                  "The authentication method: password, or an expiring token from an identity "
                      + "provider (oauth2) or a file (token-file). Open connections authenticate again with "
                      + "each new token.");
      tokenFile =
          Setting.text(prefix + "redis.token.file", "")
              .medium(
                  "Token file",
                  "A file on each worker that holds only the authentication token. The file is reread every second."
                      + " Each worker must allow it; see SECURITY.md.");
      oauth2 = new OAuth2Settings(prefix + "redis.");
      database =
          Setting.integer(prefix + "redis.database", URI_DECIDES, Range.atLeast(URI_DECIDES))
              .medium(
                  "Database",
                  "The database number. -1 uses the URI's database, or 0 if the URI has none."
                      + " A cluster has database 0 only.");
      sentinelMaster =
          Setting.text(prefix + "redis.sentinel.master")
              .medium(
                  "Sentinel master",
                  "The master's name in Sentinel. Required with "
                      + prefix
                      + "redis.mode=sentinel.");
      sentinelUsername =
          Setting.optionalText(prefix + "redis.sentinel.username")
              .low("Sentinel user", "The user name for the sentinels, if they require one.");
      sentinelPassword =
          Setting.secret(prefix + "redis.sentinel.password")
              .low("Sentinel password", "The password for the sentinels, if they require one.");
      clientName =
          Setting.text(
                  prefix + "redis.client.name",
                  null,
                  ValueCheck.ofText(CLIENT_NAME, Keys::checkName))
              .low(
                  "Client name",
                  "The connections' name in CLIENT LIST. The default starts with babelqueue- and the connector name. Empty sets no name, for users without permission for CLIENT SETNAME.");
      connectTimeout =
          Setting.integer(prefix + "redis.connect.timeout.ms", 2_000, Range.between(100, 60_000))
              .low(
                  "Connect timeout", "The timeout in ms for one attempt to connect to one server.");
      socketTimeout =
          Setting.integer(prefix + "redis.socket.timeout.ms", 2_000, Range.between(100, 60_000))
              .low(
                  "Socket timeout",
                  "How long in ms to wait for a response before the connection counts as lost."
                      + " The timeout grows by one second for each 250 KB of a request, up to a minute.");
    }

    void addTo(ConfigDef def) {
      new ConfigSection(def, "Redis connection")
          .add(uri, hostAndPorts, mode, username, password, login)
          .addWith(Map.of(login, "token-file"), tokenFile)
          .add(database)
          .addWith(Map.of(mode, "sentinel"), sentinelMaster, sentinelUsername, sentinelPassword)
          .add(clientName, connectTimeout, socketTimeout);
      oauth2.define(def);
    }

    private static void checkName(String key, String name) {
      if (!name.equals(legalName(name))) {
        throw new ConfigException(key, name, "must be " + CLIENT_NAME);
      }
    }

    /** Replaces the characters that CLIENT SETNAME refuses with hyphens. */
    static String legalName(String name) {
      StringBuilder legal = new StringBuilder();
      name.chars().forEach(c -> legal.append(c < '!' || c > '~' ? '-' : (char) c));
      return legal.toString();
    }
  }
}
