package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.flow.ByteBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Leaves SQS responses unread while the task is at its byte limit (SOURCE-3). SQS accepts no byte
 * limit, so dozens of parallel calls may suddenly return ten MiB each, or a thousand idle queues
 * one large message each. A response beyond the limit waits for capacity. Discarding the response,
 * as {@link ByteBudget} would, would leave its messages invisible until their timeout. Thread-safe.
 */
final class ResponseBudget {
  /**
   * Responses of up to this many bytes may exceed the limit by {@link #allowance}, so that large
   * responses cannot block them.
   */
  private static final long SMALL = 256 * 1024;

  /** The size up to which a response holds no message, and so never waits. */
  private static final long EMPTY = 64;

  private final long usualBytes;
  private final long allowance;

  /** The current byte limit; written by the engine's thread. */
  private volatile long maxBytes;

  /** The bytes of reservations and unsettled messages; guarded by this. */
  private long held;

  /** The number of calls that reserved capacity in advance; guarded by this. */
  private int reservedAhead;

  /** The reservations that wait for capacity, oldest first; guarded by this. */
  private final Set<Reservation> waiting = new LinkedHashSet<>();

  /**
   * Creates a budget.
   *
   * @param allowance the {@link ByteBudget#limit}: the bytes that every source may hold beyond
   *     {@code maxInFlightBytes}
   */
  ResponseBudget(long maxInFlightBytes, long allowance) {
    this.usualBytes = Math.max(allowance, maxInFlightBytes);
    this.maxBytes = usualBytes;
    this.allowance = allowance;
  }

  /**
   * Raises the byte limit by 10%, or resets it. The engine raises its own limit likewise, since
   * paused queues may hold all the usual capacity.
   */
  void extend(boolean extended) {
    long limit =
        usualBytes + (extended ? Math.min(usualBytes / 10, Long.MAX_VALUE - usualBytes) : 0);
    if (limit != maxBytes) {
      maxBytes = limit;
      free(0);
    }
  }

  synchronized void received(List<Delivery> deliveries) {
    held += bytes(deliveries);
  }

  /**
   * Frees the bytes of messages that are deleted, requeued, or left to their visibility timeout.
   */
  void settled(List<Delivery> deliveries) {
    free(bytes(deliveries));
  }

  /** Abandons the waiting responses, since their connection ends. */
  synchronized void close() {
    List.copyOf(waiting).forEach(Reservation::giveUp);
  }

  private static long bytes(List<Delivery> deliveries) {
    return deliveries.stream().mapToLong(Delivery::size).sum();
  }

  private void free(long bytes) {
    List<CompletableFuture<Void>> admitted = new ArrayList<>();
    synchronized (this) {
      // Messages of an earlier connection are also settled here, and were never counted.
      held = Math.max(0, held - bytes);
      for (Iterator<Reservation> all = waiting.iterator(); all.hasNext() && hasCapacityFor(0); ) {
        Reservation next = all.next();
        if (hasCapacityFor(next.wanted)) {
          all.remove();
          admitted.add(next.admit());
        }
      }
    }
    admitted.forEach(turn -> turn.complete(null));
  }

  private boolean hasCapacityFor(long bytes) {
    return held - (bytes > SMALL ? 0 : allowance) < maxBytes;
  }

  /** The capacity reserved for one call's response until it is read. Guarded by its budget. */
  final class Reservation implements AutoCloseable {
    private final long maxWaitNanos;
    private CompletableFuture<Void> turn = new CompletableFuture<>();
    private long wanted;
    private long waitingSince;
    private long reserved;
    private boolean ahead;
    private boolean abandoned;

    /**
     * Creates a reservation whose response may wait for a third of its messages' visibility
     * timeout. The timeout keeps running during the wait, and the engine's first renewal comes half
     * a timeout after the response is read.
     */
    Reservation(Duration visibilityTimeout) {
      this.maxWaitNanos = visibilityTimeout.toNanos() / 3;
    }

    /**
     * Reserves capacity for the largest possible response before the call, so that the response
     * need not wait. If no other call has reserved in advance, at least one message is granted.
     *
     * @param each the bytes of the largest message
     * @return how many messages the call may ask for; 0 when it must not be made now
     */
    int reserveAhead(int messages, int each) {
      synchronized (ResponseBudget.this) {
        long fitting = Math.max(reservedAhead == 0 ? 1 : 0, (maxBytes - held) / each);
        int granted = (int) Math.min(messages, fitting);
        if (granted > 0) {
          ahead = true;
          reservedAhead++;
          reserve((long) granted * each);
        }
        return granted;
      }
    }

    /**
     * Requests capacity for a response.
     *
     * @param mayWait false if the response must be read, even beyond the limit
     * @return a future that completes when the response may be read, and fails if the response is
     *     abandoned
     */
    CompletableFuture<Void> request(long bytes, boolean mayWait) {
      synchronized (ResponseBudget.this) {
        // If the SDK retried the call, stop waiting for the earlier attempt's response.
        giveUp();
        abandoned = false;
        reserve(ahead ? reserved : 0);
        if (!mayWait || bytes <= EMPTY || hasCapacityFor(bytes)) {
          reserve(Math.max(reserved, bytes));
          return CompletableFuture.completedFuture(null);
        }
        wanted = bytes;
        waitingSince = System.nanoTime();
        turn = new CompletableFuture<>();
        waiting.add(this);
        return turn;
      }
    }

    private CompletableFuture<Void> admit() {
      abandoned |= System.nanoTime() - waitingSince > maxWaitNanos;
      reserve(wanted);
      return turn;
    }

    private void giveUp() {
      if (waiting.remove(this)) {
        abandoned = true;
        turn.completeExceptionally(
            new IOException(
                "the SQS response was abandoned while it waited for capacity under max.in.flight.bytes"));
      }
    }

    private void reserve(long bytes) {
      held += bytes - reserved;
      reserved = bytes;
    }

    /**
     * Whether the call ended while it waited for capacity, or waited so long that its messages may
     * be redelivered.
     */
    boolean wasAbandoned() {
      synchronized (ResponseBudget.this) {
        return abandoned || waiting.contains(this);
      }
    }

    @Override
    public void close() {
      long freed;
      synchronized (ResponseBudget.this) {
        giveUp();
        reservedAhead -= ahead ? 1 : 0;
        ahead = false;
        freed = reserved;
        reserved = 0;
      }
      free(freed);
    }
  }
}
