package com.babelqueue.connect.sink;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Divides a sender's parallel calls among its destinations, so that a destination that never
 * responds cannot take them all (SINK-2). Not thread-safe.
 */
public final class CallShares {
  /** How many calls one of several destinations may have for each call that it leaves free. */
  private static final int MAX_USED_PER_FREE = 3;

  private final int limit;
  private final boolean fixed;

  /** The number of calls in flight, for each destination that has any. */
  private final Map<String, Integer> calls = new HashMap<>();

  private int total;

  /** The first destination that had a call; null before that. */
  private @Nullable String first;

  private boolean several;

  /**
   * Creates the shares of a sender without calls.
   *
   * @param limit the most calls in flight
   * @param fixed whether the settings name a single destination, which may then use all calls
   */
  public CallShares(int limit, boolean fixed) {
    this.limit = limit;
    this.fixed = fixed;
  }

  /**
   * Returns how many more calls a destination may start now. A destination that has been the only
   * one so far leaves just one call free.
   */
  public int available(String destination) {
    int free = limit - total;
    if (fixed || free == 0) {
      return free;
    }
    int own = calls.getOrDefault(destination, 0);
    int share =
        several ? Math.floorDiv(MAX_USED_PER_FREE * free - own, MAX_USED_PER_FREE + 1) : free - 1;
    return Math.max(own == 0 ? 1 : 0, share);
  }

  public boolean hasFreeCall() {
    return total < limit;
  }

  public boolean hasCalls(String destination) {
    return calls.containsKey(destination);
  }

  public void begin(String destination) {
    first = first == null ? destination : first;
    several = several || !first.equals(destination);
    calls.merge(destination, 1, Integer::sum);
    total++;
  }

  public void end(String destination) {
    calls.computeIfPresent(destination, (name, count) -> count == 1 ? null : count - 1);
    total--;
  }
}
