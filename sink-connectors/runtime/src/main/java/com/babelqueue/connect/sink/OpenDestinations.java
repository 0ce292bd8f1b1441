package com.babelqueue.connect.sink;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Limits the producers or links that a sender keeps open. Stateless. */
public final class OpenDestinations {
  /** The limit of each task. It is exceeded only while all have messages in flight. */
  public static final int LIMIT = 1_000;

  private OpenDestinations() {}

  /**
   * Removes idle entries until no more than {@code keep} are left, and returns them to be closed.
   *
   * <p>The choice is random. If records name slightly too many destinations in turn, the least
   * recently used one is always the next to be needed, so every message would reopen one.
   */
  public static <K, V> List<V> evict(Map<K, V> open, int keep, Predicate<V> isIdle) {
    if (open.size() <= keep) {
      return List.of();
    }
    List<K> idle = new ArrayList<>();
    open.forEach((key, value) -> {
      if (isIdle.test(value)) {
        idle.add(key);
      }
    });
    Collections.shuffle(idle);
    return idle.stream().limit(open.size() - keep).map(open::remove).toList();
  }
}
