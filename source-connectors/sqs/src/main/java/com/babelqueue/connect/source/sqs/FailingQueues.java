package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.RetryTimer;
import com.babelqueue.connect.source.UnreadableQueues;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

/**
 * Backs off each queue whose calls fail, and tells one queue's failure from an outage (SOURCE-16).
 * Status 5xx, timeouts and lost connections count, once the SDK's own retries have failed too.
 *
 * <p>It is an outage if every queue fails, or if SQS answers neither a probe nor any later call.
 * The probe is needed since an idle queue notices an outage only when its long poll ends. Belongs
 * to one connection. Thread-safe.
 */
final class FailingQueues {
  /** A queue fails once its calls have failed again after a backoff. */
  private static final int FAILURES = 2;

  /** The kinds of calls that back off apart, since one may work while the other fails. */
  enum Call {
    RECEIVE,
    DELETE
  }

  /** The task and its broker, as far as an outage concerns them. Any thread. */
  interface Task {
    /** Whether SQS answers a call that concerns no queue. May block for the request timeout. */
    boolean reachesSqs();

    /** Whether the condition holds for each queue that the task can read. */
    boolean allQueues(Predicate<String> condition);

    void reportOutage(BrokerException failure);
  }

  private final Task task;
  private final UnreadableQueues shown;
  private final Supplier<Backoff> backoffs;
  private final Executor background;
  private final LongSupplier ticker;

  /** The calls whose last attempt failed. The values, and all changes, are guarded by this. */
  private final Map<Key, Failure> failures = new ConcurrentHashMap<>();

  /** Whether a probe is running; guarded by this. */
  private boolean probing;

  /** When the last probe began; guarded by this for writes. */
  private volatile long probedAt;

  /** Whether SQS has answered a call that began after {@link #probedAt}; written by any thread. */
  private volatile boolean answeredSinceProbe = true;

  /** Whether the connection has ended; guarded by this. */
  private boolean closed;

  /**
   * Creates an instance without failures.
   *
   * @param shown receives the failing queues, for the log and {@code status}
   * @param background runs the probes
   */
  FailingQueues(
      Task task,
      UnreadableQueues shown,
      Supplier<Backoff> backoffs,
      Executor background,
      LongSupplier ticker) {
    this.task = task;
    this.shown = shown;
    this.backoffs = backoffs;
    this.background = background;
    this.ticker = ticker;
  }

  /**
   * Ends the backoff of a call that SQS has answered, even with throttling or a refusal.
   *
   * @param begun the ticker's value when the call was made
   */
  void answered(String queue, Call call, long begun) {
    if (!answeredSinceProbe && begun - probedAt >= 0) {
      answeredSinceProbe = true;
    }
    if (hasFailed(queue, call) || shown.contains(queue)) {
      forget(queue, call);
    }
  }

  /** Forgets the failures of a queue's calls of this kind. */
  synchronized void forget(String queue, Call call) {
    failures.remove(new Key(queue, call));
    if (!closed && Arrays.stream(Call.values()).noneMatch(any -> hasFailed(queue, any))) {
      shown.remove(queue);
    }
  }

  /** Begins or prolongs a backoff. Calls that were in flight together count as one failure. */
  synchronized void failed(String queue, Call call, long begun, BrokerException cause) {
    Failure failure = failures.computeIfAbsent(new Key(queue, call), key -> new Failure(cause));
    if (failure.count == 0 || begun - failure.at >= 0) {
      failure.count++;
      failure.at = ticker.getAsLong();
      failure.cause = cause;
      failure.retries.failed();
      suspectOutage(cause);
    }
  }

  /** Finds out in the background whether a failure is an outage. */
  synchronized void suspectOutage(BrokerException cause) {
    if (closed) {
      return;
    }
    if (task.allQueues(queue -> anyCall(queue, failure -> failure.count >= FAILURES))) {
      task.reportOutage(cause);
    } else if (!probing) {
      probing = true;
      probedAt = ticker.getAsLong();
      answeredSinceProbe = false;
      background.execute(() -> probe(cause));
    }
  }

  private void probe(BrokerException cause) {
    boolean reached = false;
    try {
      reached = task.reachesSqs();
    } finally {
      probed(reached, cause);
    }
  }

  /** Names the failing queues only now, so that an outage does not name them all. */
  private synchronized void probed(boolean reached, BrokerException cause) {
    probing = false;
    if (closed) {
      return;
    }
    if (!reached && !answeredSinceProbe) {
      task.reportOutage(cause);
      return;
    }
    Map<String, BrokerException> failing = new TreeMap<>();
    failures.forEach((key, failure) -> {
      if (failure.lasts()) {
        failing.put(key.queue(), failure.cause);
      }
    });
    shown.addAll(failing);
  }

  private boolean anyCall(String queue, Predicate<Failure> condition) {
    return Arrays.stream(Call.values())
        .map(call -> failures.get(new Key(queue, call)))
        .anyMatch(failure -> failure != null && condition.test(failure));
  }

  /** Whether the last call of this kind failed. */
  boolean hasFailed(String queue, Call call) {
    return !failures.isEmpty() && failures.containsKey(new Key(queue, call));
  }

  /** Whether the next receive must show that the queue works again. */
  boolean isOnTrial(String queue) {
    return hasFailed(queue, Call.RECEIVE) || shown.contains(queue);
  }

  /** Whether calls of this kind have failed for a while, so that only retries should be made. */
  boolean keepsFailing(String queue, Call call) {
    if (!hasFailed(queue, call)) {
      return false;
    }
    synchronized (this) {
      Failure failure = failures.get(new Key(queue, call));
      return failure != null && failure.lasts();
    }
  }

  /** How long the next call of this kind has to wait; zero when it is due. */
  Duration untilDue(String queue, Call call) {
    if (!hasFailed(queue, call)) {
      return Duration.ZERO;
    }
    synchronized (this) {
      Failure failure = failures.get(new Key(queue, call));
      return failure == null ? Duration.ZERO : failure.retries.untilDue();
    }
  }

  /** Ignores the failures that follow, since the next connection judges for itself. */
  synchronized void close() {
    closed = true;
  }

  static boolean isTimeout(Throwable failure) {
    return Causes.find(failure, ApiCallTimeoutException.class).isPresent();
  }

  private record Key(String queue, Call call) {}

  private final class Failure {
    private final RetryTimer retries = new RetryTimer(backoffs.get(), ticker);
    private BrokerException cause;
    private int count;
    private long at;

    Failure(BrokerException cause) {
      this.cause = cause;
    }

    boolean lasts() {
      return count >= FAILURES || isTimeout(cause);
    }
  }
}
