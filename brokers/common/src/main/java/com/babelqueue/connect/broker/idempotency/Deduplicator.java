package com.babelqueue.connect.broker.idempotency;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether each message of a task is delivered, and remembers the ids of delivered messages
 * (IDM-1 to IDM-5).
 *
 * <p>A message waits while another with the same id is in flight. If that delivery succeeds, the
 * waiting message is a duplicate; otherwise it is delivered next. Tasks do not coordinate this, so
 * two tasks that get an id at the same moment may both deliver it (IDM-5). A message with a null or
 * blank id is always delivered, and is not remembered (IDM-2). Owned by one thread.
 *
 * @param <T> the type of the waiting messages
 */
public final class Deduplicator<T> implements AutoCloseable {
  public enum Verdict {
    /** Deliver the message; {@link #succeeded} or {@link #failed} must follow. */
    RUN,
    /** The message was already delivered: settle it. */
    DUPLICATE,
    /** The message is held until the in-flight delivery with the same id ends. */
    WAIT
  }

  /**
   * The limit on ids of delivered messages that are not yet written to the store. At this limit,
   * {@link #lookUp} flushes the ids before it reads the store. Messages already in flight may add
   * ids beyond the limit, since no id is dropped.
   */
  static final int MAX_UNWRITTEN = 10_000;

  private static final EscapingLogger LOG = EscapingLogger.of(Deduplicator.class);

  private final IdempotencyStore store;

  /** The ids that the last lookup found in the store, and those stored since. */
  private Set<String> known = new HashSet<>();

  /** The ids of delivered messages that are not yet written to the store, oldest first. */
  private final Set<String> unwritten = new LinkedHashSet<>();

  /** Maps each id in flight to the waiting messages with that id, in arrival order. */
  private final Map<String, Deque<T>> inFlight = new HashMap<>();

  private int waiting;

  /** Creates a deduplicator that owns and closes the store, which must not be shared. */
  public Deduplicator(IdempotencyStore store) {
    this.store = store;
  }

  /**
   * Looks up the ids of the next messages in one call to the store. Call {@link #admit} for those
   * messages before the next lookup.
   *
   * @param ids may hold null and blank ids, which are skipped
   * @throws BrokerException when reading the store or a required {@link #flush} fails: try again
   *     later, and admit nothing until then (IDM-4)
   */
  public void lookUp(Collection<String> ids) throws BrokerException {
    if (unwritten.size() >= MAX_UNWRITTEN) {
      flush();
    }
    Set<String> asked = new HashSet<>();
    for (String id : ids) {
      if (isId(id) && !unwritten.contains(id)) {
        asked.add(id);
      }
    }
    known = asked.isEmpty() ? new HashSet<>() : new HashSet<>(store.seen(asked));
  }

  /**
   * Decides whether a message is delivered, waits or is a duplicate.
   *
   * @param id null or blank if the message has no id
   * @param message kept when the verdict is {@link Verdict#WAIT}
   */
  public Verdict admit(@Nullable String id, T message) {
    if (!isId(id)) {
      return Verdict.RUN;
    }
    if (known.contains(id) || unwritten.contains(id)) {
      return Verdict.DUPLICATE;
    }
    return runOrWait(id, message);
  }

  /**
   * Admits a deliberately replayed message, even if its id is remembered (HDR-10). A failure leaves
   * the store unchanged, and a success is remembered as usual.
   *
   * @return {@link Verdict#RUN}, or {@link Verdict#WAIT} if the id is in flight
   */
  public Verdict admitAnyway(@Nullable String id, T message) {
    return isId(id) ? runOrWait(id, message) : Verdict.RUN;
  }

  private Verdict runOrWait(@Nullable String id, T message) {
    Deque<T> followers = inFlight.get(id);
    if (followers == null) {
      inFlight.put(id, new ArrayDeque<>(1));
      return Verdict.RUN;
    }
    followers.addLast(message);
    waiting++;
    return Verdict.WAIT;
  }

  /**
   * Records that a message was delivered.
   *
   * @return the waiting messages with the same id, in arrival order. Admit each again: replays are
   *     delivered, and the others are now duplicates
   */
  public List<T> succeeded(@Nullable String id) {
    Deque<T> followers = isId(id) ? inFlight.remove(id) : null;
    if (followers == null) {
      return List.of();
    }
    unwritten.add(id);
    waiting -= followers.size();
    return List.copyOf(followers);
  }

  /**
   * Records that a message failed and this task will not retry it. Its id is not remembered.
   *
   * @return the next message with that id, which must be delivered now; null if none waits
   */
  public @Nullable T failed(@Nullable String id) {
    Deque<T> followers = isId(id) ? inFlight.get(id) : null;
    if (followers == null) {
      return null;
    }
    T next = followers.pollFirst();
    if (next == null) {
      inFlight.remove(id);
    } else {
      waiting--;
    }
    return next;
  }

  /** Removes waiting messages that now belong to another task. */
  public void removeWaiting(Predicate<T> condition) {
    for (Deque<T> followers : inFlight.values()) {
      int before = followers.size();
      followers.removeIf(condition);
      waiting -= before - followers.size();
    }
  }

  public int waiting() {
    return waiting;
  }

  /**
   * Forgets an id, so that the next message with that id is delivered (IDM-2).
   *
   * @param id ignored if null or blank
   * @throws BrokerException when the store fails; it may still remember the id
   */
  public void forget(@Nullable String id) throws BrokerException {
    if (id != null && isId(id)) {
      unwritten.remove(id);
      known.remove(id);
      store.forget(id);
    }
  }

  /**
   * Writes the buffered ids of delivered messages to the store.
   *
   * @throws BrokerException when the write fails. No message needs redelivery (IDM-4): the ids
   *     still count as remembered here, and the next call writes them. Back off before calling
   *     again
   */
  public void flush() throws BrokerException {
    if (unwritten.isEmpty()) {
      return;
    }
    store.remember(List.copyOf(unwritten));
    // The last lookup ran before this write and missed these ids, but admit() must still recognize
    // them.
    known.addAll(unwritten);
    unwritten.clear();
  }

  /** How many ids the store has evicted for lack of capacity before they expired. */
  public long evicted() {
    return store.evicted();
  }

  private static boolean isId(@Nullable String id) {
    return id != null && !id.isBlank();
  }

  /** Closes the store without writing to it; call {@link #flush} first. */
  @Override
  public void close() {
    if (!unwritten.isEmpty()) {
      LOG.warn(
          "The task is stopping before {} message ids were saved to the idempotency store; "
              + "if those messages are redelivered, they will not be recognized as duplicates. "
              + "Check that the store is reachable",
          unwritten.size());
    }
    store.close();
  }
}
