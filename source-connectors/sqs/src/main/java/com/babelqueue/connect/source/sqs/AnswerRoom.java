package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Leaves large answers of SQS unread while the task holds as many bytes as it may (SOURCE-3). When
 * large messages follow small ones, dozens of receive calls are under way, and each may bring ten
 * MiB. Thread-safe.
 */
final class AnswerRoom {
  /** All calls together bring little with answers of up to so many bytes, so none of them waits. */
  private static final long SMALL = 256 * 1024;

  /** The task may hold so much beside its bound, and a smaller one would stop ordinary calls. */
  private static final long LEAST_BYTES = 16L << 20;

  /** A call's own time limit interrupts the wait sooner. */
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private final long maxBytes;

  /** Of answers that are being read, and of messages that are not settled; guarded by this. */
  private long held;

  AnswerRoom(long maxInFlightBytes) {
    this.maxBytes = Math.max(LEAST_BYTES, maxInFlightBytes);
  }

  /** A call has brought these. */
  void received(List<Delivery> deliveries) {
    add(bytes(deliveries));
  }

  /** These are deleted, handed back, or left to their visibility timeout. */
  void settled(List<Delivery> deliveries) {
    add(-bytes(deliveries));
  }

  private static long bytes(List<Delivery> deliveries) {
    return deliveries.stream().mapToLong(Delivery::size).sum();
  }

  private synchronized void add(long bytes) {
    // What an earlier connection brought is settled over this one.
    held = Math.max(0, held + bytes);
    if (bytes < 0 && held < maxBytes) {
      notifyAll();
    }
  }

  /** Returns how long it has waited, in ns. */
  private synchronized long take(long bytes) throws InterruptedException {
    long begun = System.nanoTime();
    long waited = 0;
    while (bytes > SMALL && held >= maxBytes && waited < LONGEST.toNanos()) {
      TimeUnit.NANOSECONDS.timedWait(this, LONGEST.toNanos() - waited);
      waited = System.nanoTime() - begun;
    }
    held += bytes;
    return waited;
  }

  /** The room for the answer to one call, until it is read. Owned by the caller's thread. */
  final class Reservation implements LongConsumer, AutoCloseable {
    private final long patienceNanos;
    private long reserved;
    private boolean inVain;

    /**
     * @param visibilityTimeout of the answer's messages. It runs during the wait, and the engine
     *     renews it after another half
     */
    Reservation(Duration visibilityTimeout) {
      this.patienceNanos = visibilityTimeout.toNanos() / 3;
    }

    /** Waits for room for so many bytes; an interrupt is left for the SDK, which ends the call. */
    @Override
    public void accept(long bytes) {
      close();
      try {
        inVain = take(bytes) > patienceNanos;
        reserved = bytes;
      } catch (InterruptedException e) {
        inVain = true;
        Thread.currentThread().interrupt();
      }
    }

    /** Whether the call ended while it waited for room, or its messages might come twice by now. */
    boolean wasInVain() {
      return inVain;
    }

    @Override
    public void close() {
      add(-reserved);
      reserved = 0;
    }
  }
}
