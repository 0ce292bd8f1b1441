package com.babelqueue.connect.broker.rules;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Says when Connect's producer may have several requests in flight without risk to a source's
 * order. The log and the command line share it. Stateless.
 *
 * <p>A partition that does not know a producer yet takes any batch as its first, and then refuses
 * the earlier ones for ever (KAFKA-15591). Only version 2 of Kafka's transactions rules that out.
 */
@NullMarked
public final class RequestsInFlight {
  /** The setting for the number of requests in flight. */
  public static final String IN_FLIGHT = "producer.override.max.in.flight.requests.per.connection";

  private RequestsInFlight() {}

  /** A warning for an at-least-once source with several requests in flight. */
  public static Optional<String> warning(Map<String, String> settings) {
    return warning(settings, false);
  }

  /**
   * The same on a worker, which knows its version.
   *
   * @param oldWorker whether it is older than Kafka 4.2, where exactly-once is no protection
   */
  public static Optional<String> warning(Map<String, String> settings, boolean oldWorker) {
    String requests = settings.getOrDefault(IN_FLIGHT, "").strip();
    if ((isExactlyOnce(settings) && !oldWorker) || !requests.matches("[2-9]|[1-9][0-9]+")) {
      return Optional.empty();
    }
    return Optional.of(
        IN_FLIGHT
            + (isExactlyOnce(settings) ? " above 1 on a worker before Kafka 4.2" : " above 1")
            + " can reorder records, and with idempotence can hold messages until the task"
            + " restarts (KAFKA-15591). Remove it, and for a distant Kafka use the"
            + " producer settings that babelqueue-connect check prints");
  }

  /** Advice for an exactly-once source that has not chosen its number of requests. */
  public static Optional<String> moreRequests(Map<String, String> settings) {
    return settings.containsKey(IN_FLIGHT) || !isExactlyOnce(settings)
        ? Optional.empty()
        : Optional.of(
            "An exactly-once source reaches a distant Kafka faster with "
                + IN_FLIGHT
                + "=5. That needs workers and brokers of Kafka 4.2 or later, with"
                + " transaction.version=2. Set it on this connector only, never on the worker.");
  }

  private static boolean isExactlyOnce(Map<String, String> settings) {
    return settings.getOrDefault("exactly.once.support", "").strip().equalsIgnoreCase("required");
  }
}
