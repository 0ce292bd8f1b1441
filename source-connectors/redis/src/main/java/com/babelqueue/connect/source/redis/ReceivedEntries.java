package com.babelqueue.connect.source.redis;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows which entries of a stream the task has received and not settled, so that they can be told
 * apart from what the server delivered without our hearing of it, and where a group has to begin
 * that somebody deleted.
 *
 * <p>Thread-safe: a pull thread receives, the engine's thread takes, another one settles.
 */
final class ReceivedEntries {
  /** How far an entry is. */
  enum Stage {
    /** The engine does not have it yet. */
    RECEIVED,
    /** The engine will settle it one way or the other. */
    TAKEN,
    /** It is done, and the server is being told. */
    DONE,
    /** It is to come again. */
    RETURNED
  }

  /** Guarded by this. */
  private final TreeMap<Place, Stage> entries = new TreeMap<>();

  /** The last that was ever received; guarded by this. */
  private @Nullable Place last;

  /** Takes note of an entry; false when the task has it already. */
  synchronized boolean add(String id) {
    Place place = Place.of(id);
    last = last == null || last.compareTo(place) < 0 ? place : last;
    boolean fresh = !has(id);
    if (fresh) {
      entries.put(place, Stage.RECEIVED);
    }
    return fresh;
  }

  /** Whether the task has it. */
  synchronized boolean has(String id) {
    return entries.getOrDefault(Place.of(id), Stage.RETURNED) != Stage.RETURNED;
  }

  synchronized void set(String id, Stage stage) {
    entries.put(Place.of(id), stage);
  }

  /** The server knows that it is done. */
  synchronized void settled(String id) {
    entries.remove(Place.of(id));
  }

  /** Forgets all of a stage: they came again, or will. */
  synchronized void forget(Stage stage) {
    entries.values().removeIf(stage::equals);
  }

  synchronized long count(Stage stage) {
    return entries.values().stream().filter(stage::equals).count();
  }

  /** What is done although the server has not said that it knows. */
  synchronized List<String> doubtful() {
    return entries.entrySet().stream()
        .filter(entry -> entry.getValue() == Stage.DONE)
        .map(Map.Entry::getKey)
        .map(Place::toString)
        .toList();
  }

  /** Behind which entry all lie that are not done; null when none was ever received. */
  synchronized @Nullable String resumeAfter() {
    Place after = entries.isEmpty() ? last : entries.firstKey().previous();
    return after == null ? null : after.toString();
  }

  /**
   * The place of an entry in its stream.
   *
   * @param time the server's, in epoch ms; unsigned, like the number
   * @param number counts the entries of that time
   */
  private record Place(long time, long number) implements Comparable<Place> {
    static Place of(String id) {
      int dash = id.indexOf('-');
      return new Place(
          Long.parseUnsignedLong(id.substring(0, dash)),
          Long.parseUnsignedLong(id.substring(dash + 1)));
    }

    /** The last place before this one, which is not the first. */
    Place previous() {
      return number == 0 ? new Place(time - 1, -1) : new Place(time, number - 1);
    }

    @Override
    public int compareTo(Place other) {
      int byTime = Long.compareUnsigned(time, other.time);
      return byTime == 0 ? Long.compareUnsigned(number, other.number) : byTime;
    }

    @Override
    public String toString() {
      return Long.toUnsignedString(time) + '-' + Long.toUnsignedString(number);
    }
  }
}
