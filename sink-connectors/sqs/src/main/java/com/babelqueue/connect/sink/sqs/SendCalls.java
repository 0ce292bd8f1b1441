package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.broker.sqs.SqsFailures.isThrottling;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.CallPool;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.sink.CallShares;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.sqs.BatchCall.Resend;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps as many batches in flight as the {@link LinkCapacity} allows, on a small thread pool. A
 * thread fills a batch only when it is free to send it, so batches are as full as the load allows
 * and none waits for a timer.
 *
 * <p>With a template, an outage of a {@link BatchCall} concerns its queue alone. Any other failure
 * that it throws counts as a lost connection: nothing more is sent, to keep the order, and the
 * engine resends the unconfirmed messages. The failure is reported once the other calls have ended,
 * since the engine would otherwise abandon those calls and send their messages twice. The task
 * thread adds messages; the pool's threads report outcomes.
 */
final class SendCalls implements AutoCloseable {
  /** The initial backoff before a throttled message is resent; it doubles each time. */
  private static final long FIRST_PAUSE_MILLIS = 20;

  private static final long LAST_PAUSE_MILLIS = 160;

  /**
   * With fewer calls in flight than this, a standard queue's batch is sent immediately, even if it
   * is not full.
   */
  private static final int LIGHT_LOAD = 3;

  private final BatchCall call;
  private final LinkCapacity link;
  private final SqsSinkConfig config;
  private final Consumer<BrokerException> lost;
  private final ExecutorService pool;

  private final Object lock = new Object();

  /** The waiting messages. Used under the lock, so that the counters below agree with them. */
  private final GroupedSends<BatchEntry> sends = new GroupedSends<>();

  /** How many threads of the pool send or are about to. Guarded by lock. */
  private int running;

  /** The calls in flight. Guarded by lock, like their shares. */
  private final Set<Started> sending = new HashSet<>();

  private final CallShares shares;

  /** Guarded by lock. */
  private boolean closed;

  /** The failure that ended the session, or null. Guarded by lock. */
  private @Nullable BrokerException failure;

  /**
   * @param lost receives the failure that ends the session, once, on a pool thread
   */
  SendCalls(
      BatchCall call, LinkCapacity link, SqsSinkConfig config, Consumer<BrokerException> lost) {
    this.call = call;
    this.link = link;
    this.config = config;
    this.lost = lost;
    this.shares = new CallShares(config.sendThreads(), config.destination().isFixed());
    this.pool = CallPool.of(config.sendThreads(), "sqs-send-" + TaskSettings.name(config));
  }

  /**
   * Queues the messages of one engine call, in order, without waiting for SQS.
   *
   * @throws BrokerException the failure that has ended the session
   */
  void add(List<BatchEntry> entries) throws BrokerException {
    synchronized (lock) {
      if (failure != null && running == 0) {
        throw failure;
      }
      sends.add(entries);
      startThreads();
    }
  }

  /** Gives the messages that are not yet in a batch back to the engine. */
  void returnUnsent() {
    synchronized (lock) {
      sends.returnUnsent();
    }
  }

  /** Starts a thread for each waiting batch, up to the limit. Called with the lock held. */
  private void startThreads() {
    int threads = config.sendThreads();
    int batches = sends.batches(SqsBinding.MAX_BATCH, threads - sending.size() + 1, capacity());
    if (batches == 0) {
      return;
    }
    int wanted = Math.min(batches + sending.size() - (lastBatchLingers() ? 1 : 0), threads);
    for (; running < wanted; running++) {
      pool.execute(this::work);
    }
  }

  /**
   * Whether the last batch, which may not be full, waits until a busy thread is free: AWS charges
   * for each call, and counts it against a FIFO queue's quota. It waits only for a call to its own
   * queue, since another queue may never respond. Called with the lock held.
   */
  private boolean lastBatchLingers() {
    return !sends.anyNext(entry -> !shares.hasCalls(entry.destination()))
        && (sending.size() >= LIGHT_LOAD || sends.anyNext(entry -> entry.queue().fifo()));
  }

