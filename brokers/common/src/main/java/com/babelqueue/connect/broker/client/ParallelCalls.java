package com.babelqueue.connect.broker.client;

import com.babelqueue.connect.broker.BrokerException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Makes one broker call per queue in parallel, since each call takes a round trip. Stateless. */
public final class ParallelCalls {
  /** The default concurrency: enough for a thousand 20 ms calls within a validation's timeout. */
  private static final int THREADS = 64;

  /** The time to wait for the calls in flight after one has failed. */
  private static final long SHUTDOWN_SECONDS = 2;

  private ParallelCalls() {}

  /**
   * Makes one call for each item, and returns when all calls have ended.
   *
   * @param items at least one item
   * @param name the prefix of the thread names
   * @return the results, in the order of the items
   * @throws BrokerException the failure of the first failed item in the list
   */
  public static <T, R> List<R> ask(List<T> items, String name, Question<T, R> question)
      throws BrokerException {
    return ask(items, THREADS, name, question);
  }

  /**
   * Makes one call for each item, for a broker that limits concurrent calls.
   *
   * @param maxConcurrent the limit, at least 1
   */
  public static <T, R> List<R> ask(
      List<T> items, int maxConcurrent, String name, Question<T, R> question)
      throws BrokerException {
    List<R> results = new ArrayList<>(items.size());
    if (items.size() == 1) {
      results.add(question.ask(items.get(0)));
      return results;
    }
    ExecutorService pool = CallPool.of(Math.min(items.size(), maxConcurrent), name);
    try {
      List<Future<R>> futures =
          items.stream().map(item -> pool.submit(() -> question.ask(item))).toList();
      for (Future<R> answer : futures) {
        results.add(CallPool.answer(answer, "querying the broker about queues"));
      }
      return results;
    } finally {
      end(pool);
    }
  }

  private static void end(ExecutorService pool) {
    pool.shutdownNow();
    try {
      pool.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @FunctionalInterface
  public interface Question<T, R> {
    /**
     * Makes the call, on any thread.
     *
     * @throws BrokerException when the queue does not exist, may not be used, or the broker cannot
     *     be reached
     */
    R ask(T item) throws BrokerException;
  }
}
