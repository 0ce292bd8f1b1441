package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.broker.sqs.SqsFailures.isThrottling;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.CallPool;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.sink.GroupedSends;
import com.babelqueue.connect.sink.sqs.BatchCall.Again;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps several batches in flight at once, as many as the {@link LinkCapacity} allows, on a small
 * pool. A thread of it makes a batch only when it is free to send it, so that batches are as full
 * as the load allows and none waits to fill.
 *
 * <p>The first call that fails as a whole ends the work: nothing more is sent, so that nothing
 * overtakes, and what has no outcome is the engine's to repeat. The engine hears of it once the
 * other calls have ended, since it would abandon and so duplicate them. Messages are added by the
 * task's thread; outcomes come on the pool's threads.
 */
final class SendCalls implements AutoCloseable {
  /** Before a throttled message is sent again; twice as long each time. */
  private static final long FIRST_PAUSE_MILLIS = 20;

  private static final long LAST_PAUSE_MILLIS = 160;

  /** With fewer calls in flight a message is sent at once, however empty its batch. */
  private static final int LIGHT_LOAD = 3;

  private final BatchCall call;
  private final LinkCapacity link;
  private final SqsSinkConfig config;
  private final Consumer<BrokerException> lost;
  private final ExecutorService pool;

  private final Object lock = new Object();

  /** Used under lock, so that the counters below agree with it. */
  private final GroupedSends<BatchEntry> sends = new GroupedSends<>();

  /** How many threads of the pool send or are about to. Guarded by lock. */
  private int running;

  /** How many of them are in a call. Guarded by lock. */
  private int sending;

  /** Guarded by lock. */
  private boolean closed;

  /** What ended the work; null when nothing failed. Guarded by lock. */
  private @Nullable BrokerException failure;

  /**
   * @param lost takes the failure that ends the work, once, on a thread of the pool
   */
  SendCalls(
      BatchCall call, LinkCapacity link, SqsSinkConfig config, Consumer<BrokerException> lost) {
    this.call = call;
    this.link = link;
    this.config = config;
    this.lost = lost;
    this.pool =
        CallPool.of(
            config.sendThreads(), "sqs-send-" + config.connectorName() + "-" + config.taskId());
  }

  /**
   * Takes messages of one call of the engine, in order. Does not wait for SQS.
   *
   * @throws BrokerException the failure that has ended the work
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

  /** Returns the messages that are in no call yet. */
  void returnUnsent() {
    synchronized (lock) {
      sends.returnUnsent();
    }
  }

  /** As many as there are batches for. Called with the lock held. */
  private void startThreads() {
    int batches = maySend() ? sends.batches(SqsBinding.MAX_BATCH) : 0;
    boolean fifo = sends.anyNext(entry -> entry.queue().fifo());
    // Under load the last batch, which may not be full, waits for a thread that is in a call: AWS
    // charges for each call, and counts it against a FIFO queue's quota.
    int lingering = sending >= (fifo ? 1 : LIGHT_LOAD) ? 1 : 0;
    int wanted = Math.min(batches + sending - lingering, config.sendThreads());
    for (; running < wanted; running++) {
      pool.execute(this::work);
    }
  }

  /** Called with the lock held. */
  private boolean maySend() {
    return !closed && failure == null && link.free() > 0;
  }

  private void work() {
    for (Started next = next(); next != null; next = next()) {
      Batch batch = next.batch();
      try {
        List<Again> failed = repeatThrottled(call.send(batch.entries));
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
   * Sends throttled messages again while their groups wait. To give them back would hold up the
   * whole queue each time, and SQS may well throttle a tenth of all.
   *
   * @return those that have to go back all the same
   */
  private List<Again> repeatThrottled(List<Again> failed) throws BrokerException {
    List<Again> again = failed;
    try {
      for (long pause = FIRST_PAUSE_MILLIS; pause <= LAST_PAUSE_MILLIS; pause *= 2) {
        if (again.isEmpty() || !again.stream().allMatch(one -> isThrottling(one.reason()))) {
          return again;
        }
        Thread.sleep(pause);
        again = call.send(again.stream().map(Again::entry).toList());
      }
    } catch (InterruptedException e) {
      // This is being closed, and nobody waits for an outcome.
      Thread.currentThread().interrupt();
    }
    return again;
  }

  /** Null when this thread is not needed. The last one to leave reports a failure. */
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

  private void settle(Batch batch, List<Again> failed) {
    synchronized (lock) {
      sending--;
      for (Again one : failed) {
        if (batch.queue.fifo()) {
          sends.failGroup(one.entry(), one::report);
        } else {
          one.report();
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
