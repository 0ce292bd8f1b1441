package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Makes ordinary records wait for the dead letters of messages on their last delivery (SOURCE-20).
 * A record may fail the task while such a message is still on its way from another queue, and the
 * broker would then drop that message. Owned by the engine's thread.
 */
final class Deferral {
  /** The time within which a broker delivers the messages that the previous run had received. */
  static final Duration ARRIVAL = Duration.ofSeconds(1);

  /** A task defers only once, since restarts bring their redeliveries at its start. */
  private enum Stage {
    NOT_BEGUN,
    ON,
    OVER
  }

  private final RecordHandoff handoff;
  private final LongSupplier ticker;
  private final List<InFlightMessage> deferred = new ArrayList<>();

  private Stage stage = Stage.NOT_BEGUN;

  /** The ticker value at which the deferral ends, unless more dead letters follow. */
  private long endsAt;

  Deferral(RecordHandoff handoff, LongSupplier ticker) {
    this.handoff = handoff;
    this.ticker = ticker;
  }

  void begin() {
    if (stage == Stage.NOT_BEGUN) {
      stage = Stage.ON;
      extend();
    }
  }

  boolean isOn() {
    return stage == Stage.ON;
  }

  /**
   * Keeps a message for {@link #due} if dead letters may still come, and returns whether it did.
   */
  boolean defers(InFlightMessage message) {
    if (isOn()) {
      deferred.add(message);
    }
    return isOn();
  }

  /** Returns the deferred messages, once Connect has reported all dead letters and none follows. */
  List<InFlightMessage> due() {
    if (isOn() && handoff.unreported() > 0) {
      extend();
    }
    if (!isOn() || ticker.getAsLong() - endsAt < 0) {
      return List.of();
    }
    stage = Stage.OVER;
    // Leave out the messages of a lost connection.
    List<InFlightMessage> due =
        deferred.stream().filter(message -> message.state() == State.RECEIVED).toList();
    deferred.clear();
    return due;
  }

  private void extend() {
    endsAt = ticker.getAsLong() + ARRIVAL.toNanos();
  }
}
