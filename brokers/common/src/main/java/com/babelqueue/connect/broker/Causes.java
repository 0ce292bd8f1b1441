package com.babelqueue.connect.broker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a client's exception consists of: itself, its causes, and what was suppressed for them, such
 * as why each address of a host failed. What a failed close suppresses may have the first failure
 * for its cause, so nothing is looked at twice. Stateless.
 */
public final class Causes {
  private Causes() {}

  /**
   * Lists them, causes before what was suppressed.
   *
   * @param failure null has none
   */
  public static List<Throwable> of(@Nullable Throwable failure) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Throwable> all = new ArrayList<>();
    Deque<Throwable> next = new ArrayDeque<>();
    for (Throwable at = failure; at != null; at = next.poll()) {
      if (seen.add(at)) {
        all.add(at);
        Collections.addAll(next, at.getSuppressed());
        if (at.getCause() != null) {
          next.addFirst(at.getCause());
        }
      }
    }
    return all;
  }

  /** The last in the order of {@link #of}, which is the root cause if nothing was suppressed. */
  public static Throwable last(Throwable failure) {
    List<Throwable> all = of(failure);
    return all.get(all.size() - 1);
  }

  /** The first of a type. */
  public static <T extends Throwable> Optional<T> find(@Nullable Throwable failure, Class<T> type) {
    return of(failure).stream().filter(type::isInstance).map(type::cast).findFirst();
  }
}
