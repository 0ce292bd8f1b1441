package com.babelqueue.connect.broker.artemis;

import com.fasterxml.jackson.databind.JsonNode;

/** What the broker's management has said of one queue. Immutable. */
public final class QueueDescription {
  private final JsonNode said;

  QueueDescription(JsonNode said) {
    this.said = said;
  }

  /** Unique in the broker, whatever the address. */
  public String name() {
    return said.path("name").asText();
  }

  public String address() {
    return said.path("address").asText();
  }

  /** As {@code address::queue}. */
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
    return !said.path("filter").asText().isEmpty();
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
    boolean unused =
        said.path("consumerCount").asInt() == 0 && said.path("messageCount").asLong() == 0;
    return said.path("maxConsumers").asInt(-1) >= 0
        || said.path("groupRebalance").asBoolean()
        || purgesOnNoConsumers()
        || (unused && said.path("autoDelete").asBoolean());
  }
}
