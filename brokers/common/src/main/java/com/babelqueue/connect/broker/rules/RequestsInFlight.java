package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.Optional;

/**
 * Decides when Connect's producer may have several requests in flight without risk to the order of
 * a source's records. Used for log warnings and by the command line. Stateless.
 *
 * <p>A partition with no state for a producer accepts any sequence number, and then refuses that
 * producer's earlier batches for ever (KAFKA-15591). Only version 2 of Kafka's transaction protocol
 * prevents this.
 */
public final class RequestsInFlight {
  public static final String IN_FLIGHT = "producer.override.max.in.flight.requests.per.connection";

  private RequestsInFlight() {}

  /**
   * Returns a warning for a source with several requests in flight.
   *
   * @param oldWorker whether the worker is older than Kafka 4.2, where even an exactly-once source
   *     is at risk
   */
  public static Optional<Finding> warning(ConnectorSettings settings, boolean oldWorker) {

    if ((settings.isExactlyOnceSource() && !oldWorker)
        || settings.number(IN_FLIGHT, 1).orElse(1) <= 1) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            IN_FLIGHT,
            IN_FLIGHT
                + (settings.isExactlyOnceSource()
                    ? " above 1 on a worker before Kafka 4.2"
                    : " above 1")
                + " can reorder records, and with idempotence can hold messages until the task"
                + " restarts (KAFKA-15591)",
            "Remove this setting, and for a distant Kafka use the producer settings that babelqueue-connect check --json prints"));
  }

  /**
   * Returns advice for an exactly-once source that does not set its number of requests in flight.
   */
  public static Optional<String> moreRequests(ConnectorSettings settings) {
    return settings.has(IN_FLIGHT) || !settings.isExactlyOnceSource()
        ? Optional.empty()
        : Optional.of(
            "An exactly-once source reaches a distant Kafka faster with "
                + IN_FLIGHT
                + "=5. That needs workers and brokers of Kafka 4.2 or later, with"
                + " transaction.version=2. Set it on this connector only, never on the worker.");
  }
}
