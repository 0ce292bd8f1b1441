package com.babelqueue.connect.broker.idempotency;

import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Stores a limited number of ids in the task's memory, evicting the oldest first. Never fails. Used
 * only by the thread that owns its deduplicator.
 */
final class MemoryStore implements IdempotencyStore {
  private static final EscapingLogger LOG = EscapingLogger.of(MemoryStore.class);

  private final long ttl;
  private final int maxEntries;
  private final LongSupplier ticker;

  /** The time in ns at which each id was stored, oldest first. */
  private final Map<String, Long> storedAt = new LinkedHashMap<>();

  private long evicted;

  /**
   * @param ttl how long an id is remembered
   * @param maxEntries at least 1
   * @param ticker nanoseconds from an arbitrary origin, such as {@link System#nanoTime}
   */
  MemoryStore(Duration ttl, int maxEntries, LongSupplier ticker) {
    this.ttl = ttl.toNanos();
    this.maxEntries = maxEntries;
    this.ticker = ticker;
  }

  @Override
  public Set<String> seen(Collection<String> ids) {
    removeExpired();
    Set<String> seen = new HashSet<>();
    for (String id : ids) {
      if (storedAt.containsKey(id)) {
        seen.add(id);
      }
    }
    return seen;
  }

  @Override
  public void remember(Collection<String> ids) {
    removeExpired();
    long now = ticker.getAsLong();
    for (String id : ids) {
      storedAt.remove(id);
      storedAt.put(id, now);
    }
    Iterator<Long> oldest = storedAt.values().iterator();
    for (int excess = storedAt.size() - maxEntries; excess > 0; excess--) {
      long age = now - oldest.next();
      oldest.remove();
      if (evicted++ == 0) {
        LOG.warn(
            "The idempotency store is full with {} ids and evicts them after {} s instead "
                + "of {} s, so later duplicates pass undetected (see the metric "
                + "IdempotencyEvictions). Raise idempotency.max.entries, lower "
                + "idempotency.ttl.ms or set idempotency.store=redis",
            maxEntries,
            Duration.ofNanos(age).toSeconds(),
            Duration.ofNanos(ttl).toSeconds());
      }
    }
  }

  @Override
  public long evicted() {
    return evicted;
  }

  private void removeExpired() {
    long now = ticker.getAsLong();
    Iterator<Long> oldest = storedAt.values().iterator();
    while (oldest.hasNext() && now - oldest.next() >= ttl) {
      oldest.remove();
    }
  }

  @Override
  public void forget(String id) {
    storedAt.remove(id);
  }

  @Override
  public void close() {
    storedAt.clear();
  }
}
