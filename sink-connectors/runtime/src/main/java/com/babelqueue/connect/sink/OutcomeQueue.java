package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Carries the outcomes of sends and Kafka writes from any thread to the task thread, which alone
 * applies them.
 */
public class OutcomeQueue {
  private final BlockingQueue<Outcome> reported = new LinkedBlockingQueue<>();

  /** Adds an outcome; never blocks. */
  public final void add(Outcome outcome) {
    reported.add(outcome);
  }

  /**
   * Applies all reported outcomes.
   *
   * @throws BrokerException if one reports a lost connection; the rest stay for the next call
   */
  final void applyAll() throws BrokerException {
    for (Outcome next = reported.poll(); next != null; next = reported.poll()) {
      next.apply();
    }
  }

  /**
   * Waits for an outcome, and applies all available ones.
   *
   * @param wait the longest wait
   * @return false on a timeout or an interrupt before any outcome
   */
  final boolean await(Duration wait) throws BrokerException {
    Outcome first;
    try {
      first = poll(wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    if (first == null) {
      return false;
    }
    first.apply();
    applyAll();
    return true;
  }

  /** Returns the next outcome, or null on a timeout. Tests override this to advance their clock. */
  @Nullable Outcome poll(Duration wait) throws InterruptedException {
    return reported.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
  }

  @FunctionalInterface
  public interface Outcome {
    /**
     * Applies the outcome on the task thread.
     *
     * @throws BrokerException if the connection is lost
     */
    void apply() throws BrokerException;
  }
}
