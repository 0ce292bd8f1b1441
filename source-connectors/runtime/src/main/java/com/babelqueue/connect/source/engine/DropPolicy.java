package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.kafka.ConverterCheck;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.watch.WatchedMessage.Drop;

/**
 * Decides about a message whose record Connect dropped (SOURCE-17). A refusal may be an outage, so
 * it counts against a message only if a later record was written between two of its attempts. Owned
 * by the engine's thread.
 */
final class DropPolicy {
  /** What becomes of the message. */
  enum Outcome {
    SETTLE,
    REJECT,
    RELEASE,
    /** Its record is sent again at once, in a batch of its own. */
    ISOLATE,
    /** It stays with the task, which costs no delivery, and is tried again later. */
    RETRY,
    POISON
  }

  private final DroppedRecords configured;
  private final boolean tolerant;

  /** The highest {@link InFlightMessage#takenAs} of an ordinary record in Kafka. */
  private long lastWritten;

  DropPolicy(SourceConfig config) {
    configured = config.droppedRecords();
    tolerant = ConverterCheck.toleratesErrors(config.originalsStrings()) && !config.isExactlyOnce();
  }

  void written(InFlightMessage message) {
    if (!message.deadLetter && !message.replaced) {
      lastWritten = Math.max(lastWritten, message.takenAs());
    }
  }

  Outcome of(InFlightMessage message) {
    if (message.drop == Drop.BATCH_REFUSED && !message.alone) {
      message.refusedAs = message.takenAs();
      return Outcome.ISOLATE;
    }
    if (configured != DroppedRecords.SETTLE) {
      return Outcome.valueOf(configured.name());
    }
    // No filter was meant for the dead letter of a refused record.
    boolean lastResort = message.replaced || (message.deadLetter && message.refusedAs > 0);
    if (!lastResort && (message.drop == Drop.FILTERED || message.drop == Drop.UNKNOWN)) {
      return Outcome.SETTLE;
    }
    if (message.refusedAs > 0 && lastWritten > message.refusedAs) {
      return lastResort ? Outcome.RELEASE : Outcome.POISON;
    }
    message.refusedAs = message.takenAs();
    return Outcome.RETRY;
  }

  /** Whether a message may come again after later ones were written. */
  boolean mayRelease() {
    return tolerant || configured == DroppedRecords.RELEASE;
  }
}
