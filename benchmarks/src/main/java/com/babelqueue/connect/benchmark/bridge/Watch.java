package com.babelqueue.connect.benchmark.bridge;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Looks again and again until something is so; stateless. */
final class Watch {
  /** The longest that a million messages may take. */
  static final Duration LIMIT = Duration.ofMinutes(20);

  /** So long without progress ends a run, so that the next can begin. */
  static final Duration STALL = Duration.ofMinutes(3);

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private Watch() {}

  static void until(String what, Condition condition) throws Exception {
    until(what, condition, () -> 0);
  }

  /**
   * The same with fewer looks, each of which takes from what is measured.
   *
   * @param nanosLeft how long it will probably take still
   */
  static void until(String what, Condition condition, LongSupplier nanosLeft) throws Exception {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("not within " + LIMIT + ": " + what);
      }
      LockSupport.parkNanos(
          Math.max(LOOK_NANOS, Math.min(LONGEST_NANOS, nanosLeft.getAsLong() / 8)));
      if (Thread.interrupted()) {
        throw new InterruptedException(what);
      }
    }
  }

  /** What is looked at. */
  @FunctionalInterface
  interface Condition {
    boolean holds() throws Exception;
  }
}
