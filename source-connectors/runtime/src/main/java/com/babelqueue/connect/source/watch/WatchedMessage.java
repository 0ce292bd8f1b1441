package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.TrackedDelivery;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message in flight with the findings of {@link RecordWatch}. Connect's threads write them before
 * they report.
 */
public abstract class WatchedMessage extends TrackedDelivery {
  /** Why Connect drops a record. */
  public enum Drop {
    FILTERED,
    /**
     * The record was filtered or a transform failed on it; a worker without JMX does not show
     * which.
     */
    UNKNOWN,
    REFUSED,
    /** Kafka refused the record's whole batch, perhaps because of another record. */
    BATCH_REFUSED
  }

  /** Why Connect dropped its record, if it did. */
  public volatile Drop drop = Drop.FILTERED;

  /** Whether a dead letter took the place of its refused record. */
  public volatile boolean replaced;

  /** The progress of the latest of its records that Connect has started on. */
  volatile @Nullable RecordProgress sent;

  /** Whether Connect is still transforming, converting or sending that record. */
  volatile boolean sending;

  /**
   * How often the message was mapped to records. Written by the engine's thread while Connect has
   * none.
   */
  protected int attempt;

  protected WatchedMessage(Delivery delivery) {
    super(delivery);
  }

  /**
   * Returns the topic that Connect waits for, after the transforms: that of the record being sent,
   * which blocks while a topic is missing, or else that of the first. Any thread.
   */
  public static Optional<String> awaitedTopic(Collection<? extends WatchedMessage> unreported) {
    return Stream.<WatchedMessage>concat(
            unreported.stream().filter(message -> message.sending), unreported.stream())
        .findFirst()
        .map(message -> message.sent)
        .map(progress -> progress.topic);
  }

  /** Whether its last record was a dead letter, also one that a transform made. */
  public final boolean wasSentAsLetter() {
    RecordProgress last = sent;
    return last != null && last.letter;
  }

  /** The topic with which its last record left the transforms; null if unknown or a dead letter. */
  public final @Nullable String destination() {
    RecordProgress last = sent;
    return last != null && last.transformed && !last.letter ? last.topic : null;
  }
}
