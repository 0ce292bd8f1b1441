package com.babelqueue.connect.broker.artemis;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parsed name of a queue or topic.
 *
 * @param type the routing type of its prefix; null without a prefix
 * @param name the rest: an address, a queue, or both as {@code address::queue}
 */
public record DestinationName(@Nullable RoutingType type, String name) {
  /** The prefixes used by ActiveMQ Classic, Artemis' command line and {@code mq_reply_to}. */
  private static final Map<String, RoutingType> PREFIXES =
      Map.of("queue://", RoutingType.ANYCAST, "topic://", RoutingType.MULTICAST);

  /** Separates an address from one of its queues. */
  public static final String QUALIFIER = "::";

  /** Parses a name that may start with {@code queue://} or {@code topic://}. */
  public static DestinationName parse(String written) {
    return parse(written, PREFIXES);
  }

  static DestinationName parse(String written, Map<String, RoutingType> prefixes) {
    for (Map.Entry<String, RoutingType> prefix : prefixes.entrySet()) {
      int length = prefix.getKey().length();
      if (written.startsWith(prefix.getKey()) && written.length() > length) {
        return new DestinationName(prefix.getValue(), written.substring(length));
      }
    }
    return new DestinationName(null, written);
  }

  /** Strips consumer parameters, as in {@code orders?consumer-priority=5}. */
  public static String withoutParameters(String name) {
    return name.replaceFirst("\\?.*", "");
  }

  /** Whether the name has the form {@code address::queue}. */
  public boolean isQualified() {
    return name.contains(QUALIFIER);
  }

  /** Returns the address part of a qualified name, or else the whole name. */
  public String address() {
    return isQualified() ? name.substring(0, name.indexOf(QUALIFIER)) : name;
  }

  /** Returns the queue part of a qualified name, or else the whole name. */
  public String queue() {
    return isQualified() ? name.substring(name.indexOf(QUALIFIER) + QUALIFIER.length()) : name;
  }
}
