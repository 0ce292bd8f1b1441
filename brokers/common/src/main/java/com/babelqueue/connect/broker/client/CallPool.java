package com.babelqueue.connect.broker.client;

import com.babelqueue.connect.broker.BrokerException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Creates thread pools for broker calls, and waits for their results. Stateless. */
public final class CallPool {
  private static final long IDLE_SECONDS = 30;

  private CallPool() {}

  /**
   * Returns a pool of daemon threads that grows with the calls in flight. Idle threads end.
   *
   * @param threads the maximum number of concurrent calls
   * @param name the prefix of the thread names
   */
  public static ExecutorService of(int threads, String name) {
    AtomicInteger number = new AtomicInteger();
    return new GrowingPool(
        threads, task -> LogContext.thread(task, name + "-" + number.getAndIncrement()));
  }

  /**
   * Returns a pool that all connectors of a plugin share for non-blocking work. Nobody closes it:
   * its threads end when they are idle. The threads have no log context.
   */
  public static ScheduledExecutorService shared(int threads, String name) {
    ScheduledThreadPoolExecutor pool =
        new ScheduledThreadPoolExecutor(
            threads, work -> LogContext.sharedThread(work, "shared-" + name));
    pool.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    pool.allowCoreThreadTimeOut(true);
    pool.setRemoveOnCancelPolicy(true);
    return pool;
  }

  /**
   * Waits for the result of a call. The client's timeouts or a cancellation must bound the wait.
   * Restores the interrupt flag.
   *
   * @param what the subject of error messages, such as "settlement"
   * @throws BrokerException the call's failure, or an outage if the call was cancelled or this
   *     thread interrupted
   */
  public static <R> R answer(Future<R> call, String what) throws BrokerException {
    try {
      return call.get();
    } catch (CancellationException e) {
      throw BrokerException.outage(what + " got no response in time", e);
    } catch (InterruptedException e) {
      throw BrokerException.interrupted(what, e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof BrokerException failure) {
        throw failure;
      }
      throw new IllegalStateException(what + " failed unexpectedly", e.getCause());
    }
  }

  /**
   * A bounded pool that reuses idle threads first. The JDK's bounded pool grows to its maximum even
   * while threads are idle, and then uses them in turn, so it never shrinks.
   */
  private static final class GrowingPool extends ThreadPoolExecutor {
    private final int maxThreads;

    /** The calls that wait for a thread. Guarded by itself. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** The number of threads that are running calls; guarded by {@link #waiting}. */
    private int working;

    GrowingPool(int maxThreads, ThreadFactory threads) {
      super(
          0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
      this.maxThreads = maxThreads;
    }

    @Override
    public void execute(Runnable call) {
      synchronized (waiting) {
        if (working == maxThreads && !isShutdown()) {
          waiting.add(call);
          return;
        }
        super.execute(() -> work(call));
        working++;
      }
    }

    private void work(Runnable first) {
      for (Runnable call = first; call != null; call = next()) {
        try {
          call.run();
        } catch (RuntimeException | Error e) {
          Thread thread = Thread.currentThread();
          thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
      }
    }

    private @Nullable Runnable next() {
      synchronized (waiting) {
        // Clears an interrupt that was meant for the previous call.
        Thread.interrupted();
        Runnable call = waiting.poll();
        if (call == null) {
          working--;
        }
        return call;
      }
    }

    @Override
    public List<Runnable> shutdownNow() {
      synchronized (waiting) {
        List<Runnable> dropped = List.copyOf(waiting);
        waiting.clear();
        super.shutdownNow();
        return dropped;
      }
    }
  }
}
