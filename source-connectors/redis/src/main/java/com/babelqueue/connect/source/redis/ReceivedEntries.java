package com.babelqueue.connect.source.redis;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the entries of a stream that the task has received and not settled. Any other pending
 * entry of this consumer is a delivery whose response was lost. The ids also show where a deleted
 * group must restart.
 *
 * <p>Thread-safe: a pull thread receives, the engine's thread takes, a third thread settles.
 */
final class ReceivedEntries {

  enum Stage {
    /** Received from the server, but not yet passed to the engine. */
    RECEIVED,
    /** Passed to the engine, which will settle it. */
    TAKEN,
    /** Being acknowledged; the server has not confirmed that yet. */
    DONE,
    /** Released for redelivery. */
    RETURNED
  }

  /** The stage of each unsettled entry; guarded by this. */
  private final TreeMap<EntryId, Stage> entries = new TreeMap<>();

  /** The highest id ever received; guarded by this. */
  private @Nullable EntryId last;

  /** Records a received entry; false if the task already has it. */
  synchronized boolean add(String id) {
    EntryId entryId = EntryId.of(id);
    last = last == null || last.compareTo(entryId) < 0 ? entryId : last;
    boolean fresh = !has(id);
    if (fresh) {
      entries.put(entryId, Stage.RECEIVED);
    }
    return fresh;
  }

  /** Whether the task has this entry and has not released it. */
  synchronized boolean has(String id) {
    return entries.getOrDefault(EntryId.of(id), Stage.RETURNED) != Stage.RETURNED;
  }

  synchronized void set(String id, Stage stage) {
    entries.put(EntryId.of(id), stage);
  }

  synchronized void settled(String id) {
    entries.remove(EntryId.of(id));
  }

  /** Forgets all entries in a stage, since they were or will be redelivered. */
  synchronized void forget(Stage stage) {
    entries.values().removeIf(stage::equals);
  }

  synchronized long count(Stage stage) {
    return entries.values().stream().filter(stage::equals).count();
  }

  /** The ids of entries whose acknowledgement is unconfirmed. */
  synchronized List<String> doubtful() {
    return entries.entrySet().stream()
        .filter(entry -> entry.getValue() == Stage.DONE)
        .map(Map.Entry::getKey)
        .map(EntryId::toString)
        .toList();
  }

  /**
   * Returns the id just before the oldest unsettled entry, or else the last id received; null if
   * none.
   */
  synchronized @Nullable String resumeAfter() {
    EntryId after = entries.isEmpty() ? last : entries.firstKey().previous();
    return after == null ? null : after.toString();
  }

  /**
   * The id of a stream entry.
   *
   * @param time the server's time in epoch ms; unsigned
   * @param number the sequence number within that millisecond; unsigned
   */
  private record EntryId(long time, long number) implements Comparable<EntryId> {
    static EntryId of(String id) {
      int dash = id.indexOf('-');
      return new EntryId(
          Long.parseUnsignedLong(id.substring(0, dash)),
          Long.parseUnsignedLong(id.substring(dash + 1)));
    }

    /** Returns the greatest id below this id. Do not call it on 0-0. */
    EntryId previous() {
      return number == 0 ? new EntryId(time - 1, -1) : new EntryId(time, number - 1);
    }

    @Override
    public int compareTo(EntryId other) {
      int byTime = Long.compareUnsigned(time, other.time);
      return byTime == 0 ? Long.compareUnsigned(number, other.number) : byTime;
    }

    @Override
    public String toString() {
      return Long.toUnsignedString(time) + '-' + Long.toUnsignedString(number);
    }
  }
}
