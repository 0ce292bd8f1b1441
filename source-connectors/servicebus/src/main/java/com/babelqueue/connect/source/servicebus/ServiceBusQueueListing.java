package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.administration.models.EntityStatus;
import com.azure.messaging.servicebus.administration.models.QueueProperties;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.source.DeadLetterGraph;
import com.babelqueue.connect.source.DeadLetterGraph.Route;
import com.babelqueue.connect.source.DeadLetterGraph.Traffic;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists a namespace's readable queues whose use of sessions matches the settings. Stateless. */
final class ServiceBusQueueListing implements QueueListing {
  private static final Set<EntityStatus> READABLE =
      Set.of(EntityStatus.ACTIVE, EntityStatus.SEND_DISABLED);

  @Override
  public String setting() {
    return ServiceBusSourceConfig.QUEUES.key();
  }

  @Override
  public Collection<String> list(
      SourceConfig parsed, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    ServiceBusSourceConfig config = (ServiceBusSourceConfig) parsed;
    EntityPath example = EntityPath.parse(setting(), pattern.replace('*', '0'));
    if (example.subscription() != null || example.deadLetters()) {
      throw BrokerException.misconfigured(
          setting(),
          "a wildcard matches queues only; name subscriptions and dead-letter queues one by one",
          null);
    }
    config.settings().tryManagementAddress();
    List<QueueProperties> queues;
    try {
      queues = ServiceBusClients.queues(config.settings());
    } catch (RuntimeException e) {
      throw config.failures().of("listing queues, which needs the Manage permission,", e);
    }
    DeadLetterGraph graph =
        new DeadLetterGraph(
            queues.stream().map(ServiceBusQueueListing::route).toList(), selectedBy(config));
    List<String> names = new ArrayList<>();
    for (QueueProperties queue : queues) {
      SkipReason reason = graph.reasonToSkip(name(queue.getName()));
      if (queue.getForwardTo() != null || !READABLE.contains(queue.getStatus())) {
        skipped.accept(queue.getName(), SkipReason.NOT_RECEIVABLE);
      } else if (queue.isSessionRequired() != config.sessionsEnabled()) {
        skipped.accept(queue.getName(), SkipReason.SESSIONS);
      } else if (reason != null) {
        skipped.accept(queue.getName(), reason);
      } else {
        names.add(queue.getName());
      }
    }
    return names;
  }

  private static Route route(QueueProperties queue) {
    return new Route(
        name(queue.getName()),
        name(queue.getForwardDeadLetteredMessagesTo()),
        queue.isDeadLetteringOnMessageExpiration() ? Traffic.ALL_EXPIRED : Traffic.FAILURES);
  }

  @Override
  public Predicate<String> matcher(String entry) {
    WildcardPattern pattern = new WildcardPattern(name(entry));
    return queue -> pattern.matches(queue.toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the name of a queue that may be given as a URL, in lower case since names are
   * case-insensitive.
   */
  private static String name(@Nullable String queue) {
    return queue == null ? "" : queue.replaceFirst("^[a-z]+://[^/]+/", "").toLowerCase(Locale.ROOT);
  }
}
