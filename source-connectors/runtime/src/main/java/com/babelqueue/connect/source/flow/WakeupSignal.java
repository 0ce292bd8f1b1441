package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Lets the engine's thread wait for a client's threads. Only the engine's thread waits; any thread
 * may signal without locking.
 */
public final class WakeupSignal {

  private final Semaphore changed = new Semaphore(0);
  private final AtomicBoolean woken = new AtomicBoolean();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  /**
   * Makes a waiting thread test its condition again. Call it after changing the state that the
   * condition reads.
   */
  public void signal() {
    if (changed.availablePermits() == 0) {
      changed.release();
    }
  }

  /** Ends the current or the next wait. */
  public void wakeup() {
    woken.set(true);
    signal();
  }

  /**
   * Ends the current and all later waits. Only the first cause is kept.
   *
   * @param cause a {@link BrokerException} or an unchecked throwable
   */
  public void fail(Throwable cause) {
    failure.compareAndSet(null, cause);
    signal();
  }

  /** Throws the cause passed to {@link #fail}, if any. */
  public void check() throws BrokerException {
    Throwable cause = failure.get();
    if (cause instanceof BrokerException broker) {
      throw broker;
    } else if (cause instanceof RuntimeException runtime) {
      throw runtime;
    } else if (cause instanceof Error error) {
      throw error;
    }
  }

  /** Waits for a wakeup or a failure; returns false on a timeout. */
  public boolean await(Duration limit) throws InterruptedException {
    return await(() -> false, limit);
  }

  /** Waits for a condition, a wakeup or a failure; returns false on a timeout. */
  public boolean await(BooleanSupplier condition, Duration limit) throws InterruptedException {
    return awaitIgnoringWakeups(() -> woken.getAndSet(false) || condition.getAsBoolean(), limit);
  }

  /** Waits for a condition or a failure; returns false on a timeout. */
  public boolean awaitIgnoringWakeups(BooleanSupplier condition, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      changed.drainPermits();
      if (condition.getAsBoolean() || failure.get() != null) {
        return true;
      }
      long left = end - System.nanoTime();
      if (left <= 0 || !changed.tryAcquire(left, TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
  }

  /**
   * Like {@link #check}, but ignores the failure of a single queue, which leaves the connection
   * usable for settlements.
   */
  public void checkConnection() throws BrokerException {
    if (!(failure.get() instanceof BrokerException broker && broker.isOfPlace())) {
      check();
    }
  }
}
