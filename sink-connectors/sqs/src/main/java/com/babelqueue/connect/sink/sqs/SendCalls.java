package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.broker.sqs.SqsFailures.isThrottling;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.CallPool;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.sqs.BatchCall.Resend;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps as many batches in flight as the {@link LinkCapacity} allows, on a small thread pool. A
 * thread fills a batch only when it is free to send it, so batches are as full as the load allows
 * and none waits for a timer.
 *
 * <p>The first {@link BatchCall} that throws counts as a lost connection: nothing more is sent, to
 * keep the order, and the engine resends the unconfirmed messages. The failure is reported once the
 * other calls have ended, since the engine would otherwise abandon those calls and send their
 * messages twice. The task thread adds messages; the pool's threads report outcomes.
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

  /** How many of the running threads are in a call. Guarded by lock. */
  private int sending;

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
    int batches = maySend() ? sends.batches(SqsBinding.MAX_BATCH) : 0;
    boolean fifo = sends.anyNext(entry -> entry.queue().fifo());
    // Under load the last batch, which may not be full, waits until a busy thread is free: AWS
    // charges for each call, and counts it against a FIFO queue's quota.
    int lingering = sending >= (fifo ? 1 : LIGHT_LOAD) ? 1 : 0;
    int wanted = Math.min(batches + sending - lingering, config.sendThreads());
    for (; running < wanted; running++) {
      pool.execute(this::work);
    }
  }

  /** Whether another call may start. Called with the lock held. */
  private boolean maySend() {
    return !closed && failure == null && link.free() > 0;
  }

  private void work() {
    for (Started next = next(); next != null; next = next()) {
      Batch batch = next.batch();
      try {
        List<Resend> failed = repeatThrottled(call.send(batch.entries));
        next.transfer().end(batch.bytes());
        settle(batch, failed);
      } catch (BrokerException e) {
        end(e);
      } catch (RuntimeException e) {
        end(
            BrokerException.outage(
                "sending to queue " + batch.queue.name() + " failed unexpectedly", e));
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
      Batch batch = maySend() ? Batch.take(sends, config, link.limit()) : null;
      if (batch != null) {
        sending++;
        return new Started(batch, link.begin(batch.bytes()));
      }
      running--;
      toReport = running == 0 && !closed ? failure : null;
    }
    if (toReport != null) {
      lost.accept(toReport);
    }
    return null;
  }

  private void settle(Batch batch, List<Resend> failed) {
    synchronized (lock) {
      sending--;
      for (Resend resend : failed) {
        if (batch.queue.fifo()) {
          sends.failGroup(resend.entry(), resend::report);
        } else {
          resend.report();
        }
      }
      batch.release();
      startThreads();
    }
  }

  private void end(BrokerException cause) {
    synchronized (lock) {
      sending--;
      if (failure == null) {
        failure = cause;
      }
    }
  }

  /** Abandons calls in flight; their messages may or may not arrive. */
  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
    }
    pool.shutdownNow();
  }

  private record Started(Batch batch, LinkCapacity.Transfer transfer) {}
}
