package com.babelqueue.connect.source.rabbitmq;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks one channel's unsettled delivery tags, to settle them in few frames. AMQP's {@code
 * multiple} covers every unsettled tag up to the named tag, so it is used only if all those tags
 * are being settled.
 *
 * <p>Owned by the engine's thread.
 */
final class DeliveryTags {
  private final NavigableSet<Long> unsettled = new TreeSet<>();

  /**
   * The tags below {@link #highest} whose messages never reached the engine, as when their bodies
   * were dropped. Those messages are still unsettled, so no {@code multiple} frame may cover them.
   */
  private final NavigableSet<Long> gaps = new TreeSet<>();

  private long highest;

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

  /**
   * Removes a tag that is settled individually; returns false if the tag was not among the
   * unsettled tags.
   */
  boolean remove(long tag) {
    return unsettled.remove(tag);
  }

  int size() {
    return unsettled.size();
  }

  /**
   * Removes tags, and returns the fewest frames that safely settle them. Ignores tags that are not
   * unsettled.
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

  /** A frame that settles one tag or, with {@code multiple}, all unsettled tags up to it. */
  record Frame(long tag, boolean multiple) {}
}
