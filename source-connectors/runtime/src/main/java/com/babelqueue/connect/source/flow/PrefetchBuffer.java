package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Holds the messages that a broker has sent over one connection and that the engine has not taken
 * yet. It passes them from the client's threads to the engine's thread, within a {@link
 * ByteBudget}.
 *
 * <p>Messages leave in the order in which they arrived. Once the budget refuses a message, all
 * later messages of its queue are refused too, since they would otherwise overtake it.
 *
 * <p>Thread-safe; only the engine's thread may wait.
 *
 * @param <T> the message type
 */
public final class PrefetchBuffer<T> {

  private final ByteBudget budget;
  private final WakeupSignal signal = new WakeupSignal();

  /** The waiting messages. This field and all that follow are guarded by {@code this}. */
  private final Deque<Entry<T>> entries = new ArrayDeque<>();

  private final Set<String> refusedQueues = new HashSet<>();
  private long bytes;
  private long arrivals;
  private boolean closed;

  /** Creates an empty buffer. No other buffer may use the budget until this one is closed. */
  public PrefetchBuffer(ByteBudget budget) {
    this.budget = budget;
  }

  /**
   * Adds a message if the budget admits it.
   *
   * @param redelivered see {@link ByteBudget#admit}
   * @return false if it was refused, and has to be requeued
   */
  public boolean offer(String queue, T message, int size, boolean redelivered) {
    boolean admitted;
    synchronized (this) {
      if (closed) {
        return false;
      }
      boolean first = !refusedQueues.contains(queue);
      admitted = budget.admit(size, redelivered && first);
      if (admitted) {
        append(new Entry<>(message, size, redelivered));
      } else {
        refusedQueues.add(queue);
        arrivals++;
      }
    }
    signal.signal();
    return admitted;
  }

  /** Adds a message even if it exceeds the budget. */
  public void add(T message, int size) {
    synchronized (this) {
      if (closed) {
        return;
      }
      budget.count(1, size, false);
      append(new Entry<>(message, size, false));
    }
    signal.signal();
  }

  /**
   * Adds the messages of one receive call, and returns their total size. The caller has to call
   * {@link WakeupSignal#signal}.
   */
  synchronized long addAll(List<T> messages, ToIntFunction<T> sizeOf) {
    long before = bytes;
    for (T message : closed ? List.<T>of() : messages) {
      int size = sizeOf.applyAsInt(message);
      budget.count(1, size, false);
      append(new Entry<>(message, size, false));
    }
    return bytes - before;
  }

  private void append(Entry<T> entry) {
    entries.addLast(entry);
    bytes += entry.size();
    arrivals++;
  }

  /**
   * Takes messages, oldest first, without waiting.
   *
   * @param maxBytes no further message is taken once this many bytes are reached, so the last
   *     message may exceed the limit
   */
  public synchronized List<T> take(int maxMessages, long maxBytes) {
    List<T> taken = new ArrayList<>(Math.min(maxMessages, entries.size()));
    long before = bytes;
    while (!entries.isEmpty() && taken.size() < maxMessages && before - bytes < maxBytes) {
      taken.add(release(entries.removeFirst()));
    }
    return taken;
  }

  private T release(Entry<T> entry) {
    bytes -= entry.size();
    budget.release(1, entry.size(), entry.redelivered());
    return entry.message();
  }

  /** Removes matching messages, such as those whose locks have expired. */
  public synchronized void removeIf(Predicate<T> condition) {
    entries.stream().filter(entry -> condition.test(entry.message())).forEach(this::release);
    entries.removeIf(entry -> condition.test(entry.message()));
  }

  public synchronized int count(Predicate<T> condition) {
    return (int) entries.stream().filter(entry -> condition.test(entry.message())).count();
  }

  /** Passes each waiting message to the action, oldest first. */
  public synchronized void forEach(Consumer<T> action) {
    entries.forEach(entry -> action.accept(entry.message()));
  }

  public synchronized int size() {
    return entries.size();
  }

  public synchronized long bytes() {
    return bytes;
  }

  /** How many messages have ever arrived, admitted or refused. */
  public synchronized long arrivals() {
    return arrivals;
  }

  public synchronized boolean hasRefused() {
    return !refusedQueues.isEmpty();
  }

  public synchronized Set<String> refusedQueues() {
    return Set.copyOf(refusedQueues);
  }

  /**
   * The signal that reports wakeups and the connection's failure. Either event ends {@link #await}.
   */
  public WakeupSignal signal() {
    return signal;
  }

  /** Waits for a message, a wakeup or a failure; returns false on a timeout. */
  public boolean await(Duration limit) throws InterruptedException {
    return signal.await(() -> size() > 0, limit);
  }

  /**
   * Waits until the broker has stopped sending.
   *
   * @param expected the number of {@link #arrivals} after which no more messages can arrive
   * @param quiet if that number is not reached, the wait ends when nothing has arrived for this
   *     long
   * @param limit the overall time limit, which the last wait may exceed by up to {@code quiet}
   */
  public void awaitQuiet(long expected, Duration quiet, Duration limit)
      throws BrokerException, InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (arrivals() < expected && System.nanoTime() - end < 0) {
      long before = arrivals();
      boolean ended = signal.awaitIgnoringWakeups(() -> arrivals() > before, quiet);
      signal.check();
      if (!ended) {
        return;
      }
    }
  }

  /**
   * Closes the buffer: later arrivals are ignored, and the budget is reset for the next buffer.
   * Idempotent.
   *
   * @return how many messages were refused or not taken
   */
  public synchronized int close() {
    if (closed) {
      return 0;
    }
    closed = true;
    int untaken = budget.messages();
    entries.clear();
    bytes = 0;
    budget.reset();
    return untaken;
  }

  private record Entry<T>(T message, int size, boolean redelivered) {}
}
