package com.babelqueue.connect.broker.servicebus;

import com.azure.core.amqp.AmqpTransportType;
import com.babelqueue.connect.broker.address.BrokerUri;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * A validated Service Bus connection string. The SDK refuses many malformed strings without a
 * displayable reason, so the SDK receives only the parts that this class has checked. Errors never
 * quote the string, since it holds an access key.
 */
final class ConnectionString {
  static final int PORT = 5671;

  private static final int EMULATOR_PORT = 5672;

  private static final int HTTPS_PORT = 443;

  private static final String EMULATOR = "usedevelopmentemulator";
  private static final String ENDPOINT = "endpoint";
  private static final String ENTITY_PATH = "entitypath";
  private static final String KEY_NAME = "sharedaccesskeyname";
  private static final String KEY = "sharedaccesskey";
  private static final String SIGNATURE = "sharedaccesssignature";

  /**
   * A connection string part that only the older .NET SDKs know. It is not passed to the Java SDK.
   */
  private static final String TRANSPORT = "transporttype";

  private static final Set<String> FOR_THE_SDK =
      Set.of(EMULATOR, ENDPOINT, ENTITY_PATH, KEY_NAME, KEY, SIGNATURE);
  private static final Map<String, AmqpTransportType> TRANSPORTS =
      Map.of(
          "amqp", AmqpTransportType.AMQP,
          "amqptcp", AmqpTransportType.AMQP,
          "amqpwebsockets", AmqpTransportType.AMQP_WEB_SOCKETS);

  /** The error texts for unsupported connection string parts from the older .NET SDKs. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "operationtimeout",
          "OperationTimeout is not supported; remove it and set servicebus.operation.timeout.ms",
          "authentication",
          "the keyword Authentication is not supported; for a managed identity set servicebus.namespace instead");

  private final String text;
  private final Map<String, String> parts;

  private ConnectionString(String text, Map<String, String> parts) {
    this.text = text;
    this.parts = parts;
  }

  /**
   * Parses and validates a connection string.
   *
   * @param setting the key to blame
   * @throws ConfigException if it is not of the form that the Azure portal shows
   */
  static ConnectionString parse(String setting, Password password) {
    String whole = password.value().replace("\uFEFF", "").strip();
    if (whole.startsWith("\"") || whole.startsWith("'")) {
      throw malformed(setting, "the value is in quotation marks; remove them");
    }
    Map<String, String> parts = new HashMap<>();
    StringJoiner text = new StringJoiner(";");
    String[] pairs = whole.split(";", -1);
    for (int i = 0; i < pairs.length; i++) {
      if (pairs[i].isBlank()) {
        continue;
      }
      String[] pair = pairs[i].split("=", 2);
      String name = pair[0].strip().toLowerCase(Locale.ROOT);
      if (pair.length < 2) {
        throw malformed(setting, "part " + (i + 1) + " is not of the form NAME=VALUE");
      } else if (FOR_THE_SDK.contains(name)) {
        text.add(pairs[i].strip());
      } else if (!name.equals(TRANSPORT)) {
        throw malformed(
            setting, REMEDIES.getOrDefault(name, "part " + (i + 1) + " has an unknown name"));
      }
      parts.put(name, pair[1].strip());
    }
    checkEndpoint(setting, parts.get(ENDPOINT));
    checkCredentials(setting, parts);
    if (!TRANSPORTS.containsKey(parts.getOrDefault(TRANSPORT, "amqp").toLowerCase(Locale.ROOT))) {
      throw malformed(setting, "TransportType must be Amqp or AmqpWebSockets");
    }
    if (!parts.getOrDefault(EMULATOR, "true").matches("(?i)true|false")) {
      throw malformed(setting, "UseDevelopmentEmulator must be true or false");
    }
    return new ConnectionString(text.toString(), parts);
  }

  private static void checkEndpoint(String setting, @Nullable String endpoint) {
    if (endpoint == null || !endpoint.matches("(?i)(sb|https?)://.*")) {
      throw malformed(setting, "Endpoint=sb://HOST/ is missing");
    }
    try {
      new URI(endpoint).parseServerAuthority();
    } catch (URISyntaxException e) {
      throw malformed(
          setting, BrokerUri.underscoreInHost(endpoint).orElse("the Endpoint is not a valid URL"));
    }
    if (URI.create(endpoint).getHost() == null) {
      throw malformed(setting, "the Endpoint has no host");
    }
  }

  private static void checkCredentials(String setting, Map<String, String> parts) {
    String signature = parts.get(SIGNATURE);
    if (signature == null) {
      if (parts.getOrDefault(KEY_NAME, "").isEmpty() || parts.getOrDefault(KEY, "").isEmpty()) {
        throw malformed(setting, "SharedAccessKeyName or SharedAccessKey is missing");
      }
    } else if (parts.containsKey(KEY_NAME) || parts.containsKey(KEY)) {
      throw malformed(setting, "the value has both a key and a SharedAccessSignature; remove one");
    } else if (!signature.toLowerCase(Locale.ROOT).startsWith(SIGNATURE + " ")) {
      throw malformed(
          setting,
          "the SAS token lacks its prefix; write SharedAccessSignature=SharedAccessSignature sr=...");
    }
  }

  private static ConfigException malformed(String setting, String reason) {
    return new ConfigException(
        setting
            + ": "
            + reason
            + "; a connection string looks like"
            + " Endpoint=sb://NAMESPACE.servicebus.windows.net/;SharedAccessKeyName=NAME;SharedAccessKey=KEY");
  }

  /** Returns the namespace's unresolved address. */
  InetSocketAddress address(AmqpTransportType transport) {
    URI endpoint = URI.create(parts.get(ENDPOINT));
    int defaultPort = isOfEmulator() ? EMULATOR_PORT : port(transport);
    return InetSocketAddress.createUnresolved(
        endpoint.getHost(), endpoint.getPort() < 0 ? defaultPort : endpoint.getPort());
  }

  static int port(AmqpTransportType transport) {
    return transport == AmqpTransportType.AMQP ? PORT : HTTPS_PORT;
  }

  boolean isOfEmulator() {
    return Boolean.parseBoolean(parts.get(EMULATOR));
  }

  /**
   * Returns the only entity that the access key is valid for, or empty if it is valid for the whole
   * namespace.
   */
  Optional<String> entityPath() {
    return Optional.ofNullable(parts.get(ENTITY_PATH)).filter(path -> !path.isEmpty());
  }

  /** Returns the transport that {@code TransportType} selects, if present. */
  Optional<AmqpTransportType> transport() {
    return Optional.ofNullable(parts.get(TRANSPORT))
        .map(name -> TRANSPORTS.get(name.toLowerCase(Locale.ROOT)));
  }

  /** Returns the string to pass to the SDK. */
  String text() {
    return text;
  }
}
