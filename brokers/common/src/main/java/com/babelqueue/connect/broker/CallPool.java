package com.babelqueue.connect.broker;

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

/** Threads for calls to a broker, each of which waits for its answer. Stateless. */
public final class CallPool {
  private static final long IDLE_SECONDS = 30;

  private CallPool() {}

  /**
   * A pool of daemon threads: as many as calls are under way at once. They end when there is
   * nothing to do for a while.
   *
   * @param threads how many calls run at once
   * @param name what the threads' names begin with
   */
  public static ExecutorService of(int threads, String name) {
    AtomicInteger number = new AtomicInteger();
    return new Growing(
        threads, task -> LogContext.thread(task, name + "-" + number.getAndIncrement()));
  }

  /**
   * A pool for all connectors of a plugin, for work that never blocks. Nobody closes it: its
   * threads end when they are idle. They have no connector's log context.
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
   * Waits for the answer to a call, which its client's timeouts or whoever cancels it must bound.
   * An interrupt is restored.
   *
   * @param what what the call does, as an error begins: "settlement"
   * @throws BrokerException the call's own failure, or an outage when it was cancelled or this
   *     thread interrupted
   */
  public static <R> R answer(Future<R> call, String what) throws BrokerException {
    try {
      return call.get();
    } catch (CancellationException e) {
      throw BrokerException.outage(what + " had no answer in time", e);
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
   * The JDK's bounded pool begins a thread for each call until it is full, however many are idle,
   * and then keeps them all in use by turns.
   */
  private static final class Growing extends ThreadPoolExecutor {
    private final int most;

    /** Guarded by itself. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** How many threads take calls; guarded by {@link #waiting}. */
    private int working;

    Growing(int most, ThreadFactory threads) {
      super(
          0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
      this.most = most;
    }

    @Override
    public void execute(Runnable call) {
      synchronized (waiting) {
        if (working == most && !isShutdown()) {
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
        // An interrupt was meant for the last call.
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
