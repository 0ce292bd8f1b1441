package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many messages each queue may send ahead: its prefetch window (SOURCE-3). It does no
 * I/O. A receiver reports what it has {@link #received}, asks which changes are {@link #due},
 * applies those that are safe at that moment, and confirms them with {@link #granted} or {@link
 * #ended}. A change that it leaves out is proposed again.
 *
 * <ul>
 *   <li><b>Capacity</b> is {@code max.in.flight.messages}, or as many messages of the usual size as
 *       fit into {@code max.in.flight.bytes}.
 *   <li>Every queue has a window of one at least, so none starves. Among many queues that one is
 *       not counted, so idle queues cost busy ones nothing.
 *   <li>A queue that uses its window twice within a period is <b>busy</b>. Its window grows
 *       sixteenfold at a time, up to an even share among the busy queues.
 *   <li>Only when a busy queue lacks credit do the others give up what they do not use.
 *   <li>Where one message of each queue is too much, after an overflow or in isolation, the queues
 *       <b>take turns</b>.
 * </ul>
 *
 * <p>Owned by the engine's thread.
 *
 * @param <Q> a queue, or the receiver's link to one
 */
public final class CreditAllocator<Q> {

  /** How long a turn is expected to bring a message. A receiver asks again within this time. */
  public static final Duration TURN = Duration.ofMillis(200);

  /** See {@link #isMany}. */
  private static final int MANY = 10;

  /** What all queues together begin with, since any of them may be idle. */
  private static final int FIRST_CREDIT = 32;

  private static final int GROWTH = 16;

  /** Fewer messages in a period are no backlog, however small the window. */
  private static final int LEAST_BUSY = 4;

  /** Where a change costs round trips, no more queues than this are worth one. */
  private static final int MOST_BUSY = 64;

  /** One of so many parts stays free for the next queue that becomes busy. */
  private static final int HEADROOM = 16;

  /** A window that is short by one of so many parts is good enough. */
  private static final int TOLERANCE = 64;

  /** The longest that a fixed window's next consumer waits for the last one's settlements. */
  private static final long DRAIN = Duration.ofSeconds(2).toNanos();

  private static final long PERIOD = Duration.ofSeconds(1).toNanos();
  private static final long TICK = Duration.ofMillis(50).toNanos();

  private final int maxMessages;
  private final ByteBudget budget;
  private final CreditTerms terms;
  private final Map<Q, Window> windows = new LinkedHashMap<>();

  /** Queues without credit, in the order in which they get some. */
  private final Set<Window> waiting = new LinkedHashSet<>();

  private final Set<Window> busy = new LinkedHashSet<>();

  /** Queues whose turn has begun and has brought nothing yet. */
  private final Set<Window> awaited = new LinkedHashSet<>();

  /** Queues whose turn is over. */
  private final Set<Window> served = new LinkedHashSet<>();

  /** The sum of all windows' credit. */
  private int credit;

  private boolean isolated;

  /**
   * Runs only while messages arrive, by a {@link #TICK} at most for each. So no queue seems idle
   * because Kafka is slow or the connector is paused.
   */
  private long clock;

  private long lastArrival;
  private long periodStart;
  private long lastReclaim = -TICK;

  /** In this period: all messages, the queues that had any, and the most that one had. */
  private long arrivals;

  private int activeQueues;
  private int mostArrivals;

  /**
   * An allocator without queues.
   *
   * @param maxMessages {@code max.in.flight.messages}
   */
  public CreditAllocator(int maxMessages, ByteBudget budget, CreditTerms terms) {
    this.maxMessages = maxMessages;
    this.budget = budget;
    this.terms = terms;
  }

  /** An allocator with a budget of its own, for a task with these settings. */
  public static <Q> CreditAllocator<Q> of(SourceConfig config, CreditTerms terms) {
    return new CreditAllocator<>(
        SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config),
        new ByteBudget(SourceConfig.MAX_IN_FLIGHT_BYTES.of(config)),
        terms);
  }

  /** What limits the bytes that its credit brings. */
  public ByteBudget budget() {
    return budget;
  }

  /** Has exactly these queues from now on, all without credit. */
  public void restart(Collection<Q> queues) {
    endedAll();
    Set<Q> kept = new HashSet<>(queues);
    List.copyOf(windows.keySet()).stream()
        .filter(queue -> !kept.contains(queue))
        .forEach(this::remove);
    queues.forEach(this::add);
  }

  /** Adds a queue without credit, unless it is known. */
  public void add(Q queue) {
    if (!windows.containsKey(queue)) {
      Window window = new Window(queue);
      windows.put(queue, window);
      waiting.add(window);
    }
  }

  /** Forgets a queue and frees its credit. */
  public void remove(Q queue) {
    if (windows.containsKey(queue)) {
      ended(queue);
      Window window = windows.remove(queue);
      waiting.remove(window);
      busy.remove(window);
    }
  }

  /** Allows one message at a time, or ends that (SOURCE-15). */
  public void isolate(boolean oneAtATime) {
    isolated = oneAtATime;
  }

  /** See {@link #isolate}. */
  public boolean isIsolated() {
    return isolated;
  }

  /** How many messages may be unsettled or prefetched, as far as their size is known. */
  public int capacity() {
    return Math.max(1, budget.fitting(budget.maxInFlightBytes(), maxMessages));
  }

  /** The same, but no more than is safe in recovery or isolation. */
  public int safeCapacity() {
    return Math.min(capacity(), safeCredit());
  }

  /** How many messages all queues together may have in transit, in recovery or isolation. */
  public int safeCredit() {
    return isolated ? 1 : budget.safeCredit();
  }

  /** Whether some queue has no credit, so that {@link #due} has to be asked again soon. */
  public boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** The window that was last granted; zero without one. */
  public int window(Q queue) {
    return of(queue).size;
  }

  /** How much of the capacity all windows use. */
  public int reserved() {
    return Math.max(0, credit - (isMany() ? windows.size() - waiting.size() : 0));
  }

  /** The broker has been given this window, of one or more. */
  public void granted(Q queue, int size, long now) {
    Window window = of(queue);
    if (waiting.remove(window) && takesTurns()) {
      window.turnStart = now;
      awaited.add(window);
    }
    window.size = size;
    window.resized = true;
    window.used = 0;
    // A broker keeps the credit that it has, so a window shrinks no faster than it is used.
    window.setCredit(Math.max(window.credit, size));
  }

  /** The queue's consumer has ended, and the broker has no credit for it any more. */
  public void ended(Q queue) {
    Window window = of(queue);
    if (window.toDrain) {
      window.drainedAt = lastArrival;
      window.toDrain = false;
    }
    window.size = 0;
    window.setCredit(0);
    awaited.remove(window);
    served.remove(window);
    waiting.add(window);
  }

  /** All consumers have ended. */
  public void endedAll() {
    windows.keySet().forEach(this::ended);
  }

  /** The engine has taken a message of so many bytes. */
  public void received(Q queue, int bytes, boolean redelivered, long now) {
    clock += Math.max(0, Math.min(TICK, now - lastArrival));
    lastArrival = now;
    if (clock - periodStart >= PERIOD) {
      endPeriod();
    }
    budget.seen(bytes);
    if (redelivered) {
      prolongRecovery();
    }
    Window window = windows.get(queue);
    if (window == null) {
      return;
    }
    arrivals++;
    activeQueues += window.arrivals++ == 0 ? 1 : 0;
    mostArrivals = Math.max(mostArrivals, window.arrivals);
    window.used++;
    window.usual.seen(bytes);
    window.setCredit(Math.max(window.size, window.credit - 1));
    awaited.remove(window);
    if (takesTurns()) {
      // More requeued messages, and large ones, may be behind a small one that was requeued.
      if (window.size > 0 && (redelivered || !budget.canHold(windows.size(), bytes))) {
        served.add(window);
      }
    } else if (window.isSaturated() && isWorthAChange(window)) {
      busy.add(window);
    }
  }

  /**
   * The changes that should be made now.
   *
   * @param held messages that use capacity and that no window covers, such as those that an ended
   *     consumer left unsettled
   */
  public List<Grant<Q>> due(int held, long now) {
    List<Grant<Q>> grants = new ArrayList<>();
    if (takesTurns()) {
      nextTurns(held, now, grants);
    } else if (!waiting.isEmpty()) {
      start(held, now, grants);
    } else if (resize(held, now, grants)) {
      reclaim(held, grants);
    }
    return grants;
  }

  private void nextTurns(int held, long now, List<Grant<Q>> grants) {
    served.forEach(window -> grants.add(window.grant(0)));
    // An idle queue keeps its credit, and soon stops counting.
    awaited.removeIf(window -> now - window.turnStart >= TURN.toNanos());
    int turns = Math.min(safeCredit() - budget.messages() - awaited.size(), unused(held));
    waiting.stream().limit(Math.max(0, turns)).forEach(window -> grants.add(window.grant(1)));
    if (waiting.size() > Math.max(0, turns)) {
      prolongRecovery();
    }
  }

  /** Each queue with requeued messages delivers one before all credit has been used twice. */
  private void prolongRecovery() {
    budget.prolongRecovery(2 * (credit + windows.size()));
  }

  /** Gives a window to each queue that has none. */
  private void start(int held, long now, List<Grant<Q>> grants) {
    int free = free(held);
    int share = share(held);
    int count = isFixed() && held > 0 ? Math.min(waiting.size(), unused(held)) : waiting.size();
    for (Window window : waiting) {
      if (count-- <= 0) {
        break;
      }
      int wanted = Math.min(largest(window), isBusy(window) ? share : modest(window));
      int size = Math.max(1, Math.min(wanted, free - count));
      if (size >= wanted || held == 0 || !window.drainedWithin(DRAIN, now)) {
        grants.add(window.grant(size));
        free -= size;
      } else {
        free--;
      }
    }
  }

  /** Adjusts the windows of busy queues; returns whether one lacks credit. */
  private boolean resize(int held, long now, List<Grant<Q>> grants) {
    int free = free(held);
    int share = share(held);
    boolean lacking = false;
    for (Window window : windows.size() == 1 ? windows.values() : busy) {
      int largest = largest(window);
      boolean grows = windows.size() == 1 || window.isSaturated();
      int wanted = grows ? grown(window, Math.min(largest, share)) : window.size;
      int reachable = Math.min(wanted, free + window.credit);
      window.toDrain = false;
      if (window.size > (isFixed() ? 4L * largest : largest)) {
        // Its messages have become larger.
        grants.add(window.grant(isFixed() ? 0 : largest));
      } else if (!isFixed() && reachable > window.size) {
        grants.add(window.grant(reachable));
        free -= Math.max(0, reachable - window.credit);
      } else if (isFixed() && Math.min(wanted, free) > window.size + window.size / 2) {
        // The new consumer does not get what the old one has unsettled.
        grants.add(window.grant(Math.min(wanted, free)));
        free -= Math.min(wanted, free);
      } else if (isFixed()
          && reachable - window.size > total() / (windows.size() == 1 ? HEADROOM : TOLERANCE)
          && !window.drainedWithin(5 * DRAIN, now)) {
        window.toDrain = true;
        grants.add(window.grant(0));
      }
      lacking |= grows && windows.size() > 1 && wanted - reachable > wanted / TOLERANCE;
    }
    return lacking;
  }

  private int grown(Window window, int most) {
    long next = (long) GROWTH * window.size;
    // A long last step leaves little with the old consumer, which saves draining it.
    boolean last = windows.size() == 1 || (isFixed() && 2 * GROWTH * next > most);
    return last ? most : (int) Math.min(most, next);
  }

  /** Shrinks windows that are larger than their share or their use, and ends one idle consumer. */
  private void reclaim(int held, List<Grant<Q>> grants) {
    int share = share(held);
    boolean all = clock - lastReclaim >= TICK;
    for (Window window : all ? windows.values() : busy) {
      int enough = isBusy(window) ? share : Math.min(share, modest(window));
      if (!window.isIdle() && window.size > (isFixed() ? enough + enough / 2 + 1 : enough)) {
        grants.removeIf(grant -> grant.queue().equals(window.queue));
        grants.add(window.grant(isFixed() ? 0 : enough));
        window.toDrain = isFixed();
      }
    }
    if (!all) {
      return;
    }
    lastReclaim = clock;
    windows.values().stream()
        .filter(window -> window.isIdle() && window.credit > 1)
        .max(Comparator.comparingInt(window -> window.credit))
        .ifPresent(window -> grants.add(window.grant(0)));
  }

  private void endPeriod() {
    busy.removeIf(window -> !window.resized && window.arrivals < Math.max(1, window.size));
    for (Window window : windows.values()) {
      window.lastArrivals = window.arrivals;
      window.arrivals = 0;
      window.used = 0;
      window.resized = false;
    }
    periodStart = clock;
    arrivals = 0;
    activeQueues = 0;
    mostArrivals = 0;
  }

  /** What all windows together may have. */
  private int total() {
    int total = Math.min(safeCredit(), capacity() / (terms.refill() == Refill.ON_TAKE ? 2 : 1));
    return isMany() ? total : Math.max(total, windows.size());
  }

  private int free(int held) {
    return total() + (isMany() ? windows.size() : 0) - credit - held;
  }

  /** What {@code max.in.flight.messages} leaves, whatever the size of the messages. */
  private int unused(int held) {
    int queues = windows.size();
    return (isMany() ? maxMessages + queues : Math.max(maxMessages, queues)) - credit - held;
  }

  /** What each busy queue is entitled to. */
  private int share(int held) {
    int total = total() - (isFixed() ? 0 : held);
    // Changes are costly where windows are fixed, so those count too that are about to be busy.
    long alike =
        isFixed() ? Math.min(activeQueues, 3 * arrivals / 2 / Math.max(1, mostArrivals)) : 0;
    int sharing = (int) Math.max(1, Math.max(busy.size(), alike));
    return Math.max(1, (total - (windows.size() > sharing ? total / HEADROOM : 0)) / sharing);
  }

  /** The most that a queue can use, by the broker's terms and by the size of its own messages. */
  private int largest(Window window) {
    int most = Math.min(terms.largestWindow(), Math.min(total(), capacity() / terms.parts()));
    long bytes = budget.maxInFlightBytes() / Math.max(1, busy.size());
    return Math.max(1, window.usual.bytes() == 0 ? most : window.usual.fitting(bytes, most));
  }

  /** What is enough for a queue that is not busy. */
  private int modest(Window window) {
    int even = (total() + windows.size() - 1) / windows.size();
    int use = window.lastArrivals < 0 ? FIRST_CREDIT / windows.size() : window.lastArrivals;
    return Math.max(1, Math.min(even, Math.max(use, window.arrivals)));
  }

  private boolean isWorthAChange(Window window) {
    return !isFixed()
        || (activeQueues <= MOST_BUSY && busy.size() < MOST_BUSY)
        || (long) window.arrivals * MOST_BUSY >= arrivals;
  }

  private boolean isBusy(Window window) {
    return windows.size() == 1 || busy.contains(window);
  }

  /** Whether only some queues may have credit at a time. */
  public boolean takesTurns() {
    return terms.refill() != Refill.ON_TAKE && safeCredit() < windows.size();
  }

  private boolean isFixed() {
    return terms.refill() == Refill.ON_SETTLEMENT;
  }

  /** Whether there are so many queues that the first credit of each is not counted. */
  public boolean isMany() {
    return windows.size() >= MANY;
  }

  private Window of(Q queue) {
    return Objects.requireNonNull(windows.get(queue));
  }

  /**
   * A change to make.
   *
   * @param window the queue's new window. Zero ends its consumer, which the receiver does only when
   *     nothing can be in transit to that; its next window is proposed afterwards
   * @param pressing whether the queue seems to have a backlog, so that the change is worth waiting
   *     for what is in transit
   */
  public record Grant<Q>(Q queue, int window, boolean pressing) {}

  private final class Window {
    final Q queue;
    final UsualSize usual = new UsualSize();

    /** As last granted. */
    int size;

    /** What the broker may have; above {@link #size} for a while after that has shrunk. */
    int credit;

    /** In this period. */
    int arrivals;

    /** In the period before; -1 if there was none. */
    int lastArrivals = -1;

    /** In this period, since the last grant. */
    int used;

    boolean resized;
    long turnStart;

    /** Whether its consumer is to end, and the next one to wait for the old one's settlements. */
    boolean toDrain;

    @Nullable Long drainedAt;

    Window(Q queue) {
      this.queue = queue;
    }

    void setCredit(int next) {
      CreditAllocator.this.credit += next - credit;
      credit = next;
    }

    /** Whether round trips are what limits its rate. */
    boolean isSaturated() {
      return used >= Math.max(LEAST_BUSY, 2 * size);
    }

    boolean drainedWithin(long nanos, long now) {
      return drainedAt != null && now - drainedAt < nanos;
    }

    boolean isIdle() {
      return arrivals == 0 && lastArrivals == 0 && !resized;
    }

    Grant<Q> grant(int window) {
      return new Grant<>(queue, window, isSaturated());
    }
  }
}
