package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.address.BrokerUri;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.StrictValidator;
import com.rabbitmq.client.ConnectionFactory;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * A broker URI of the form {@code amqp[s]://user:password@host:port/vhost}.
 *
 * <p>The URI holds a password, so errors neither quote the URI nor wrap the client's exceptions,
 * which quote it.
 */
final class AmqpUri {
  private static final String TLS_SCHEME = "amqps";
  private static final String FORM = "amqp[s]://user:password@host:port/vhost";

  /** The query parameters that the client reads, each with the setting that it would override. */
  private static final Map<String, String> PARAMETERS =
      Map.of(
          "heartbeat",
          "rabbitmq.heartbeat.seconds",
          "connection_timeout",
          "rabbitmq.connection.timeout.ms",
          "channel_max",
          ClientSettings.PREFIX + "connection.channel.max");

  static final StrictValidator VALIDATOR =
      ValueCheck.ofSecret(FORM, AmqpUri::parse).strictly(AmqpUri::checkIntended);

  private final URI uri;

  private AmqpUri(URI uri) {
    this.uri = uri;
  }

  /**
   * Parses an address.
   *
   * @throws ConfigException naming the setting, never the value
   */
  static AmqpUri parse(String setting, Password value) {
    AmqpUri parsed =
        new AmqpUri(
            BrokerUri.parse(setting, value.value().strip(), FORM, Set.of("amqp", TLS_SCHEME)));
    parsed.applyTo(setting, new ConnectionFactory());
    return parsed;
  }

  String virtualHost() {
    String path = uri.getPath();
    return path == null || path.length() < 2 ? "/" : path.substring(1);
  }

  boolean tls() {
    return uri.getScheme().equalsIgnoreCase(TLS_SCHEME);
  }

  /** The host, as the RabbitMQ client parses it. */
  String host(String setting) {
    ConnectionFactory factory = new ConnectionFactory();
    applyTo(setting, factory);
    return factory.getHost();
  }

  /** Reports settings that a query parameter would override. */
  void check(Set<String> given, BiConsumer<String, String> problems) {
    PARAMETERS.forEach((parameter, setting) -> {
      if (given.contains(setting) && ("&" + uri.getRawQuery()).contains("&" + parameter + "=")) {
        problems.accept(
            setting,
            "is overridden by the URI's parameter "
                + parameter
                + "; remove the setting or the parameter");
      }
    });
  }

  /** Sets the host, port, credentials, virtual host and query parameters that the URI contains. */
  void applyTo(String setting, ConnectionFactory factory) {
    try {
      // No virtual host has an empty name, so the paths "/" and "//" (as Celery writes it) mean the
      // default virtual host.
      String path = uri.getRawPath().matches("/{1,2}") ? "/%2F" : uri.getRawPath();
      String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
      // Always pass amqp://, since with amqps:// the client would trust any certificate. TLS is
      // configured separately.
      factory.setUri("amqp://" + uri.getRawAuthority() + path + query);
      if (uri.getPort() < 0) {
        factory.setPort(ConnectionFactory.USE_DEFAULT_PORT);
      }
    } catch (URISyntaxException | GeneralSecurityException | RuntimeException e) {
      throw new ConfigException(
          setting
              + " must be an address of the form "
              + FORM
              + "; write : in the password as %3A and / in the virtual host as %2F, and use whole numbers as parameter values");
    }
  }

  private static String remedy(String parameter) {
    return switch (parameter) {
      case "auth_mechanism" -> "use " + RabbitMqSettings.LOGIN;
      case "frame_max" -> "use " + ClientSettings.PREFIX + "connection.frame.max";
      case "cacertfile", "certfile", "keyfile", "verify", "ssl", "server_name_indication" ->
          "use amqps:// and the settings under rabbitmq.ssl.";
      default ->
          "remove the parameter; the client reads only "
              + String.join(", ", new TreeSet<>(PARAMETERS.keySet()));
    };
  }

  private static void checkIntended(String name, Password value) {
    BrokerUri.refuseIgnoredParts(
        name, parse(name, value).uri, PARAMETERS::containsKey, AmqpUri::remedy);
  }
}
