package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.message.DigestedId;

/**
 * Makes the group id and the deduplication id of a FIFO message valid for SQS (SQS-3). Stateless.
 */
public final class FifoIds {
  private static final int MAX_LENGTH = 128;

  private FifoIds() {}

  /** Returns the id, or its digest if SQS would refuse it. */
  public static String legal(String id) {
    return isLegal(id) ? id : DigestedId.of(id);
  }

  /** Whether SQS accepts the id: 1 to 128 ASCII letters, digits and punctuation marks. */
  private static boolean isLegal(String id) {
    return !id.isEmpty()
        && id.length() <= MAX_LENGTH
        && id.chars().allMatch(c -> c > ' ' && c <= '~');
  }
}
