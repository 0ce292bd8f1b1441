package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.TrackedDelivery;

/**
 * What {@link RecordWatch} finds out about a message. Connect's threads write it before they
 * report.
 */
public abstract class WatchedMessage extends TrackedDelivery {
  /** Why Connect drops a record. */
  public enum Drop {
    FILTERED,
    /** Filtered, or failed in a transform; a worker without JMX does not say. */
    UNKNOWN,
    REFUSED,
    /** Kafka refuses a batch as a whole, perhaps for another record. */
    BATCH_REFUSED
  }

  /** Why Connect dropped its record, if it did. */
  public volatile Drop drop = Drop.FILTERED;

  /** Whether a dead letter took the place of its refused record. */
  public volatile boolean replaced;

  protected WatchedMessage(Delivery delivery) {
    super(delivery);
  }
}
