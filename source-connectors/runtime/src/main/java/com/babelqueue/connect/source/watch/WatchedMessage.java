package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.TrackedDelivery;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A message in flight, with what {@link RecordWatch} has observed of its record. Connect's threads
 * write these fields before reporting the record.
 */
public abstract class WatchedMessage extends TrackedDelivery {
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

  /** Why Connect dropped the message's record, if it was dropped. */
  public volatile Drop drop = Drop.FILTERED;

  /** Whether a dead letter replaced the message's refused record. */
  public volatile boolean replaced;

  /** The progress of the message's latest record that Connect has begun to process. */
  volatile @Nullable RecordProgress sent;

  /** Whether Connect is still transforming, converting or sending that record. */
  volatile boolean sending;

  /**
   * How often the message was mapped to records. Written by the engine's thread while Connect has
   * no record of the message.
   */
  protected int attempt;

  protected WatchedMessage(Delivery delivery) {
    super(delivery);
  }

  /**
   * Returns the topic for which Connect is waiting, using the topic's name after the transforms. A
   * send blocks while its topic is missing, so the record being sent takes precedence over the
   * first unreported record. Any thread.
   */
  public static Optional<String> awaitedTopic(Collection<? extends WatchedMessage> unreported) {
    return Stream.<WatchedMessage>concat(
            unreported.stream().filter(message -> message.sending), unreported.stream())
        .findFirst()
        .map(message -> message.sent)
        .map(progress -> progress.topic);
  }

  /** Whether Connect has begun to transform a record of the message. */
  public final boolean hasBegun() {
    return sent != null;
  }

  /**
   * The headers of the message's last record; null unless that was a dead letter, even a
   * transform's.
   */
  public final @Nullable Headers letterHeaders() {
    RecordProgress last = sent;
    return last == null ? null : last.letterHeaders;
  }

  /**
   * The topic of the message's last record after the transforms; null if unknown or for a dead
   * letter.
   */
  public final @Nullable String destination() {
    RecordProgress last = sent;
    return last != null && last.transformed && last.letterHeaders == null ? last.topic : null;
  }
}
