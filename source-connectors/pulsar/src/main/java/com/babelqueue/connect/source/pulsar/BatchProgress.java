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
 * Remembers which messages of a producer's batch are settled while others of it are not. By default
 * a cluster knows whole batches only: when one message is handed back it delivers all of them
 * again, and so on until the whole batch is acknowledged.
 *
 * <p>A reset of the subscription must bring all of a batch again, and the client is not told of
 * one. So a batch's progress is dropped in two cases: the cluster may have the acknowledgement of
 * the whole batch and the connection has ended since, as it does at each reset; or the acknowledged
 * entry before the batch comes again.
 *
 * <p>Guarded by the receiver's lock.
 */
final class BatchProgress {
  /** What another consumer settles in the end is forgotten some time. */
  private static final int REMEMBERED = 10_000;

  private final Map<Position, Batch> batches = BoundedMap.byInsertion(REMEMBERED);

  /** By topic, a message of the entry whose acknowledgement was stored last. */
  private final Map<String, AckHandle> lastGone = BoundedMap.byInsertion(REMEMBERED);

  /** Partly settled batches, by the acknowledged entry before them. */
  private final Map<Position, Batch> following = BoundedMap.byInsertion(REMEMBERED);

  /**
   * Notes that a message is being acknowledged.
   *
   * @return what to acknowledge: the message or its chunks, or with the last one its whole batch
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
      lastGone.put(handle.origin().topic(), handle);
    } else {
      AckHandle gone = lastGone.get(handle.origin().topic());
      if (gone != null && gone.id().compareTo(handle.id()) < 0) {
        following.put(gone.position().batch(), batch);
      }
    }
    // Of what was handed back, messages may still be on their way.
    if (batch != null && batch.isSettled() && !batch.comesAgain) {
      batches.remove(handle.position().batch());
    }
  }

  /** Limits a batch's progress to the present connection, once the cluster may be done with it. */
  void bind(AckHandle handle, PulsarSession session) {
    Batch batch = batches.get(handle.position().batch());
    if (batch != null && batch.attempted.cardinality() == batch.size) {
      batch.connection = session.connection(handle.source());
    }
  }

  /** Notes that a message goes back, so that its batch will come again. */
  void returned(AckHandle handle) {
    if (handle.isBatched()) {
      Batch batch = of(handle);
      batch.settled.clear(handle.position().batchIndex());
      batch.comesAgain = true;
    }
  }

  /**
   * Whether to drop a message that has arrived, since it only comes because others of its batch do.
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

  /** Whether no message of the same batch as this one, which is settled, is unsettled. */
  boolean isComplete(Position position) {
    Batch batch = batches.get(position.batch());
    return batch == null || batch.isSettled();
  }

  private Batch of(AckHandle handle) {
    return batches.computeIfAbsent(
        handle.position().batch(), any -> new Batch(((MessageIdAdv) handle.id()).getBatchSize()));
  }

  /** One batch. */
  private static final class Batch {
    private final int size;

    /** By their places in the batch. */
    private final BitSet settled = new BitSet();

    /** Those whose acknowledgement was sent, with whatever result. */
    private final BitSet attempted = new BitSet();

    /** The only connection on which {@link #settled} holds; null for any. */
    private @Nullable Object connection;

    private boolean comesAgain;

    Batch(int size) {
      this.size = size;
    }

    boolean isSettled() {
      return settled.cardinality() == size;
    }
  }
}
