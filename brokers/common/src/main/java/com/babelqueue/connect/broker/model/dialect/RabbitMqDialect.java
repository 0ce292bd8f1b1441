package com.babelqueue.connect.broker.model.dialect;

import static com.babelqueue.connect.broker.message.MessageProperty.APP_ID;
import static com.babelqueue.connect.broker.message.MessageProperty.CONTENT_ENCODING;
import static com.babelqueue.connect.broker.message.MessageProperty.CONTENT_TYPE;
import static com.babelqueue.connect.broker.message.MessageProperty.CORRELATION_ID;
import static com.babelqueue.connect.broker.message.MessageProperty.ID;
import static com.babelqueue.connect.broker.message.MessageProperty.PERSISTENT;
import static com.babelqueue.connect.broker.message.MessageProperty.PRIORITY;
import static com.babelqueue.connect.broker.message.MessageProperty.REPLY_TO;
import static com.babelqueue.connect.broker.message.MessageProperty.TIMESTAMP;
import static com.babelqueue.connect.broker.message.MessageProperty.TTL_MS;
import static com.babelqueue.connect.broker.message.MessageProperty.TYPE;

import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.config.AllowedNames;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** RabbitMQ's queues and streams, over AMQP 0-9-1. */
public record RabbitMqDialect() implements BrokerDialect {
  /** The record header that carries a timestamp property that is not in seconds. */
  public static final String RAW_TIMESTAMP = "mq_raw_timestamp";

  public static final String BINDINGS_KEY = "rabbitmq.queue.bindings";
  private static final String ADDRESSES_KEY = "rabbitmq.addresses";
  private static final String URI_KEY = "rabbitmq.uri";
  private static final String VIRTUAL_HOST_KEY = "rabbitmq.virtual.host";
  private static final String EXCHANGE_HEADER = "rabbitmq.exchange";

  @Override
  public String name() {
    return "RabbitMq";
  }

  @Override
  public List<String> addressKeys() {
    return List.of(ADDRESSES_KEY, URI_KEY);
  }

  @Override
  public String addressKeyFor(String address, String usual) {
    return address.matches("[\\w.-]+:\\d+(,.*)?") ? ADDRESSES_KEY : usual;
  }

  @Override
  public QueueAddress addressOf(ConnectorSettings settings, String queue) {
    return QueueAddress.at(
        this, Addresses.configured(this, settings), virtualHost(settings), queue);
  }

  @Override
  public Optional<String> namespaceOf(ConnectorSettings settings) {
    return settings.isUnknown(URI_KEY) || settings.isUnknown(VIRTUAL_HOST_KEY)
        ? Optional.empty()
        : Optional.of(virtualHost(settings));
  }

  private static String virtualHost(ConnectorSettings settings) {
    return Addresses.first(
        settings.text(VIRTUAL_HOST_KEY), decoded(Addresses.pathOf(settings.text(URI_KEY))), "/");
  }

  private static String decoded(String path) {
    try {
      return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      // The worker's validation reports this mistake.
      return path;
    }
  }

  @Override
  public Optional<String> standInAddress() {
    return Optional.of("amqps://placeholder.invalid");
  }

  @Override
  public String streamKey() {
    return "rabbitmq.stream.offset";
  }

  @Override
  public String keepsRejectedKey() {
    return "rabbitmq.dead.letters.by.policy";
  }

  @Override
  public Set<MessageProperty> fields() {
    return Set.of(ID, CORRELATION_ID, TYPE, TIMESTAMP, APP_ID, CONTENT_ENCODING);
  }

  @Override
  public Map<MessageProperty, String> fieldKeys() {
    return Map.of(
        REPLY_TO,
        "rabbitmq.property.reply.to",
        CONTENT_TYPE,
        "rabbitmq.property.content.type",
        PERSISTENT,
        "rabbitmq.property.delivery.mode",
        PRIORITY,
        "rabbitmq.property.priority",
        TTL_MS,
        "rabbitmq.property.expiration");
  }

  @Override
  public String exchangeKey() {
    return "rabbitmq.exchange";
  }

  @Override
  public String routingKey() {
    return "rabbitmq.routing.key";
  }

  @Override
  public String unroutableKey() {
    return "rabbitmq.unroutable";
  }

  @Override
  public List<String> routes(ConnectorSettings settings) {
    List<String> routes = new ArrayList<>();
    if (settings.has(exchangeKey())) {
      String key = settings.text(routingKey());
      routes.add(key.isEmpty() ? "empty routing key" : "routing key " + key);
    }
    for (String binding : settings.list(BINDINGS_KEY)) {
      routes.add("binding " + binding + (binding.matches("[^=]*=?") ? " with an empty key" : ""));
    }
    return routes;
  }

