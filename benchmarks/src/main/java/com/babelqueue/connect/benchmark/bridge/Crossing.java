package com.babelqueue.connect.benchmark.bridge;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Messages on their way from one side to the other, watched from outside. One thread. */
interface Crossing {
  /** Rare, since each look is a request that the worker answers. */
  long HEALTH_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Where something tells how many have arrived. */
  static Crossing of(int count, Callable<Long> arrived) {
    return new Crossing() {
      @Override
      public int count() {
        return count;
      }

      @Override
      public long arrived() throws Exception {
        return arrived.call();
      }
    };
  }

  /** The same, but the clock starts only when so many have arrived. */
  default Crossing after(int untimed) {
    return of(
        count(),
        () -> {
          long arrived = arrived();
          return arrived < untimed ? 0 : arrived;
        });
  }

  /** How many cross. */
  int count();

  /** How many have arrived. */
  long arrived() throws Exception;

  /**
   * Watches until all have arrived. The clock runs from the first that is seen, so that neither
   * connecting nor joining a group counts; the time is extended to those that came with it.
   *
   * @param pid the process that moves them
   * @param health throws when that process has failed; looked at now and then
   */
  default Move watch(long pid, Health health) throws Exception {
    awaitArrived(1, health);
    long begin = System.nanoTime();
    Duration cpuBefore = WorkerFigures.cpu(pid);
    // Where all came at once the run was too short to be seen, and must not look like a long one.
    long early = Math.min(arrived(), count()) % count();
    awaitArrived(count(), health);
    double whole = (double) count() / (count() - early);
    long nanos = System.nanoTime() - begin;
    Duration cpu = WorkerFigures.cpu(pid).minus(cpuBefore);
    return new Move(
        count(), Math.round(nanos * whole), Duration.ofNanos(Math.round(cpu.toNanos() * whole)));
  }

  private void awaitArrived(long wanted, Health health) throws Exception {
    long begin = System.nanoTime();
    long[] looked = {begin};
    long[] seen = {0};
    long[] progressed = {begin};
    Watch.until(
        wanted + " of " + count() + " arrived",
        () -> {
          if (System.nanoTime() - looked[0] > HEALTH_NANOS) {
            looked[0] = System.nanoTime();
            health.check();
          }
          long arrived = arrived();
          if (arrived > seen[0]) {
            progressed[0] = System.nanoTime();
          } else if (System.nanoTime() - progressed[0] > Watch.STALL.toNanos()) {
            throw new IllegalStateException(
                "The run stalled at " + arrived + " of " + count() + " messages");
          }
          seen[0] = arrived;
          return seen[0] >= wanted;
        },
        () -> seen[0] == 0 ? 0 : (System.nanoTime() - begin) / seen[0] * (wanted - seen[0]));
  }

  /** Throws when what moves the messages has failed. */
  @FunctionalInterface
  interface Health {
    void check() throws Exception;
  }
}
