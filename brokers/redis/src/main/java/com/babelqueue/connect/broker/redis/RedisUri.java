package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.address.BrokerUri;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.StrictValidator;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;

/**
 * A server URI of the form {@code redis[s]://user:password@host:port/database}.
 *
 * <p>It holds a password, so errors never quote it, and there is no {@code toString}.
 */
final class RedisUri {
  private static final String TLS_SCHEME = "rediss";
  private static final String FORM = "redis[s]://user:password@host:port/database";

  static final StrictValidator VALIDATOR =
      ValueCheck.ofSecret(FORM, RedisUri::parse).strictly(RedisUri::checkIntended);

  private final HostAndPort address;
  private final @Nullable String user;
  private final @Nullable String password;
  private final @Nullable Integer database;
  private final boolean tls;

  private RedisUri(String setting, URI uri) {
    this.address =
        new HostAndPort(uri.getHost(), uri.getPort() < 0 ? Protocol.DEFAULT_PORT : uri.getPort());
    String credentials = uri.getRawUserInfo() == null ? "" : uri.getRawUserInfo();
    int colon = credentials.indexOf(':');
    this.user = decode(colon < 0 ? credentials : credentials.substring(0, colon));
    this.password = colon < 0 ? null : decode(credentials.substring(colon + 1));
    this.database = database(setting, uri.getPath());
    this.tls = uri.getScheme().equalsIgnoreCase(TLS_SCHEME);
  }

  /**
   * Parses an address.
   *
   * @throws ConfigException naming the setting, never the value
   */
  static RedisUri parse(String setting, Password value) {
    return new RedisUri(setting, uri(setting, value));
  }

  private static URI uri(String setting, Password value) {
    return BrokerUri.parse(setting, value.value().strip(), FORM, Set.of("redis", TLS_SCHEME));
  }

  private static String remedy(String setting, String parameter) {
    String prefix = setting.substring(0, setting.length() - "uri".length());
    String name = parameter.toLowerCase(Locale.ROOT);
    if (name.startsWith("ssl") || name.startsWith("tls")) {
      return "use rediss:// and the settings under " + prefix + "ssl.";
    }
    return switch (name) {
      case "db", "database" -> "use " + prefix + "database";
      case "user", "username" -> "use " + prefix + "username";
      case "password", "auth" -> "use " + prefix + "password";
      case "timeout", "socket_timeout" -> "use " + prefix + "socket.timeout.ms";
      default -> "remove the parameter";
    };
  }

  private static @Nullable Integer database(String setting, @Nullable String path) {
    if (path == null || path.length() <= 1) {
      return null;
    }
    try {
      int number = Integer.parseInt(path.substring(1));
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // The error below omits this exception's message, which quotes the input.
    }
    throw new ConfigException(
        setting
            + " must be an address of the form "
            + FORM
            + "; the database is a number, 0 or higher");
  }

  /** Percent-decodes text, keeping a plus sign; null for empty text. */
  private static @Nullable String decode(String raw) {
    return raw.isEmpty() ? null : URLDecoder.decode(raw.replace("+", "%2B"), UTF_8);
  }

  HostAndPort address() {
    return address;
  }

  @Nullable String user() {
    return user;
  }

  @Nullable String password() {
    return password;
  }

  @Nullable Integer database() {
    return database;
  }

  boolean tls() {
    return tls;
  }

  private static void checkIntended(String name, Password value) {
    BrokerUri.refuseIgnoredParts(
        name, uri(name, value), parameter -> false, parameter -> remedy(name, parameter));
  }
}
