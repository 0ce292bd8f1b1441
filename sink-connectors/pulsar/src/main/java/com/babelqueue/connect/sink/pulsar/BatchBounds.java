package com.babelqueue.connect.sink.pulsar;

/**
 * Predicts which message makes the Pulsar client start a new batch. A prediction may be early, but
 * never late.
 */
final class BatchBounds {
  /**
   * The bytes after which a new batch is predicted. This is half the client's limit, since the
   * client counts more than bodies, keys and properties.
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
    // Count an unbatched message as a full batch, so that the next message starts a new one.
    messages = alone ? PulsarSinkConfig.BATCH_MESSAGES : messages + 1;
    bytes += size;
    return over;
  }
}
