package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.pulsar.internal.ClientInternals;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.TopicMessageId;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which messages of a partly settled producer batch are settled. By default a cluster before
 * Pulsar 5 tracks only whole batches: releasing one message redelivers its whole batch.
 *
 * <p>A subscription reset must redeliver the whole batch, but the client is not told of resets. So
 * a batch's progress is dropped on either sign of a reset. One sign is a disconnect after the whole
 * batch's acknowledgement was sent. The other is a redelivery of the acknowledged entry that
 * precedes the batch.
 *
 * <p>Guarded by the receiver's lock.
 */
final class BatchProgress {
  /**
   * The most entries in each map. Batches that another consumer finishes would otherwise stay
   * forever.
   */
  private static final int MAX_ENTRIES = 10_000;

  private final Map<Position, Batch> batches = BoundedMap.byInsertion(MAX_ENTRIES);

  /** A message from each topic's most recently acknowledged entry. */
  private final Map<String, AckHandle> lastAcknowledged = BoundedMap.byInsertion(MAX_ENTRIES);

  /** Partly settled batches, keyed by the acknowledged entry that precedes each. */
  private final Map<Position, Batch> following = BoundedMap.byInsertion(MAX_ENTRIES);

  /**
   * Notes that a message is being acknowledged.
   *
   * @return the ids to acknowledge: the message or its chunks, or the whole batch for a batch's
   *     last unsettled message
   */
  List<MessageId> settling(AckHandle handle) {
    if (!handle.isBatched()) {
      return handle.entries();
    }
    Batch batch = of(handle);
    batch.settled.set(handle.position().batchIndex());
    batch.attempted.set(handle.position().batchIndex());
    return List.of(batch.isSettled() ? whole(handle) : handle.id());
  }

  private static MessageId whole(AckHandle handle) {
    MessageId whole = ClientInternals.entryId(handle.id());
    return handle.id() instanceof TopicMessageId of
        ? TopicMessageId.create(of.getOwnerTopic(), whole)
        : whole;
  }

  /** Notes that the cluster has stored the acknowledgement. */
  void settled(AckHandle handle) {
    Batch batch = batches.get(handle.position().batch());
    if (batch == null || batch.isSettled()) {
      lastAcknowledged.put(handle.origin().topic(), handle);
    } else {
      AckHandle previous = lastAcknowledged.get(handle.origin().topic());
      if (previous != null && previous.id().compareTo(handle.id()) < 0) {
        following.put(previous.position().batch(), batch);
      }
    }
    // Keep tracking a batch after a release, since its redeliveries may still arrive.
    if (batch != null && batch.isSettled() && !batch.redelivering) {
      batches.remove(handle.position().batch());
    }
  }

  /**
   * Ties a batch's progress to the current connection, once acknowledgements for all its messages
   * were sent. A disconnect then discards the progress.
   */
  void bind(AckHandle handle, PulsarSession session) {
    Batch batch = batches.get(handle.position().batch());
    if (batch != null && batch.attempted.cardinality() == batch.size) {
      batch.connection = session.connection(handle.source());
    }
  }

  /** Notes that a message is released, so its batch will be redelivered. */
  void returned(AckHandle handle) {
    if (handle.isBatched()) {
      Batch batch = of(handle);
      batch.settled.clear(handle.position().batchIndex());
      batch.redelivering = true;
    }
  }

  /**
   * Whether to drop an arriving message: true if it is already settled, and was only redelivered
   * with its batch.
   */
  boolean drops(AckHandle handle, PulsarSession session) {
    Position position = handle.position();
    Batch batch = position.batchIndex() < 0 ? null : batches.get(position.batch());
    if (batch != null
        && batch.connection != null
        && !batch.connection.equals(session.connection(handle.source()))) {
      batch.settled.clear();
      batch.connection = null;
    }
    if (batch != null && batch.settled.get(position.batchIndex())) {
      return true;
    }
    Batch next = following.remove(position.batch());
    if (next != null) {
      next.settled.clear();
    }
    return false;
  }

  /** Whether the whole batch of this settled message is settled. */
  boolean isComplete(Position position) {
    Batch batch = batches.get(position.batch());
    return batch == null || batch.isSettled();
  }

  private Batch of(AckHandle handle) {
    return batches.computeIfAbsent(
        handle.position().batch(),
        ignored -> new Batch(((MessageIdAdv) handle.id()).getBatchSize()));
  }

  private static final class Batch {
    private final int size;

    /** The batch indexes of the settled messages. */
    private final BitSet settled = new BitSet();

    /** The indexes whose acknowledgement was sent, whatever the result. */
    private final BitSet attempted = new BitSet();

    /** The connection for which {@link #settled} is valid; null for any connection. */
    private @Nullable Object connection;

    private boolean redelivering;

    Batch(int size) {
      this.size = size;
    }

    boolean isSettled() {
      return settled.cardinality() == size;
    }
  }
}
