package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits how many messages one connection's pulls may request, on brokers that send only on
 * request. Such brokers need no prefetch windows: each pull takes its credit from the engine's free
 * capacity, and returns what it has not used.
 *
 * <p>Pulls of empty queues may wait long, so they get little credit. When there are many queues,
 * such pulls hold no credit and ask for one message, so a task may exceed its limit by one message
 * for each queue (SOURCE-3).
 *
 * <p>Thread-safe: the engine's thread takes messages, and pull threads acquire credit.
 */
public final class PullCredit {

  /** The result of acquiring credit after {@link #close}. */
  public static final int CLOSED = -1;

  /** Pulls of empty queues together get at most a quarter of the credit. */
  private static final int EMPTY_QUEUES_DIVISOR = 4;

  /**
   * A pull gets at least this much credit if available, since a call for fewer messages costs
   * almost as much.
   */
  private static final int MIN_CREDIT_PER_PULL = 10;

  /**
   * How often a waiting pull thread rechecks its condition. Only a safeguard: every change signals
   * the threads.
   */
  private static final long RECHECK_NANOS = Duration.ofMinutes(10).toNanos();

  /** The number of queues; written by the engine's thread. */
  private volatile int queues;

  private final ByteBudget budget;
  private final PrefetchBuffer<Delivery> buffer;
  private final ReentrantLock lock = new ReentrantLock();

  /** The condition on which pulls of empty queues wait while receiving is not allowed. */
  private final Condition resumed = lock.newCondition();

  /**
   * The pulls of non-empty queues that wait for credit, oldest first; only the first is woken. This
   * field and all that follow are guarded by {@link #lock}.
   */
  private final Deque<Condition> waiters = new ArrayDeque<>();

  /** The unused credit; negative after pulls without credit have returned messages. */
  private int credit;

  /** The free capacity in bytes; no pull begins once it is used up. */
  private long freeBytes;

  /** The credit of pulls in flight. */
  private int outstanding;

  private int pullsInFlight;
  private boolean suspended = true;
  private boolean closed;

  /** Creates a suspended instance: nothing is pulled before the first {@link #take}. */
  public PullCredit(int queues, ByteBudget budget) {
    this.queues = queues;
    this.budget = budget;
    this.buffer = new PrefetchBuffer<>(budget);
  }

  /** Sets the number of queues that share the credit. */
  public void queues(int count) {
    queues = count;
  }

  /** The signal for wakeups, and for the failure of a pull thread. */
  public WakeupSignal signal() {
    return buffer.signal();
  }

  /**
   * Grants credit up to these limits, which include the messages that are already buffered or
   * requested. Then takes the messages that have arrived.
   */
  public List<Delivery> take(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    // Convert the byte limit to a message count, since a pull cannot be limited in bytes and
    // several run at once.
    int fitting = Math.max(1, budget.fitting(maxBytes, maxMessages));
    lock.lock();
    try {
      suspended = false;
      credit = fitting - buffer.size() - outstanding;
      freeBytes = maxBytes - buffer.bytes();
      if (freeBytes > 0) {
        resumed.signalAll();
      }
      wakeFirst();
    } finally {
      lock.unlock();
    }
    buffer.await(wait);
    return takeBuffered(fitting);
  }

  /**
   * Takes the messages that have arrived, without granting more credit. A failure is thrown only
   * once the buffer is empty.
   */
  public List<Delivery> takeBuffered(int max) throws BrokerException {
    List<Delivery> taken = buffer.take(max, Long.MAX_VALUE);
    if (taken.isEmpty() && buffer.size() == 0) {
      signal().check();
    }
    taken.forEach(delivery -> budget.seen(delivery.size()));
    return taken;
  }

  /** Withdraws the credit until the next {@link #take}. */
  public void suspend() {
    lock.lock();
    try {
      suspended = true;
      credit = 0;
    } finally {
      lock.unlock();
    }
  }

