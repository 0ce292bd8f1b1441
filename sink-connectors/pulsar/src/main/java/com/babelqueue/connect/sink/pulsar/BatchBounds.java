package com.babelqueue.connect.sink.pulsar;

/**
 * Predicts where the client starts a new batch; it may predict a boundary too early, but never too
 * late.
 */
final class BatchBounds {
  /**
   * Half the client's batch size, since the client counts more than bodies, keys and properties.
   */
  private static final int BYTES = PulsarSinkConfig.BATCH_BYTES / 2;

  private int messages;
  private int bytes;

  /**
   * Counts the next message.
   *
   * @param alone whether it needs a batch to itself
   * @return whether it starts a new batch
   */
  boolean startsNewBatch(int size, boolean alone) {
    boolean over = alone || messages >= PulsarSinkConfig.BATCH_MESSAGES || bytes + size > BYTES;
    if (over) {
      messages = 0;
      bytes = 0;
    }
    // An unbatched message counts as a full batch.
    messages = alone ? PulsarSinkConfig.BATCH_MESSAGES : messages + 1;
    bytes += size;
    return over;
  }
}