  /**
   * Returns how many more calls each queue may start, by its URL. The queue with the most bytes in
   * flight does not fill the link for the others, since it may never respond. Called with the lock
   * held.
   */
  private ToIntFunction<String> capacity() {
    if (closed || failure != null) {
      return url -> 0;
    }
    long free = link.free();
    if (free > 0 || sending.isEmpty()) {
      return shares::available;
    }
    Map<String, Long> bytes = new HashMap<>();
    sending.forEach(
        started -> bytes.merge(started.batch().queue.url(), started.bytes(), Long::sum));
    Map.Entry<String, Long> largest =
        Collections.max(bytes.entrySet(), Map.Entry.comparingByValue());
    return url ->
        free + largest.getValue() > 0 && !url.equals(largest.getKey()) ? shares.available(url) : 0;
  }

  private void work() {
    for (Started next = next(); next != null; next = next()) {
      Batch batch = next.batch();
      try {
        settle(next, repeatThrottled(call.send(batch.entries)));
      } catch (BrokerException e) {
        fail(next, e, e.isRetriable() && !config.destination().isFixed());
      } catch (RuntimeException e) {
        String message = "sending to queue " + batch.queue.name() + " failed unexpectedly";
        fail(next, BrokerException.outage(message, e), false);
      }
    }
  }

  /**
   * Resends throttled messages, while later messages of their groups wait. Returning them to the
   * engine would stall the whole queue each time, and SQS may throttle a tenth of all messages.
   *
   * @return the messages that still failed
   */
  private List<Resend> repeatThrottled(List<Resend> failed) throws BrokerException {
    List<Resend> again = failed;
    try {
      for (long pause = FIRST_PAUSE_MILLIS; pause <= LAST_PAUSE_MILLIS; pause *= 2) {
        if (again.isEmpty() || !again.stream().allMatch(resend -> isThrottling(resend.reason()))) {
          return again;
        }
        Thread.sleep(pause);
        again = call.send(again.stream().map(Resend::entry).toList());
      }
    } catch (InterruptedException e) {
      // The session is closing, and nobody waits for an outcome.
      Thread.currentThread().interrupt();
    }
    return again;
  }

  /**
   * Starts the next batch, or returns null if this thread is not needed. The last running thread
   * reports any failure.
   */
  private @Nullable Started next() {
    BrokerException toReport;
    synchronized (lock) {
      Batch batch = Batch.take(sends, capacity(), config, link.limit());
      if (batch != null) {
        long bytes = batch.bytes();
        Started started = new Started(batch, bytes, link.begin(bytes));
        sending.add(started);
        shares.begin(batch.queue.url());
        return started;
      }
      running--;
      toReport = running == 0 && !closed ? failure : null;
    }
    if (toReport != null) {
      lost.accept(toReport);
    }
    return null;
  }

  private void settle(Started started, List<Resend> failed) {
    synchronized (lock) {
      for (Resend resend : failed) {
        if (started.batch().queue.fifo()) {
          sends.failGroup(resend.entry(), resend::report);
        } else {
          resend.report();
        }
      }
      end(started, started.bytes());
    }
  }

  /**
   * Handles a call without a result.
   *
   * @param ofQueue whether the failure concerns only the call's queue; otherwise it ends the
   *     session
   */
  private void fail(Started started, BrokerException cause, boolean ofQueue) {
    synchronized (lock) {
      if (ofQueue) {
        sends.unavailable(started.batch().queue.url(), started.batch().entries, cause);
      } else if (failure == null) {
        failure = cause;
      }
      end(started, 0);
    }
  }

  /** Frees what a call has used, and starts the next ones. Called with the lock held. */
  private void end(Started started, long transferredBytes) {
    started.transfer().end(transferredBytes);
    sending.remove(started);
    shares.end(started.batch().queue.url());
    started.batch().release();
    startThreads();
  }

  /** Abandons calls in flight; their messages may or may not arrive. */
  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
    }
    pool.shutdownNow();
  }

  private record Started(Batch batch, long bytes, LinkCapacity.Transfer transfer) {}
}
