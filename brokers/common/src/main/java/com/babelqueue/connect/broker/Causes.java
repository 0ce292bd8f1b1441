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
 * Walks an exception, its causes and their suppressed exceptions, such as the connect failure for
 * each address of a host. Each exception is visited only once, since the suppressed exception of a
 * failed close may have the first failure as its cause. Stateless.
 */
public final class Causes {
  private Causes() {}

  /** Lists the exception, then its causes, then the suppressed exceptions; empty for null. */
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

  /** Returns the last entry of {@link #of}, which is the root cause if nothing was suppressed. */
  public static Throwable last(Throwable failure) {
    List<Throwable> all = of(failure);
    return all.get(all.size() - 1);
  }

  /** Returns the first entry of {@link #of} that has the given type. */
  public static <T extends Throwable> Optional<T> find(@Nullable Throwable failure, Class<T> type) {
    return of(failure).stream().filter(type::isInstance).map(type::cast).findFirst();
  }
}
