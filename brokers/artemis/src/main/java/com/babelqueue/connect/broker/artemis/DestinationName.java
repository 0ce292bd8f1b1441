package com.babelqueue.connect.broker.artemis;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The name of a queue or topic, taken apart.
 *
 * @param type what its prefix has asked for; null without one
 * @param name without the prefix: an address, a queue, or both as {@code address::queue}
 */
public record DestinationName(@Nullable RoutingType type, String name) {
  /** Those of ActiveMQ Classic, of Artemis' command line, and of our own {@code mq_reply_to}. */
  private static final Map<String, RoutingType> PREFIXES =
      Map.of("queue://", RoutingType.ANYCAST, "topic://", RoutingType.MULTICAST);

  /** Stands between an address and one of its queues. */
  public static final String QUALIFIER = "::";

  /** Understands {@code queue://} and {@code topic://}. */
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

  /** Without what a consumer may add, as in {@code orders?consumer-priority=5}. */
  public static String withoutParameters(String name) {
    return name.replaceFirst("\\?.*", "");
  }

  /** Whether it names both an address and a queue. */
  public boolean isQualified() {
    return name.contains(QUALIFIER);
  }

  /** The whole name, unless it is qualified. */
  public String address() {
    return isQualified() ? name.substring(0, name.indexOf(QUALIFIER)) : name;
  }

  /** The whole name, unless it is qualified. */
  public String queue() {
    return isQualified() ? name.substring(name.indexOf(QUALIFIER) + QUALIFIER.length()) : name;
  }
}
