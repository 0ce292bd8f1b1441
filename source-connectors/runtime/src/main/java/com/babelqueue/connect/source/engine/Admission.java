package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides when a received message is mapped. It may be a redelivery of what Kafka has, be near its
 * delivery limit, or wait behind an earlier message of its group. Owned by the engine's thread.
 */
final class Admission {
  private final Settlements settlements;
  private final DeliveryTracking tracking;
  private final RedeliveryCheck redeliveries;
  private final GroupOrder groups;
  private final LastDeliveries lastDeliveries;
  private final SourceMetrics metrics;
  private final MessageMapping mapping;

  Admission(
      Settlements settlements,
      DeliveryTracking tracking,
      HeldMessages held,
      GroupOrder groups,
      LastDeliveries lastDeliveries,
      TaskLog log,
      SourceMetrics metrics,
      MessageMapping mapping) {
    this.settlements = settlements;
    this.tracking = tracking;
    this.redeliveries = new RedeliveryCheck(tracking, settlements, held, log, metrics);
    this.groups = groups;
    this.lastDeliveries = lastDeliveries;
    this.metrics = metrics;
    this.mapping = mapping;
  }

  /** Offers a message that was just received. Adds it to {@code mapped} if it has records now. */
  void offer(InFlightMessage message, List<InFlightMessage> mapped) {
    // No offset lists an echo. Among redeliveries it would count as the first that Kafka lacks, and
    // all later ones would be written again. So the redelivery check must not see it.
    if (!mapping.skipsEcho(message)) {
      redeliveries.offer(message, unwritten -> admit(unwritten, mapped));
    }
  }

  /**
   * Maps and writes the messages whose turn has come.
   *
   * @param endHold ends the hold of a group's first message early
   */
  void advance(Consumer<InFlightMessage> endHold) {
    List<InFlightMessage> mapped = new ArrayList<>();
    lastDeliveries.deferral().due().forEach(message -> offerToGroup(message, mapped));
    groups.advance(message -> mapping.map(message, mapped), endHold);
    if (!mapped.isEmpty()) {
      mapping.write(mapped);
    }
  }

  /** Handles a message that Kafka does not have yet. */
  private void admit(InFlightMessage message, List<InFlightMessage> mapped) {
    if (lastDeliveries.wasRescued(message)) {
      message.count(Count.REPEATED);
      metrics.redeliveriesSkipped.increment();
      tracking.record(message, "");
      settlements.acknowledge(message);
      return;
    }
    RecordMappingResult letter = lastDeliveries.deadLetterOf(message);
    if (letter != null) {
      message.savedFromDrop = true;
      mapping.process(message, letter, mapped);
    } else if (!lastDeliveries.deferral().defers(message)) {
      offerToGroup(message, mapped);
    }
  }

  /** Decides on a message that was held because it may be a redelivery. */
  void decide(InFlightMessage message) {
    redeliveries.decide(message, this::admitLate);
  }

  private void admitLate(InFlightMessage message) {
    List<InFlightMessage> mapped = new ArrayList<>();
    mapping.failOnError(() -> admit(message, mapped));
    mapping.write(mapped);
  }

  private void offerToGroup(InFlightMessage message, List<InFlightMessage> mapped) {
    groups.offer(message, next -> mapping.map(next, mapped));
  }
}
