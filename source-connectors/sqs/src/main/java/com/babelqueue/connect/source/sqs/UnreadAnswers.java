package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.source.Delivery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Knows which queues have messages in answers that {@link AnswerRoom} left unread. SQS has counted
 * a receive for those, and delivers them again after the visibility timeout. From then on, until
 * they must all have come, no answer of their queue is left unread: so flow control costs a message
 * one receive at most. Outlives connections. Thread-safe.
 */
final class UnreadAnswers {
  /** After so many first deliveries in a row, another consumer must have taken the rest. */
  private static final int MOST_OTHERS = 2_000;

  /** By queue name; guarded by this. */
  private final Map<String, OfQueue> queues = new HashMap<>();

  /** Guarded by this. */
  private long requeued;

  /** Notes an answer that has to wait, and so may never be read. */
  synchronized void add(Answer answer) {
    OfQueue ofQueue = queues.computeIfAbsent(answer.queue, name -> new OfQueue());
    ofQueue.answers.add(answer);
    ofQueue.others = 0;
  }

  /** It was read in time after all. */
  synchronized void remove(Answer answer) {
    OfQueue ofQueue = queues.get(answer.queue);
    if (ofQueue != null && ofQueue.answers.remove(answer) && ofQueue.answers.isEmpty()) {
      queues.remove(answer.queue);
    }
  }

  /** Nanoseconds until such messages may be visible again; {@link Long#MAX_VALUE} without any. */
  synchronized long nanosToVisible(String queue, long now) {
    OfQueue ofQueue = queues.get(queue);
    return ofQueue == null
        ? Long.MAX_VALUE
        : ofQueue.answers.stream()
            .mapToLong(answer -> answer.visibleFrom - now)
            .min()
            .orElseThrow();
  }

  /**
   * Notes what a call has brought.
   *
   * @param begun ticker value at which it was made
   * @param exhausted whether it proves that the queue has no visible message
   */
  synchronized void received(
      String queue, long begun, List<Delivery> deliveries, boolean exhausted) {
    OfQueue ofQueue = queues.get(queue);
    if (ofQueue == null) {
      return;
    }
    long again = deliveries.stream().filter(delivery -> delivery.deliveryCount() > 1).count();
    requeued += again;
    boolean allVisible = ofQueue.answers.stream().allMatch(answer -> begun - answer.visibleBy > 0);
    ofQueue.others = again > 0 || !allVisible ? 0 : ofQueue.others + deliveries.size();
    if (allVisible && (exhausted || ofQueue.others >= MOST_OTHERS)) {
      queues.remove(queue);
    }
  }

  /** How many have come again since the last call; nobody knows how many an unread answer holds. */
  synchronized long takeRequeued() {
    long count = requeued;
    requeued = 0;
    return count;
  }

  /** An answer whose messages become visible between two ticker values. */
  static final class Answer {
    private final String queue;
    private final long visibleFrom;
    private final long visibleBy;

    Answer(String queue, long visibleFrom, long visibleBy) {
      this.queue = queue;
      this.visibleFrom = visibleFrom;
      this.visibleBy = visibleBy;
    }
  }

  private static final class OfQueue {
    private final List<Answer> answers = new ArrayList<>();
    private int others;
  }
}
