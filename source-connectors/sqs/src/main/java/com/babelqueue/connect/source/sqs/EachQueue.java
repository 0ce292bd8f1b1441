package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.client.ParallelCalls.Question;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks SQS about each of many queues, so that one queue's failure leaves the answers about the
 * others. Without retries of its own, a few failed calls in a hundred would fail every lookup of
 * hundreds of queues.
 *
 * @param <T> a queue
 * @param <R> the answer about it
 */
final class EachQueue<T, R> {
  /** The concurrency for lookups that somebody waits for. */
  static final int QUICKLY = 64;

  /** How often a queue is asked for, each time with the SDK's retries, while others answer. */
  private static final int ATTEMPTS = 3;

  /** Written, like {@link #failures}, by the threads that ask. */
  private final Map<T, R> answers = new ConcurrentHashMap<>();

  private final Map<T, BrokerException> failures = new ConcurrentHashMap<>();

  private EachQueue() {}

  /**
   * Asks about every queue, and returns when all calls have ended.
   *
   * @param concurrency the most calls at once. It is an outage if so many fail before one succeeds
   * @throws BrokerException on an outage, or when a setting is at fault
   */
  static <T, R> EachQueue<T, R> ask(List<T> queues, int concurrency, Question<T, R> question)
      throws BrokerException {
    EachQueue<T, R> each = new EachQueue<>();
    List<T> open = queues.stream().distinct().toList();
    int outage = Math.min(concurrency, open.size());
    for (int attempt = 0; attempt < ATTEMPTS && !open.isEmpty(); attempt++) {
      ParallelCalls.ask(
          open, concurrency, "sqs-look-up", queue -> each.askOne(queue, question, outage));
      open = open.stream().filter(each::mayAskAgain).toList();
    }
    return each;
  }

  private boolean askOne(T queue, Question<T, R> question, int outage) throws BrokerException {
    try {
      answers.put(queue, question.ask(queue));
      failures.remove(queue);
      return true;
    } catch (BrokerException e) {
      failures.put(queue, e);
      if (!e.isRetriable() || (answers.isEmpty() && failures.size() >= outage)) {
        throw e;
      }
      return false;
    }
  }

  private boolean mayAskAgain(T queue) {
    BrokerException failure = failures.get(queue);
    return failure != null && !FailingQueues.isTimeout(failure);
  }

  /** The answers; there is at least one. */
  Map<T, R> answers() {
    return answers;
  }

  /** Throws the failure of a queue without an answer. */
  void requireAll() throws BrokerException {
    if (!failures.isEmpty()) {
      throw failures.values().iterator().next();
    }
  }
}
