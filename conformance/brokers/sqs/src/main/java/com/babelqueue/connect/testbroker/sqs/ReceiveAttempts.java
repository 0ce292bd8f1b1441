package com.babelqueue.connect.testbroker.sqs;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;

/**
 * Gives all receive calls with one {@code ReceiveRequestAttemptId} the response of the first.
 * ElasticMQ 1.6 must not see such an id twice: if a message of the first response has been deleted,
 * the queue's actor fails and restarts without any of its messages. Thread-safe.
 *
 * @param <R> the response
 */
@NullMarked
final class ReceiveAttempts<R> {
  /** Bounds the memory. A repeat comes within seconds of the first call. */
  private static final int MAX_REMEMBERED = 200;

  /** The first call of each id, oldest first. Guarded by this object. */
  private final Map<String, FutureTask<R>> calls = new LinkedHashMap<>();

  /** Makes the call unless the id has had one. Waits no longer than that first call takes. */
  R once(String id, Callable<R> call) throws IOException {
    FutureTask<R> first = first(id, call);
    first.run();
    try {
      return first.get();
    } catch (ExecutionException e) {
      throw new IOException("the receive call failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private synchronized FutureTask<R> first(String id, Callable<R> call) {
    FutureTask<R> first = calls.computeIfAbsent(id, absent -> new FutureTask<>(call));
    if (calls.size() > MAX_REMEMBERED) {
      calls.remove(calls.keySet().iterator().next());
    }
    return first;
  }
}
