package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.Delivery;
import org.jspecify.annotations.Nullable;

/** A message in flight, as {@link DeliveryTracking} sees it. Owned by the engine's thread. */
public abstract class TrackedDelivery {
  private final Delivery delivery;

  /** The message's exactly-once state; null while it has none. */
  @Nullable RecordedMessage recorded;

  boolean skippedOnAssumption;
  boolean equalsNamedMessage;

  protected TrackedDelivery(Delivery delivery) {
    this.delivery = delivery;
  }

  public final Delivery delivery() {
    return delivery;
  }

  /**
   * Whether the message is skipped as a redelivery, although it could also be a new, equal message.
   */
  public final boolean isSkippedOnAssumption() {
    return skippedOnAssumption;
  }

  /**
   * Whether a stored offset lists an equal message, so that the next task could mistake this
   * message for a redelivery.
   */
  public final boolean equalsNamedMessage() {
    return equalsNamedMessage;
  }

  /** Whether exactly-once remembers the message, in order to skip its redelivery. */
  public final boolean isRemembered() {
    return recorded != null;
  }

  /** Whether the message comes from an earlier run of the task, so that no offset may name it. */
  public boolean isFromMemory() {
    return false;
  }

  /** Whether this delivery has yet to be settled, and still can be. */
  public abstract boolean isOpen();

  /** Whether Connect has polled all of the message's records. */
  public abstract boolean isWithConnect();

  @Override
  public final String toString() {
    return delivery.toString();
  }
}
