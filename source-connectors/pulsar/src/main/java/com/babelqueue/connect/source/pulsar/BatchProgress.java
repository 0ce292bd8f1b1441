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

/**
 * Remembers which messages of a producer's batch are settled while others of it are not. By default
 * a cluster knows whole batches only: when one message is handed back it delivers all of them
 * again, and so on until the whole batch is acknowledged.
 *
 * <p>Guarded by the receiver's lock.
 */
final class BatchProgress {
  /** What another consumer settles in the end is forgotten some time. */
  private static final int REMEMBERED = 10_000;

  private final Map<Position, Batch> batches = BoundedMap.byInsertion(REMEMBERED);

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
    // Of what was handed back, messages may still be on their way.
    if (batch != null && batch.isSettled() && !batch.comesAgain) {
      batches.remove(handle.position().batch());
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

  /** Whether a message only comes because others of its batch do. */
  boolean isSettled(Position position) {
    Batch batch = position.batchIndex() < 0 ? null : batches.get(position.batch());
    return batch != null && batch.settled.get(position.batchIndex());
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

    private boolean comesAgain;

    Batch(int size) {
      this.size = size;
    }

    boolean isSettled() {
      return settled.cardinality() == size;
    }
  }
}
