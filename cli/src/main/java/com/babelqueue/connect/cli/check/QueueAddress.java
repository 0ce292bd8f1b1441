package com.babelqueue.connect.cli.check;

import static com.babelqueue.connect.broker.model.BrokerFact.NAMESPACE_KEY;

import com.babelqueue.connect.broker.model.BrokerFacts;
import com.babelqueue.connect.cli.connector.ConnectorState;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The location of a connector's queue, in a form that can be compared with another connector's. It
 * holds no credentials. Config provider placeholders are compared as text.
 *
 * @param servers the broker's nodes; on AWS the region
 * @param scope the virtual host, database or AWS account; empty if there is none, or it is unknown
 */
record QueueAddress(String broker, Set<String> servers, String scope, String name) {
  private static final Pattern AWS_REGION =
      Pattern.compile("(?:^arn:[\\w-]+:sqs:|\\bsqs(?:-fips)?\\.)([a-z]+(?:-[a-z]+)+-\\d)");
  private static final Pattern AWS_ACCOUNT = Pattern.compile("[:/](\\d{12})[:/]");
  private static final Pattern AZURE_ENDPOINT = Pattern.compile("(?i)Endpoint=([^;]+)");
  private static final Pattern PATH = Pattern.compile("^[^/$]*/(.+)");

  static QueueAddress of(ConnectorState connector, String queue) {
    BrokerFacts facts = connector.broker();
    String broker = facts.prefix();
    if (facts.equals(BrokerFacts.SQS)) {
      return ofSqs(connector, queue);
    }
    String address =
        first(facts.addressKeys().stream().map(connector::setting).toArray(String[]::new));
    String path = find(PATH, location(connector.setting(broker + ".uri")));
    String scope =
        switch (broker) {
          case "rabbitmq" -> first(connector.setting(NAMESPACE_KEY), decoded(path), "/");
          case "redis" ->
              connector.setting("redis.sentinel.master")
                  + "/"
                  + first(connector.setting(NAMESPACE_KEY).replace("-1", ""), path, "0");
          default -> "";
        };
    String name =
        switch (broker) {
          case "servicebus" -> queue.toLowerCase(Locale.ROOT);
          case "pulsar" -> queue.replaceFirst("^(persistent://)?(public/default/)?", "");
          case "artemis" -> queue.replaceFirst("^(queue|topic)://", "");
          default -> queue;
        };
    return new QueueAddress(
        broker, nodes(first(find(AZURE_ENDPOINT, address), address)), scope, name);
  }

  private static QueueAddress ofSqs(ConnectorState connector, String queue) {
    String endpoint = first(connector.setting("sqs.endpoint"), queue.contains("://") ? queue : "");
    return new QueueAddress(
        "sqs",
        nodes(
            first(
                find(AWS_REGION, endpoint),
                endpoint,
                find(AWS_REGION, queue),
                connector.setting("sqs.region"))),
        first(find(AWS_ACCOUNT, queue), find(AWS_ACCOUNT, connector.setting("sqs.role.arn"))),
        queue.replaceFirst("^https?://.*/|^arn:.*:", ""));
  }

  private static String decoded(String path) {
    try {
      return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      // The worker's validation reports this mistake.
      return path;
    }
  }

  /**
   * A connector's virtual host or database; empty if it has none, or a config provider gives it.
   */
  static Optional<String> namespaceOf(ConnectorState connector) {
    BrokerFacts broker = connector.broker();
    String scope = of(connector, "").scope();
    boolean unknown =
        Stream.of(broker + ".uri", broker.get(NAMESPACE_KEY)).anyMatch(connector.view()::isUnknown);
    if (unknown || broker.get(NAMESPACE_KEY).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(broker.equals(BrokerFacts.REDIS) ? scope.replaceFirst(".*/", "") : scope);
  }

  boolean isOnBrokerOf(QueueAddress other) {
    return broker.equals(other.broker)
        && !Collections.disjoint(servers, other.servers)
        && (scope.equals(other.scope) || scope.isEmpty() || other.scope.isEmpty());
  }

  /** Returns an address's nodes, without paths and default ports. */
  private static Set<String> nodes(String address) {
    String location = location(address);
    if (location.contains("${")) {
      return Set.of(location);
    }
    return Stream.of(location.toLowerCase(Locale.ROOT).split(",", -1))
        .map(node -> node.strip().replaceFirst("[/)].*", ""))
        .map(node -> node.replaceFirst(":(443|567[12]|6379|665[01])$", ""))
        .map(node -> node.replaceFirst("^127\\.0\\.0\\.1\\b", "localhost"))
        .collect(Collectors.toSet());
  }

  /** Removes schemes, credentials and options from an address. */
  private static String location(String address) {
    return address.replaceAll("failover:\\(?|[\\w+]+://([^?]*@)?|\\?[^,]*", "");
  }

  private static String first(String... values) {
    return Stream.of(values).filter(value -> !value.isEmpty()).findFirst().orElse("");
  }

  private static String find(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    return found.find() ? found.group(1) : "";
  }
}
