package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.NamedQueues;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides how many messages the broker may push from each queue: the prefetch window (SOURCE-3). It
 * does no I/O. A receiver reports what it has {@link #received}, asks which changes are {@link
 * #due}, applies the changes that are safe at that moment, and confirms them with {@link #granted}
 * or {@link #ended}. A change that the receiver skips is proposed again.
 *
 * <p>The capacity is {@code max.in.flight.messages}, or as many messages of the mean size as fit
 * into {@code max.in.flight.bytes}. {@code Windows} tracks the credit. One of two policies sizes
 * the windows: normally {@code WindowSharing}, and {@code Turns} when even one message from each
 * queue would exceed {@link #safeCredit}.
 *
 * <p>Owned by the engine's thread, unless the receiver guards it with a lock.
 *
 * @param <Q> a queue, or the receiver's link to one
 */
public final class CreditAllocator<Q> {

  /**
   * How long an idle queue keeps its turn while queues take turns having credit ({@link
   * #takesTurns}). While queues take turns, a receiver must call {@link #due} at least this often.
   */
  public static final Duration TURN = Turns.LENGTH;

  private final Windows<Q> windows;
  private final WindowSharing<Q> sharing;
  private final Turns<Q> turns;
  private Set<?> paused = Set.of();
  private int pinnedWindow;

  /**
   * Creates an allocator without queues.
   *
   * @param maxMessages {@code max.in.flight.messages}
   */
  public CreditAllocator(int maxMessages, ByteBudget budget, CreditTerms terms) {
    this.windows = new Windows<>(maxMessages, budget, terms);
    this.sharing =
        terms.refill() == Refill.ON_SETTLEMENT
            ? new FixedWindows<>(windows)
            : new AdjustableWindows<>(windows);
    this.turns = new Turns<>(windows);
  }

  public static <Q> CreditAllocator<Q> of(SourceConfig config, CreditTerms terms) {
    CreditAllocator<Q> allocator =
        new CreditAllocator<>(
            SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config),
            new ByteBudget(SourceConfig.MAX_IN_FLIGHT_BYTES.of(config)),
            terms);
    allocator.expect(NamedQueues.hasWildcard(config) ? Integer.MAX_VALUE : config.queues().size());
    return allocator;
  }

  /**
   * Sets how many queues the task may come to read. While it reads fewer, some capacity stays free
   * for the next one, since credit cannot always be taken back from the others.
   */
  void expect(int queues) {
    windows.expected = queues;
  }

  public ByteBudget budget() {
    return windows.budget;
  }

  /** Replaces the set of queues with these, and resets the credit of each to zero. */
  public void restart(Collection<Q> queues) {
    windows.pinned = Set.of();
    endedAll();
    Set<Q> kept = new HashSet<>(queues);
    List.copyOf(windows.all()).stream()
        .map(window -> window.queue)
        .filter(queue -> !kept.contains(queue))
        .forEach(this::remove);
    queues.forEach(this::add);
  }

  /** Adds a queue without credit, unless it was already added. */
  public void add(Q queue) {
    windows.add(queue);
  }

  /** Forgets a queue and frees its credit. */
  public void remove(Q queue) {
    Window<Q> window = windows.find(queue);
    if (window != null) {
      ended(queue);
      windows.remove(window);
      sharing.remove(window);
      if (windows.pinned.contains(queue)) {
        windows.pinned = new HashSet<>(windows.pinned);
        windows.pinned.remove(queue);
      }
    }
  }

  /**
   * Sets the queues whose window must not change once granted, because replacing their consumer has
   * side effects. Each window is kept small, so that its messages fit into the byte budget even if
   * the engine takes none. The windows share the budget only after the task's first overflow, since
   * sharing leaves each of 20 queues one message per round trip. Only {@code Turns} changes such a
   * window.
   *
   * @param largestMessage the message size in bytes that the windows must allow for
   */
  public void pin(Set<Q> queues, long largestMessage) {
    windows.pinned = queues;
    int sharers = windows.budget.hasEverOverflowed() ? Math.max(1, queues.size()) : 1;
    long fitting = windows.budget.limit() / largestMessage / sharers;
    // Leave half of the messages to the other queues, if there are any.
    int parts = Math.max(windows.count(), queues.size() < windows.count() ? 2 * queues.size() : 1);
    pinnedWindow = (int) Math.max(1, Math.min(fitting, windows.maxMessages / parts));
  }

  /**
   * Like {@link #pin}, after queues were added or removed beside running consumers. The pinned
   * window stays as it is.
   *
   * @return false if the pinned windows no longer fit, so that all consumers must start again
   */
  public boolean repin(Set<Q> queues, long largestMessage) {
    Set<Q> before = windows.pinned;
    int granted = pinnedWindow;
    pin(queues, largestMessage);
    if (!before.isEmpty()) {
      if (pinnedWindow < granted) {
        return false;
      }
      pinnedWindow = granted;
    }
    long added = queues.stream().filter(queue -> !before.contains(queue)).count();
    return added == 0 || added * pinnedWindow <= windows.unused(0);
  }

  /**
   * The fixed prefetch window of a {@link #pin pinned} queue; overflow recovery and isolation may
   * grant less.
   */
  public int pinnedWindow() {
    return pinnedWindow;
  }

  /**
   * Whether a {@link #pin pinned} queue still has a reduced window although overflow recovery or
   * isolation has ended.
   */
  public boolean isPinnedTooSmall() {
    return pinnedWindow > 1
        && safeCredit() == Integer.MAX_VALUE
        && windows.pinned.stream()
            .map(this::window)
            .anyMatch(size -> size > 0 && size < pinnedWindow);
  }

  /** Sets the names of the queues from which the receiver must stop fetching. */
  public void pause(Set<String> queues) {
    paused = queues;
  }

  /** Whether the receiver must stop fetching from this queue. */
  public boolean isPaused(String queue) {
    return paused.contains(queue);
  }

  public boolean hasPaused() {
    return !paused.isEmpty();
  }

  /**
   * Sets the read-ahead: the bytes worth prefetching. Windows are sized for the read-ahead or the
   * capacity, whichever is less.
   *
   * @return whether the engine must also apply the read-ahead, because the broker refills credit
   *     before a message is settled
   */
  public boolean readAhead(long bytes) {
    windows.readAhead = bytes;
    return windows.terms.refill() != Refill.ON_SETTLEMENT;
  }

  /** How many messages of the mean size fit into the read-ahead, up to {@link #safeCapacity}. */
  public int usedCapacity() {
    return windows.budget.fitting(windows.readAhead, safeCapacity());
  }

  /** Turns isolation on or off. In isolation, only one message is allowed at a time (SOURCE-15). */
  public void isolate(boolean oneAtATime) {
    windows.isolated = oneAtATime;
  }

  public boolean isIsolated() {
    return windows.isolated;
  }

  /** How many messages may be unsettled or prefetched, estimated from the message sizes so far. */
  public int capacity() {
    return windows.capacity();
  }

  /**
   * Like {@link #capacity}, but limited to {@code safeCredit} during overflow recovery or
   * isolation.
   */
  public int safeCapacity() {
    return Math.min(capacity(), safeCredit());
  }

  /**
   * The limit on all queues' total credit during overflow recovery or isolation; otherwise {@link
   * Integer#MAX_VALUE}.
   */
  public int safeCredit() {
    return windows.safeCredit();
  }

  /** Whether some queue has no credit, so that the receiver must call {@link #due} again soon. */
  public boolean hasWaiting() {
    return !windows.waiting.isEmpty();
  }

  /** Returns the queue's last granted window; zero if it has none. */
  public int window(Q queue) {
    return windows.of(queue).size;
  }

  /** The capacity, in messages, that all windows together use. */
  public int reserved() {
    return windows.reserved();
  }

  /** Notes that the receiver has given the broker this window, of at least one message. */
  public void granted(Q queue, int size, long now) {
    Window<Q> window = windows.of(queue);
    if (windows.waiting.remove(window)) {
      turns.started(window, now);
    }
    window.size = size;
    window.resized = true;
    window.used = 0;
    // Granted credit cannot be revoked, so a window shrinks only as its credit is used.
    windows.setCredit(window, Math.max(window.credit, size));
  }

  /** Notes that the queue's consumer has ended, so that it has no credit at the broker. */
  public void ended(Q queue) {
    Window<Q> window = windows.of(queue);
    window.size = 0;
    windows.setCredit(window, 0);
    windows.waiting.add(window);
    sharing.ended(window);
    turns.ended(window);
  }

  public void endedAll() {
    windows.all().forEach(window -> ended(window.queue));
  }

  /** Notes that the engine has taken a message of this size. */
  public void received(Q queue, int bytes, boolean redelivered, long now) {
    sharing.tick(now);
    windows.budget.seen(bytes);
    if (redelivered) {
      windows.prolongRecovery();
    }
    Window<Q> window = windows.find(queue);
    if (window == null) {
      return;
    }
    windows.setCredit(window, Math.max(window.size, window.credit - 1));
    sharing.count(window, bytes);
    if (!turns.received(window, bytes, redelivered) && !windows.pinned.contains(queue)) {
      sharing.checkBusy(window);
    }
  }

  /**
   * Notes that unsettled messages, such as those awaiting a retry, have filled the queue's window
   * for a long time. The window may then grow.
   */
  public void starved(Q queue) {
    if (!mustKeepWindow(queue) && !takesTurns()) {
      Window<Q> window = windows.of(queue);
      window.saturate();
      sharing.checkBusy(window);
    }
  }

  /**
   * Whether a queue whose window is full of held messages may get a new consumer with a window of
   * one. A pinned queue may only while its window is reduced.
   *
   * @param held as for {@link #due}
   */
  public boolean mayRenew(Q queue, int held) {
    return !paused.contains(queue)
        && (!windows.pinned.contains(queue) || safeCredit() < Integer.MAX_VALUE)
        && windows.unused(held) > 0;
  }

  /**
   * Returns the window changes that should be made now.
   *
   * @param held the number of messages that use capacity and that no window covers, such as those
   *     that an ended consumer left unsettled
   */
  public List<Grant<Q>> due(int held, long now) {
    List<Grant<Q>> grants = new ArrayList<>();
    if (takesTurns()) {
      turns.propose(held, now, grants);
    } else {
      sharing.propose(held, now, grants);
      grants.removeIf(grant -> mustKeepWindow(grant.queue()) && window(grant.queue()) > 0);
      grants.replaceAll(
          grant -> windows.pinned.contains(grant.queue()) ? pinnedGrant(grant) : grant);
    }
    return grants;
  }

  /**
   * Whether a queue's window must not change, because the queue is pinned or paused. With fixed
   * windows, a change starts a new consumer, which would fetch from the paused queue.
   */
  private boolean mustKeepWindow(Q queue) {
    return windows.pinned.contains(queue) || paused.contains(queue);
  }

  private Grant<Q> pinnedGrant(Grant<Q> first) {
    return new Grant<>(
        first.queue(), Math.min(pinnedWindow, safeCredit() / windows.count()), false);
  }

  /**
   * Whether {@link #safeCredit} is less than the number of queues, so that they take turns having
   * credit. Never true with {@link Refill#ON_TAKE}.
   */
  public boolean takesTurns() {
    return turns.areNeeded();
  }

  /**
   * Whether the task reads so many queues that each may prefetch one message beyond the capacity.
   */
  public boolean isMany() {
    return windows.isMany();
  }

  /**
   * A proposed change of a queue's window.
   *
   * @param window the queue's new window. Zero asks the receiver to cancel the queue's consumer
   *     once no message can be in transit to it; the next window is proposed afterwards
   * @param pressing whether the queue seems to have a backlog, so that the change justifies waiting
   *     for the messages in transit
   */
  public record Grant<Q>(Q queue, int window, boolean pressing) {}
}