  /** Withdraws the credit, waits for the pulls in flight, and takes all buffered messages. */
  public List<Delivery> drain(Duration wait) throws BrokerException, InterruptedException {
    suspend();
    signal().awaitIgnoringWakeups(this::isQuiet, wait);
    return takeBuffered(Integer.MAX_VALUE);
  }

  private boolean isQuiet() {
    lock.lock();
    try {
      return pullsInFlight == 0;
    } finally {
      lock.unlock();
    }
  }

  /** Wakes all pull threads with {@link #CLOSED}, and returns the messages that nobody took. */
  public List<Delivery> close() {
    lock.lock();
    try {
      closed = true;
      List<Delivery> untaken = buffer.take(Integer.MAX_VALUE, Long.MAX_VALUE);
      buffer.close();
      waiters.forEach(Condition::signal);
      resumed.signalAll();
      return untaken;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for credit to pull from a queue that has messages. Callers are served in the order of
   * their calls.
   *
   * @param batch the most messages that one pull asks for
   * @return how many messages to ask for, or {@link #CLOSED}
   */
  @SuppressWarnings("ReferenceEquality")
  public int acquire(int batch) throws InterruptedException {
    lock.lock();
    Condition turn = lock.newCondition();
    try {
      waiters.addLast(turn);
      while (!closed && (!hasCredit() || waiters.peekFirst() != turn)) {
        turn.awaitNanos(RECHECK_NANOS);
      }
      int share = Math.max(MIN_CREDIT_PER_PULL, credit / waiters.size());
      return closed ? CLOSED : begin(Math.min(Math.min(share, credit), batch));
    } finally {
      // Wake the next pull in line even after an interrupt, since nothing else would wake it.
      waiters.remove(turn);
      wakeFirst();
      lock.unlock();
    }
  }

  /**
   * Acquires credit to pull from a queue that was empty, waiting until receiving is allowed.
   *
   * @param batch the most messages that one pull asks for
   * @return the pull's credit, or {@link #CLOSED}; with a credit of 0, the pull still asks for one
   *     message
   */
  public int acquireForEmptyQueue(int batch) throws InterruptedException {
    lock.lock();
    try {
      while (!closed && (suspended || freeBytes <= 0)) {
        resumed.awaitNanos(RECHECK_NANOS);
      }
      return closed
          ? CLOSED
          : begin(Math.min(Math.max(0, credit / EMPTY_QUEUES_DIVISOR / queues), batch));
    } finally {
      lock.unlock();
    }
  }

  private int begin(int acquired) {
    credit -= acquired;
    outstanding += acquired;
    pullsInFlight++;
    return acquired;
  }

  /**
   * Ends a pull: buffers its messages, and frees the credit that it did not use.
   *
   * @return false after {@link #close}, when the messages stay with the caller
   */
  public boolean complete(int acquired, List<Delivery> pulled) {
    boolean awaited;
    lock.lock();
    try {
      if (closed) {
        return false;
      }
      pullsInFlight--;
      outstanding -= acquired;
      credit += suspended ? 0 : acquired - pulled.size();
      freeBytes -= buffer.addAll(pulled, Delivery::size);
      awaited = suspended || !pulled.isEmpty();
      wakeFirst();
    } finally {
      lock.unlock();
    }
    if (awaited) {
      signal().signal();
    }
    return true;
  }

  private void wakeFirst() {
    if (hasCredit() && !waiters.isEmpty()) {
      waiters.peekFirst().signal();
    }
  }

  private boolean hasCredit() {
    return credit > 0 && freeBytes > 0;
  }

  /** Whether there is credit that no pull waits for. */
  public boolean hasSpareCredit() {
    lock.lock();
    try {
      return !closed && hasCredit() && waiters.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  public int waiting() {
    lock.lock();
    try {
      return waiters.size();
    } finally {
      lock.unlock();
    }
  }
}
