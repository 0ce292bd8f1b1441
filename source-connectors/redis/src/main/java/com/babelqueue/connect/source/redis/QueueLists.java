package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.redis.HashSlots;
import com.babelqueue.connect.broker.redis.ListEnd;
import java.util.List;

/**
 * The keys of the three lists that reading a queue needs.
 *
 * @param queue the list that producers push to
 * @param processing the list of one task's unsettled elements
 * @param deadLetter the list for rejected messages (RED-10)
 * @param head the end of the queue that has its oldest element. In the other two lists the oldest
 *     element is always leftmost
 */
record QueueLists(String queue, String processing, String deadLetter, ListEnd head) {
  byte[] queueKey() {
    return queue.getBytes(UTF_8);
  }

  byte[] processingKey() {
    return processing.getBytes(UTF_8);
  }

  byte[] deadLetterKey() {
    return deadLetter.getBytes(UTF_8);
  }

  /**
   * Whether another list is in the queue's hash slot, so that a cluster can move elements between
   * them.
   */
  boolean sharesSlot(String other) {
    return HashSlots.same(List.of(queue, other));
  }
}
