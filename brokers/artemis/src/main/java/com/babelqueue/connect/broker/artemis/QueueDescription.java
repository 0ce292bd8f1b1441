package com.babelqueue.connect.broker.artemis;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** One queue as the broker's management API describes it. Immutable. */
public final class QueueDescription {
  private final JsonNode said;

  public QueueDescription(JsonNode said) {
    this.said = said;
  }

  /** The queue's name, which is unique across all addresses. */
  public String name() {
    return said.path("name").asText();
  }

  public String address() {
    return said.path("address").asText();
  }

  /** Returns {@code address::queue}. */
  public String qualifiedName() {
    return address() + DestinationName.QUALIFIER + name();
  }

  public RoutingType routingType() {
    return said.path("routingType").asText().equals("MULTICAST")
        ? RoutingType.MULTICAST
        : RoutingType.ANYCAST;
  }

  /** Whether it takes only the messages that match a filter. */
  public boolean hasFilter() {
    return !filter().isEmpty();
  }

  /** The queue's filter; empty for none. */
  String filter() {
    return said.path("filter").asText();
  }

  /** The messages that a consumer could get now; null if the broker does not count them. */
  public @Nullable Long waiting() {
    long all = said.path("messageCount").asLong(-1);
    long notReady = said.path("deliveringCount").asLong() + said.path("scheduledCount").asLong();
    return all < 0 ? null : Math.max(0, all - notReady);
  }

  int consumers() {
    return said.path("consumerCount").asInt();
  }

  /** Whether messages are routed to it. */
  public boolean isEnabled() {
    return said.path("enabled").asBoolean(true);
  }

  public boolean isAutoCreated() {
    return said.path("autoCreated").asBoolean();
  }

  /** Whether it keeps no messages while it has no consumer. */
  public boolean purgesOnNoConsumers() {
    return said.path("purgeOnNoConsumers").asBoolean();
  }

  /**
   * Whether a consumer that comes and goes could lock out another, move message groups, or have the
   * broker purge or delete the queue.
   */
  public boolean isDisturbedByConsumer() {
    boolean unused = consumers() == 0 && said.path("messageCount").asLong() == 0;
    return said.path("maxConsumers").asInt(-1) >= 0
        || said.path("groupRebalance").asBoolean()
        || purgesOnNoConsumers()
        || (unused && said.path("autoDelete").asBoolean(isAutoCreated()));
  }
}
