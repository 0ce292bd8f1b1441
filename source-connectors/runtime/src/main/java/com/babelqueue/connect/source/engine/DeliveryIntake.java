package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.mapping.RecordMapper;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes a receiver's deliveries into flight, and passes them on to {@link Admission}. Owned by the
 * engine's thread.
 */
final class DeliveryIntake {
  /**
   * The number of records per handoff, so that the task's thread sends records while later messages
   * are mapped.
   */
  private static final int RECORDS_PER_HANDOFF = 100;

  private final RecordMapper mapper;
  private final StoppedQueues stopped;
  private final InFlightMessages inFlight;
  private final LockRenewal renewal;
  private final Deduplication deduplication;
  private final LastDeliveries lastDeliveries;
  private final RecordHandoff handoff;
  private final SourceMetrics metrics;
  private final MessageMapping mapping;
  private final Admission admission;

  DeliveryIntake(
      RecordMapper mapper,
      StoppedQueues stopped,
      InFlightMessages inFlight,
      LockRenewal renewal,
      Deduplication deduplication,
      LastDeliveries lastDeliveries,
      RecordHandoff handoff,
      SourceMetrics metrics,
      MessageMapping mapping,
      Admission admission) {
    this.mapper = mapper;
    this.stopped = stopped;
    this.inFlight = inFlight;
    this.renewal = renewal;
    this.deduplication = deduplication;
    this.lastDeliveries = lastDeliveries;
    this.handoff = handoff;
    this.metrics = metrics;
    this.mapping = mapping;
    this.admission = admission;
  }

  /**
   * Processes deliveries in order. Once the task has failed, deliveries are only tracked for a
   * later requeue.
   *
   * @param requestedAt ticker value before the receive call
   */
  void take(List<Delivery> received, long requestedAt) {
    if (!received.isEmpty()) {
      mapping.failOnError(() -> takeAll(received, requestedAt));
    }
  }

  private void takeAll(List<Delivery> received, long requestedAt) {
    metrics.received.add(received.size());
    metrics.receivedNow();
    metrics.latestMessageAge = mapper.ageOf(received.get(received.size() - 1));
    lastDeliveries.received(received);
    List<InFlightMessage> mapped = new ArrayList<>(received.size());
    for (Delivery delivery : received) {
      InFlightMessage message = inFlight.add(delivery);
      renewal.track(message, requestedAt);
      metrics.delivered(delivery);
      if (handoff.hasFailed()) {
        continue;
      }
      stopped.received(delivery);
      admission.offer(message, mapped);
      // With deduplication, pass on all messages together, so that the idempotency store gets only
      // one lookup.
      if (mapped.size() >= RECORDS_PER_HANDOFF && !deduplication.isOn()) {
        mapping.write(mapped);
      }
    }
    mapping.write(mapped);
  }

  /** Takes a delivery that arrived while the connection was closing, only to requeue it. */
  void takeLate(Delivery delivery) {
    metrics.received.increment();
    inFlight.add(delivery);
  }
}
