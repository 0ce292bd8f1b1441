package com.babelqueue.connect.source.flow;

/**
 * The properties of a broker's flow control that {@link CreditAllocator} needs.
 *
 * @param largestWindow the largest window that one queue can use
 * @param parts one queue gets at most the task's capacity divided by this number
 */
public record CreditTerms(Refill refill, int largestWindow, int parts) {

  /** Returns the terms of AMQP 0-9-1; see {@link Refill#ON_SETTLEMENT}. */
  public static CreditTerms refilledOnSettlement() {
    return new CreditTerms(Refill.ON_SETTLEMENT, Integer.MAX_VALUE, 1);
  }

  /** Returns the terms of a client with its own receive queue; see {@link Refill#ON_TAKE}. */
  public static CreditTerms refilledOnTake(int largestWindow, int parts) {
    return new CreditTerms(Refill.ON_TAKE, largestWindow, parts);
  }

  /** Returns the terms of an AMQP 1.0 link with manual credit; see {@link Refill#ON_REQUEST}. */
  public static CreditTerms refilledOnRequest(int largestWindow) {
    return new CreditTerms(Refill.ON_REQUEST, largestWindow, 1);
  }

  /** When the broker gets back the credit that a message used. */
  public enum Refill {
    /**
     * Credit returns when the message is settled. A window is fixed while its consumer lives, so
     * each change costs round trips, and the old consumer's unsettled messages still use capacity.
     */
    ON_SETTLEMENT,

    /**
     * Credit returns when the message is taken from the client. Prefetched messages then count in
     * addition to the unsettled ones, so all windows together get half of the capacity. Every queue
     * always has a window, even during overflow recovery, since such a broker does not count a
     * requeue as a delivery.
     */
    ON_TAKE,

    /** Credit returns only when the receiver explicitly grants it again. */
    ON_REQUEST
  }
}
