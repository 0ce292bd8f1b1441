package com.babelqueue.connect.broker.rules.dialect;

import static com.babelqueue.connect.broker.model.dialect.RabbitMqDialect.BINDINGS_KEY;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.survey.QueueFacts;
import java.net.URLEncoder;
import java.util.List;

/** The rules that concern only RabbitMQ. */
final class RabbitMqRules implements DialectRules {
  private static final String DELETE_QUEUE = "rabbitmqctl delete_queue --vhost=%1$s -- %2$s";
  private static final String UNBIND =
      "curl -fsS -u USER -X DELETE http://HOST:15672/api/bindings/%s/e/%s/q/%s/%s";

  @Override
  public List<Consequence> ofKept(
      ConnectorSettings before, ConnectorSettings after, QueueFacts queue) {
    return bindings(before, queue, after.list(BINDINGS_KEY));
  }

  @Override
  public List<Consequence> ofAbandoned(ConnectorSettings before, QueueFacts queue) {
    if (!before.has(BINDINGS_KEY)) {
      return List.of();
    }
    // A queue with other consumers must stay, so only the source's bindings are left over.
    if (queue.competitors() > before.number(Keys.CONSUMERS_PER_QUEUE, 1).orElse(1)) {
      return bindings(before, queue, List.of());
    }
    return List.of(
        Consequence.leftBehind(
            "The bound queue " + queue.name,
            Consequence.GROWS,
            DELETE_QUEUE,
            virtualHost(before),
            queue.name));
  }

  private static List<Consequence> bindings(
      ConnectorSettings before, QueueFacts queue, List<String> kept) {
    return before.list(BINDINGS_KEY).stream()
        .filter(binding -> !kept.contains(binding))
        .map(binding -> {
          String[] parts = (binding + (binding.contains("=") ? "" : "=")).split("\\s*=\\s*", 2);
          return Consequence.leftBehind(
              "The binding " + binding + " of " + queue.name,
              "still routes messages to that queue",
              UNBIND,
              HttpAddress.segment(virtualHost(before)),
              HttpAddress.segment(parts[0]),
              HttpAddress.segment(queue.name),
              // The management API names a binding by its encoded routing key, or by ~ if that
              // key is empty.
              parts[1].isEmpty()
                  ? "~"
                  : HttpAddress.segment(URLEncoder.encode(parts[1], UTF_8).replace("*", "%2A")));
        })
        .toList();
  }

  private static String virtualHost(ConnectorSettings source) {
    return source.broker().namespaceOf(source).orElse("VHOST");
  }
}
