package com.babelqueue.connect.source.rabbitmq;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The delivery tags of one channel that are out and not settled, which decides how many of them one
 * frame may settle: AMQP's {@code multiple} means every unsettled tag up to the one named, so it
 * may be used only while all of those are meant.
 *
 * <p>Owned by the engine's thread.
 */
final class DeliveryTags {
  private final NavigableSet<Long> unsettled = new TreeSet<>();

  /**
   * The tags below {@link #highest} that were not added, since the bodies of their messages were
   * dropped. They are unsettled for the broker, so no frame may span them.
   */
  private final NavigableSet<Long> gaps = new TreeSet<>();

  private long highest;

  /** Takes note of a delivery. */
  void add(long tag) {
    if (tag < highest) {
      gaps.remove(tag);
    }
    while (highest < tag) {
      if (++highest < tag) {
        gaps.add(highest);
      }
    }
    unsettled.add(tag);
  }

  /** Forgets a tag that is settled by itself; false when it is not out. */
  boolean remove(long tag) {
    return unsettled.remove(tag);
  }

  /** How many are out. */
  int size() {
    return unsettled.size();
  }

  /**
   * Takes tags out and says how to tell the broker in as few frames as are safe. Tags that are not
   * out are left out.
   */
  List<Frame> settle(Collection<Long> tags) {
    Set<Long> meant = new HashSet<>(tags);
    long contiguous = gaps.isEmpty() ? highest : gaps.first();
    long upTo = 0;
    int covered = 0;
    while (!unsettled.isEmpty()
        && unsettled.first() <= contiguous
        && meant.remove(unsettled.first())) {
      upTo = unsettled.pollFirst();
      covered++;
    }
    List<Frame> frames = new ArrayList<>();
    if (covered > 0) {
      frames.add(new Frame(upTo, covered > 1));
    }
    for (Long tag : new TreeSet<>(meant)) {
      if (unsettled.remove(tag)) {
        frames.add(new Frame(tag, false));
      }
    }
    return frames;
  }

  /** Settles one tag, or with {@code multiple} every unsettled one up to it. */
  record Frame(long tag, boolean multiple) {}
}
