package com.babelqueue.connect.broker.kafka;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Says which settings of Connect's producer make a source faster without risk to its order. The log
 * and the command line share it. Stateless.
 *
 * <p>A partition that does not know a producer yet takes any batch as its first, and then refuses
 * the earlier ones for ever (KAFKA-15591). Only version 2 of Kafka's transactions rules that out.
 */
@NullMarked
public final class ProducerAdvice {
  /** The setting for the number of requests in flight. */
  public static final String IN_FLIGHT = "producer.override.max.in.flight.requests.per.connection";

  /** The setting for the compression of batches. */
  public static final String COMPRESSION = "producer.override.compression.type";

  /** A connector cannot see which Kafka its worker uses. */
  private static final String CODEC = "=zstd (on Event Hubs gzip, and not in its Standard tier)";

  private ProducerAdvice() {}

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
            + " restarts (KAFKA-15591). Remove it, and for a distant Kafka set "
            + COMPRESSION
            + CODEC
            + " or a larger producer.override.batch.size");
  }

  /** Advice for a source that has not chosen a compression. */
  public static Optional<String> compression(Map<String, String> settings) {
    return settings.containsKey(COMPRESSION)
        ? Optional.empty()
        : Optional.of(
            "With "
                + COMPRESSION
                + CODEC
                + " each batch carries more messages; keep batch.size a tenth below"
                + " the topic's max.message.bytes then.");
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
