package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.address.BrokerUri;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.StrictValidator;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * A broker URI for the Qpid JMS client: {@code amqp[s]://host:port?options}, its WebSocket
 * equivalent, or several as {@code failover:(uri,uri)?options}.
 *
 * <p>Credentials ({@code user:password@}) are removed before the client sees the URI, since the
 * client logs it. No error from this class quotes a URI. Immutable.
 */
final class ArtemisUri {
  private static final String FORM =
      "amqp[s]://host:port?options or failover:(amqp[s]://host:port,...)?options";
  private static final String FAILOVER = "failover:(";
  private static final String NESTED = "failover.nested.";
  private static final Map<String, String> WITH_TLS =
      Map.of("amqp", "amqps", "amqpws", "amqpwss", "amqps", "amqps", "amqpwss", "amqpwss");
  private static final Set<String> TLS_SCHEMES = Set.of("amqps", "amqpwss");
  private static final Map<String, Integer> PORTS =
      Map.of("amqps", 5671, "amqpws", 80, "amqpwss", 443);
  private static final int AMQP_PORT = 5672;

  static final StrictValidator VALIDATOR =
      ValueCheck.ofSecret(FORM, ArtemisUri::parse).strictly(ArtemisUri::checkIntended);

  private final List<Node> nodes;
  private final boolean failover;

  /** The query options after the address, or after the failover list. */
  private final Map<String, String> options;

  private final @Nullable String credentials;

  private ArtemisUri(
      List<Node> nodes,
      boolean failover,
      Map<String, String> options,
      @Nullable String credentials) {
    this.nodes = nodes;
    this.failover = failover;
    this.options = options;
    this.credentials = credentials;
  }

  /**
   * Parses an address.
   *
   * @throws ConfigException naming the setting, never the value
   */
  static ArtemisUri parse(String setting, Password value) {
    String text = value.value().strip();
    try {
      return text.toLowerCase(Locale.ROOT).startsWith(FAILOVER)
          ? parseFailover(setting, text)
          : parseSingle(setting, text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          setting + " must be an address of the form " + FORM + "; " + e.getMessage());
    }
  }

  private static ArtemisUri parseSingle(String setting, String text) {
    URI uri = uri(setting, text);
    return new ArtemisUri(
        List.of(Node.of(uri, Map.of())),
        false,
        options(setting, uri.getRawQuery()),
        uri.getRawUserInfo());
  }

  private static ArtemisUri parseFailover(String setting, String text) {
    int end = text.lastIndexOf(')');
    String rest = end < 0 ? null : text.substring(end + 1);
    if (rest == null || !(rest.isEmpty() || rest.startsWith("?"))) {
      throw new IllegalArgumentException(
          "close the failover list with ), and begin options with ?");
    }
    List<Node> nodes = new ArrayList<>();
    String credentials = null;
    for (String part : text.substring(FAILOVER.length(), end).split(",", -1)) {
      URI uri = uri(setting, part.strip());
      nodes.add(Node.of(uri, options(setting, uri.getRawQuery())));
      credentials = credentials == null ? uri.getRawUserInfo() : credentials;
    }
    return new ArtemisUri(
        nodes, true, options(setting, rest.isEmpty() ? null : rest.substring(1)), credentials);
  }

  private static URI uri(String setting, String text) {
    if (text.regionMatches(true, 0, "tcp://", 0, "tcp://".length())) {
      throw new IllegalArgumentException(
          "the connector speaks AMQP, so write amqp:// instead of tcp:// (port 61616 also accepts AMQP by default)");
    }
    if (text.regionMatches(true, 0, "ssl://", 0, "ssl://".length())) {
      throw new IllegalArgumentException(
          "ssl:// is OpenWire's endpoint; use the AMQP endpoint (on Amazon MQ amqp+ssl://, port 5671)");
    }
    // amqp+ssl is ActiveMQ Classic's scheme for TLS, which Amazon MQ's console shows.
    String address = text.replaceFirst("(?i)^amqp\\+ssl://", "amqps://");
    return BrokerUri.parse(setting, address, FORM, WITH_TLS.keySet());
  }

  private static Map<String, String> options(String setting, @Nullable String query) {
    Map<String, String> options = new LinkedHashMap<>();
    if (query == null || query.isEmpty()) {
      return options;
    }
    for (String pair : query.split("&", -1)) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("write each option as name=value");
      }
      String name = pair.substring(0, equals);
      ClientOptions.refusal(name)
          .ifPresent(why -> {
            throw new ConfigException(setting + ": the option " + name + " " + why);
          });
      options.put(name, pair.substring(equals + 1));
    }
    return options;
  }

  /**
   * Returns the brokers' addresses, unresolved.
   *
   * @param tls as for {@link #render}
   */
  List<InetSocketAddress> addresses(boolean tls) {
    return nodes.stream().map(node -> node.address(tls)).toList();
  }

  boolean tls() {
    return nodes.stream().anyMatch(Node::tls);
  }

  /** Whether only some addresses have a TLS scheme. */
  boolean mixesTls() {
    return tls() && !nodes.stream().allMatch(Node::tls);
  }

  /** Returns {@code user:password}, still percent-encoded; null if no address has credentials. */
  @Nullable String credentials() {
    return credentials;
  }

  /**
   * Renders the URI for the client.
   *
   * @param tls whether to force TLS on all addresses
   * @param defaults options that apply unless the URI sets them, named without the prefix {@code
   *     failover.nested.}; failover options are omitted for a single address
   */
  String render(boolean tls, Map<String, String> defaults) {
    Map<String, String> all = new LinkedHashMap<>();
    defaults.forEach((name, value) -> {
      if (failover || !name.startsWith("failover.")) {
        all.put(nested(name), value);
      }
    });
    all.putAll(options);
    String query = query(all);
    if (!failover) {
      return nodes.get(0).render(tls) + query;
    }
    return FAILOVER
        + String.join(",", nodes.stream().map(node -> node.render(tls)).toList())
        + ")"
        + query;
  }

  /** Prefixes a per-connection option, so that it applies to every failover address. */
  private String nested(String name) {
    return failover && (name.startsWith("amqp.") || name.startsWith("transport."))
        ? NESTED + name
        : name;
  }

  private static String query(Map<String, String> options) {
    StringBuilder query = new StringBuilder();
    options.forEach((name, value) ->
        query.append(query.isEmpty() ? '?' : '&').append(name).append('=').append(value));
    return query.toString();
  }

  /** One broker's address without credentials. */
  private record Node(
      String scheme, String host, int port, String path, Map<String, String> options) {
    static Node of(URI uri, Map<String, String> options) {
      String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
      String path = uri.getRawPath() == null ? "" : uri.getRawPath();
      return new Node(scheme, uri.getHost(), uri.getPort(), path, options);
    }

    private String scheme(boolean tls) {
      return tls ? WITH_TLS.getOrDefault(scheme, scheme) : scheme;
    }

    InetSocketAddress address(boolean tls) {
      return InetSocketAddress.createUnresolved(
          host, port < 0 ? PORTS.getOrDefault(scheme(tls), AMQP_PORT) : port);
    }

    boolean tls() {
      return TLS_SCHEMES.contains(scheme);
    }

    String render(boolean tls) {
      return scheme(tls) + "://" + host + (port < 0 ? "" : ":" + port) + path + query(options);
    }
  }

  private static void checkIntended(String name, Password value) {
    ArtemisUri uri = parse(name, value);
    if (value.value().contains("#")) {
      throw new ConfigException(
          name + " contains a #, after which the URI would be ignored; write the # as %23");
    }
    if (uri.nodes.stream()
        .anyMatch(node -> !node.scheme.contains("ws") && node.path.length() > 1)) {
      throw new ConfigException(
          name + " has a path, which only WebSocket addresses use; remove the path");
    }
  }
}