  @Override
  public Reach bindsTo(ConnectorSettings connector, ConnectorSettings sink, String topic) {
    String exchange = sink.text(exchangeKey()).replace("${topic}", topic);
    String key = sink.text(routingKey()).replace("${topic}", topic);
    String allowedKey = routingKey() + AllowedNames.SUFFIX;
    List<String> keys =
        key.contains("${") && sink.has(allowedKey)
            ? sink.list(allowedKey).stream().map(allowed -> allowed.replace("*", "${}")).toList()
            : List.of(key);
    boolean keepsKey = key.equals("${header." + groupHeader() + "}");
    Reach reach = Reach.NO;
    for (String binding : connector.list(BINDINGS_KEY)) {
      String[] parts = binding.split("=", 2);
      String pattern = parts.length == 1 ? "" : parts[1].strip();
      if (parts[0].strip().equals(exchange)
          && keys.stream().anyMatch(sent -> mayMatch(pattern, sent))) {
        // Without a key, a binding takes other keys only from a fanout exchange.
        boolean fixed = !key.contains("${") && (!pattern.isEmpty() || key.isEmpty());
        if (fixed || keepsKey || pattern.equals("#")) {
          return Reach.YES;
        }
        reach = Reach.MAYBE;
      }
    }
    return reach;
  }

  /**
   * Whether a binding's key may match a routing key, of which only the text before the first
   * variable is known. A binding without a key is taken for that of a fanout exchange.
   */
  @SuppressWarnings("JdkObsolete") // Only hitEnd() tells whether more text could complete a match.
  private static boolean mayMatch(String binding, String routingKey) {
    StringBuilder regex = new StringBuilder();
    for (String word : (binding.isEmpty() ? "#" : binding).split("\\.", -1)) {
      regex.append(
          switch (word) {
            case "#" -> "(?:\\..*)?";
            case "*" -> "\\.[^.]*";
            default -> "\\." + Pattern.quote(word);
          });
    }
    int variable = routingKey.indexOf("${");
    Matcher known =
        Pattern.compile(regex.toString())
            .matcher("." + (variable < 0 ? routingKey : routingKey.substring(0, variable)));
    return known.matches() || (variable >= 0 && known.hitEnd());
  }

  @Override
  public Set<String> metadataHeaders() {
    return HeaderNames.of(
        "rabbitmq.",
        "app.id binary.headers consumer.tag content.encoding content.type correlation.id delivery.mode"
            + " exchange expiration message.id priority redelivered reply.to routing.key timestamp type user.id");
  }

  @Override
  public String timeHeader() {
    return "rabbitmq.timestamp";
  }

  @Override
  public String groupHeader() {
    return "rabbitmq.routing.key";
  }

  @Override
  public Set<String> routeHeaders() {
    return Set.of(EXCHANGE_HEADER, groupHeader());
  }

  @Override
  public boolean isSentDirectly(List<NativeHeader> metadata) {
    // The default exchange is no route, since its routing key is just the queue's name.
    return "".equals(NativeHeader.valueOf(metadata, EXCHANGE_HEADER));
  }

  @Override
  public List<String> destinationIn(List<NativeHeader> metadata) {
    String exchange = Objects.toString(NativeHeader.valueOf(metadata, EXCHANGE_HEADER), "");
    String key = Objects.toString(NativeHeader.valueOf(metadata, groupHeader()), "");
    return exchange.isEmpty() ? List.of(key) : List.of(exchange, key);
  }

  @Override
  public Set<String> deliveryHeaders() {
    return HeaderNames.of(
        "x-",
        "acquired-count death delivery-count first-death-exchange first-death-queue"
            + " first-death-reason last-death-exchange last-death-queue last-death-reason"
            + " received-from shovelled shovelled-timestamp stream-offset");
  }

  @Override
  public List<ForeignName> foreignNames() {
    return ForeignName.ofTable(
        """
        rabbitmq.host rabbitmq.addresses
        rabbitmq.port rabbitmq.addresses
        rabbitmq.username rabbitmq.username
        rabbitmq.password rabbitmq.password
        rabbitmq.virtual.host rabbitmq.virtual.host
        rabbitmq.connection.timeout.ms rabbitmq.connection.timeout.ms
        rabbitmq.requested.heartbeat.seconds rabbitmq.heartbeat.seconds
        rabbitmq.security.protocol rabbitmq.ssl.enabled
        rabbitmq.ssl rabbitmq.ssl.enabled
        rabbitmq.https.ssl.truststore.location rabbitmq.ssl.truststore.location
        rabbitmq.https.ssl.truststore.password rabbitmq.ssl.truststore.password
        rabbitmq.https.ssl.keystore.location rabbitmq.ssl.keystore.location
        rabbitmq.https.ssl.keystore.password rabbitmq.ssl.keystore.password
        rabbitmq.queue rabbitmq.queues -
        rabbitmq.exchange - rabbitmq.exchange
        rabbitmq.routing.key - rabbitmq.routing.key
        rabbitmq.delivery.mode - message.persistent
        """);
  }

  @Override
  public Set<String> fieldHeaders() {
    return Set.of(RAW_TIMESTAMP);
  }
}
