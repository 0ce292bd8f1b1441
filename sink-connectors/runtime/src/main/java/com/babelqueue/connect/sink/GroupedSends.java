package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of each message group for a {@link Sender} whose concurrent calls can overtake
 * each other (SINK-2). Such a sender adds its sends here, claims a group for each batch, and
 * releases the group after the response. So a group has one batch in flight, and the next batch
 * starts without involving the task thread.
 *
 * <p>This class resends nothing. After a failure, the messages behind the failed message return to
 * the engine, which resends them in order.
 *
 * <p>Thread-safe. The engine may make one more {@link Sender#send} call before it sees a failure,
 * but no more, since failures are reported under the lock. A {@link Fence} returns that extra
 * call's messages to the engine if they would overtake the failed message.
 *
 * @param <M> the broker-specific message type
 */
public final class GroupedSends<M extends GroupedSends.Entry> {
  /** The retry reason of an unsent message that is queued behind a failed message. */
  public static final String FOLLOWS =
      "the message waits behind an earlier message that must be resent";

  /** The destinations with a waiting message or a claimed group, by name. */
  private final Map<String, Destination> destinations = new HashMap<>();

  /** The destinations with a group to claim, in round-robin order. */
  private final Set<Destination> turns = new LinkedHashSet<>();

  /**
   * The groups and destinations that have failed since the last {@link #add}, each with the outcome
   * to report for a message that would overtake the failed one.
   */
  private final Map<Fence, Consumer<Send>> fences = new HashMap<>();

  /**
   * The messages returned to the engine since the last add. When such a message is added again, the
   * engine has seen its failure.
   */
  private final Set<OutboundMessage> returned = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Appends the sends of one {@link Sender#send} call to their groups. */
  public synchronized void add(List<M> entries) {
    // Once this call has returned a group's message to the engine, it must return the group's later
    // messages too, even if their fence is removed during the loop.
    Map<Fence, Consumer<Send>> stopped = new HashMap<>();
    for (M entry : entries) {
      Consumer<Send> fenced = fence(entry, stopped);
      if (fenced != null) {
        fenced.accept(entry.send());
      } else {
        destinations.computeIfAbsent(entry.destination(), Destination::new).add(entry);
      }
    }
    fences.clear();
    if (!returned.isEmpty()) {
      // isEmpty() is checked first, since clear() wipes an identity map's whole table even when the
      // map is empty.
      returned.clear();
    }
  }

  /** Returns the outcome for a message that would overtake a failed one; null for any other. */
  private @Nullable Consumer<Send> fence(M entry, Map<Fence, Consumer<Send>> stopped) {
    if (fences.isEmpty() && stopped.isEmpty()) {
      return null;
    }
    Fence group = new Fence(entry.destination(), entry.group());
    Fence destination = new Fence(entry.destination(), null);
    if (returned.contains(entry.send().message())) {
      fences.remove(group);
      fences.remove(destination);
    }
    Consumer<Send> report =
        fences.containsKey(destination) ? fences.get(destination) : fences.get(group);
    if (report != null) {
      stopped.put(group, report);
    }
    return stopped.get(group);
  }

  /**
   * Claims a group that has messages and no batch in flight. Destinations are served round-robin,
   * as are the groups of each destination.
   *
   * @param capacity how many more batches a destination may start
   * @return null if there is none
   */
  public synchronized @Nullable Group claim(ToIntFunction<String> capacity) {
    for (Destination destination : turns) {
      if (capacity.applyAsInt(destination.name) > 0) {
        return destination.claim();
      }
    }
    return null;
  }

  /**
   * Claims the next group of a destination, for a batch that can hold several groups.
   *
   * @return null if there is no such group, or the condition refuses it
   */
  public synchronized @Nullable Group claim(String destination, Predicate<Group> condition) {
    Destination known = destinations.get(destination);
    return known == null || known.ready.isEmpty() || !condition.test(known.ready.element())
        ? null
        : known.claim();
  }

  /**
   * Returns how many batches of this size could start. It counts only destinations that have an
   * unclaimed group.
   *
   * @param enough the number at which counting may stop
   * @param capacity how many more batches a destination may start
   */
  public synchronized int batches(int size, int enough, ToIntFunction<String> capacity) {
    int batches = 0;
    for (Destination destination : turns) {
      batches +=
          Math.min((destination.waiting + size - 1) / size, capacity.applyAsInt(destination.name));
      if (batches >= enough) {
        break;
      }
    }
    return batches;
  }

  /** Whether the next message of some destination satisfies a condition. */
  public synchronized boolean anyNext(Predicate<M> condition) {
    return turns.stream().anyMatch(next -> condition.test(next.ready.element().entries.element()));
  }

  /** Whether a destination has no waiting message and no claimed group. */
  public synchronized boolean isIdle(String destination) {
    return !destinations.containsKey(destination);
  }

  /**
   * Returns a failed message to the engine, together with the waiting messages of its group. Other
   * groups continue. Call this before the group is released.
   *
   * @param report reports the failed message's outcome
   */
  public synchronized void failGroup(M failed, Runnable report) {
    fences.put(new Fence(failed.destination(), failed.group()), GroupedSends::retryAsFollower);
    returned.add(failed.send().message());
    report.run();
    Destination destination = destinations.get(failed.destination());
    Group group = destination == null ? null : destination.groups.get(failed.group());
    if (group != null) {
      returnAll(group.drain(), GroupedSends::retryAsFollower);
    }
  }

  /**
   * Returns failed messages to the engine, together with the waiting messages of their destination.
   * Call this before their group is released.
   *
   * @param report reports the outcome of each failed message
   * @param reason why the waiting messages are retried
   */
  public synchronized void failDestination(
      String destination, List<M> failed, Consumer<Send> report, String reason) {
    fences.put(new Fence(destination, null), GroupedSends::retryAsFollower);
    returnAll(failed, report);
    returnAll(drain(destination), send -> send.retry(reason));
  }

  /**
   * Reports the messages of a failed call, and all that follow them to their destination, as {@link
   * Send#unavailable}. A retry would count as a response from the broker. Call this before their
   * groups are released.
   */
  public synchronized void unavailable(
      String destination, List<M> failed, BrokerException failure) {
    Consumer<Send> report = send -> send.unavailable(failure);
    fences.put(new Fence(destination, null), report);
    returnAll(failed, report);
    returnAll(drain(destination), report);
  }

  /**
   * Returns all waiting messages to the engine, for {@link Sender#returnUnsent}. No other thread
   * may be filling a batch meanwhile.
   */
  public synchronized void returnUnsent() {
    for (Destination destination : List.copyOf(destinations.values())) {
      if (destination.waiting > 0) {
        failDestination(destination.name, drain(destination.name), Send::unsent, FOLLOWS);
      }
    }
  }

  private static void retryAsFollower(Send send) {
    send.retry(FOLLOWS);
  }

  private void returnAll(List<M> entries, Consumer<Send> report) {
    for (M entry : entries) {
      returned.add(entry.send().message());
      report.accept(entry.send());
    }
  }

  /**
   * Removes and returns all waiting messages of a destination. The caller reports their outcomes.
   */
  public synchronized List<M> drain(String destination) {
    Destination known = destinations.get(destination);
    if (known == null) {
      return List.of();
    }
    List<M> drained = new ArrayList<>();
    known.groups.values().forEach(group -> drained.addAll(group.drain()));
    known.ready.forEach(group -> known.groups.remove(group.key));
    known.ready.clear();
    known.update();
    return drained;
  }

  /** A send, converted to the broker's message format. */
  public interface Entry {
    Send send();

    /** Returns the name of the queue or topic. */
    String destination();

    /** Returns the group's key. Messages with the same destination and group keep their order. */
    Object group();
  }

  /**
   * The waiting messages of one group, oldest first. Only the holder of the claim may remove
   * messages, put them back or release the group.
   */
  public final class Group {
    private final Destination destination;
    private final Object key;
    private final Deque<M> entries = new ArrayDeque<>(4);

    private Group(Destination destination, Object key) {
      this.destination = destination;
      this.key = key;
    }

    public String destination() {
      return destination.name;
    }

    public int size() {
      synchronized (GroupedSends.this) {
        return entries.size();
      }
    }

    /** Returns the oldest message, or null if none waits. */
    public @Nullable M peek() {
      synchronized (GroupedSends.this) {
        return entries.peek();
      }
    }

    /** Removes the oldest message, which must exist. */
    public M remove() {
      synchronized (GroupedSends.this) {
        destination.waiting--;
        return entries.remove();
      }
    }

    /** Puts messages back at the front, in their order, to be batched differently. */
    public void putBack(List<M> removed) {
      synchronized (GroupedSends.this) {
        for (int i = removed.size() - 1; i >= 0; i--) {
          entries.addFirst(removed.get(i));
        }
        destination.waiting += removed.size();
      }
    }

    /** Ends the claim, so that the group's next batch may start. */
    public void release() {
      synchronized (GroupedSends.this) {
        if (entries.isEmpty()) {
          destination.groups.remove(key);
        } else {
          destination.ready.add(this);
        }
        destination.update();
      }
    }

    private List<M> drain() {
      List<M> drained = List.copyOf(entries);
      destination.waiting -= drained.size();
      entries.clear();
      return drained;
    }
  }

  /** The groups of one queue or topic. */
  private final class Destination {
    private final String name;
    private final Map<Object, Group> groups = new HashMap<>();

    /** The unclaimed groups; none is empty. */
    private final Deque<Group> ready = new ArrayDeque<>();

    private int waiting;

    Destination(String name) {
      this.name = name;
    }

    void add(M entry) {
      Group group = groups.get(entry.group());
      if (group == null) {
        group = new Group(this, entry.group());
        groups.put(entry.group(), group);
        ready.add(group);
        update();
      }
      group.entries.add(entry);
      waiting++;
    }

    /** Claims the next group, and moves this destination to the end of the rotation. */
    Group claim() {
      Group group = ready.remove();
      turns.remove(this);
      update();
      return group;
    }

    void update() {
      if (ready.isEmpty()) {
        turns.remove(this);
      } else {
        turns.add(this);
      }
      if (groups.isEmpty()) {
        destinations.remove(name);
      }
    }
  }

  /**
   * A failed group or destination, whose messages the next {@link #add} returns to the engine.
   *
   * @param group null for all groups of the destination
   */
  private record Fence(String destination, @Nullable Object group) {}
}
