package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareRecords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends messages at a steady rate and times each until it arrives on the other side. One thread
 * runs it; any reports arrivals.
 */
final class TimedPath implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Bodies that are due, for the sender's thread. */
  private final BlockingQueue<byte[]> due = new LinkedBlockingQueue<>();

  private final AtomicLongArray arrivedAt;
  private final Semaphore arrivals = new Semaphore(0);
  private final List<Future<?>> threads = new ArrayList<>();
  private final long pid;
  private final Load load;
  private int sent;

  /**
   * A path on which nothing runs yet.
   *
   * @param total how many messages all runs send together
   * @param pid the process between sender and receiver, whose CPU time is measured
   */
  TimedPath(int total, long pid, Load load) {
    this.load = load;
    this.arrivedAt = new AtomicLongArray(total);
    this.pid = pid;
  }

  /** Runs the sender, the receiver or what is between them, which ends with the last message. */
  void start(String name, Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().name(name).start(task);
    threads.add(task);
  }

  /** The bodies to send now. Sender's thread. */
  List<byte[]> poll() throws InterruptedException {
    List<byte[]> bodies = new ArrayList<>();
    byte[] first = due.poll(1, TimeUnit.SECONDS);
    if (first != null) {
      bodies.add(first);
      due.drainTo(bodies, BareRecords.FULL_POLL - 1);
    }
    return bodies;
  }

  void arrived(byte[] body) {
    long now = System.nanoTime();

    if (arrivedAt.compareAndSet(load.number().applyAsInt(body), 0, now)) {
      arrivals.release();
    }
  }

  /** Sends so many messages, and returns once all have arrived. */
  Timing run(int perSecond, int count) throws InterruptedException, ExecutionException {
    long[] sentAt = new long[count];
    Duration cpuBefore = WorkerFigures.cpu(pid);
    long begin = System.nanoTime();
    for (int i = 0; i < count; i++) {
      byte[] body = load.body().apply(sent + i).getBytes(StandardCharsets.UTF_8);
      LockSupport.parkNanos(begin + TimeUnit.SECONDS.toNanos(i) / perSecond - System.nanoTime());
      sentAt[i] = System.nanoTime();
      due.add(body);
    }
    awaitArrivals(count);
    double cpuNanos = (double) WorkerFigures.cpu(pid).minus(cpuBefore).toNanos();
    long nanos = System.nanoTime() - begin;
    double[] millis = new double[count];
    Arrays.setAll(millis, i -> (arrivedAt.get(sent + i) - sentAt[i]) / 1e6);
    Arrays.sort(millis);
    sent += count;
    return new Timing(millis[count / 2], millis[(int) (count * 99L / 100)], 100 * cpuNanos / nanos);
  }

  private void awaitArrivals(int count) throws InterruptedException, ExecutionException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!arrivals.tryAcquire(count, 1, TimeUnit.SECONDS)) {
      for (Future<?> thread : threads) {
        if (thread.isDone()) {
          thread.get();
        }
      }
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException(
            "Only "
                + arrivals.availablePermits()
                + " of "
                + count
                + " messages arrived within "
                + LIMIT);
      }
    }
  }

  /** Waits for the threads if all messages were sent; otherwise a run has failed and ends them. */
  @Override
  public void close() throws ExecutionException, TimeoutException {
    try {
      for (Future<?> thread : sent == arrivedAt.length() ? threads : List.<Future<?>>of()) {
        thread.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      threads.forEach(thread -> thread.cancel(true));
    }
  }

  /** Latencies in milliseconds, and the percent of a core that the process used meanwhile. */
  record Timing(double p50, double p99, double cpuPercent) {}
}
