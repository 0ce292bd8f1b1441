package com.babelqueue.connect.broker;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that drops its oldest entry when it would exceed a limit. Not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1L;

  private final int limit;

  private BoundedMap(int limit, boolean accessOrder) {
    super(16, 0.75f, accessOrder);
    this.limit = limit;
  }

  /** Returns a map that drops the earliest added entry. */
  public static <K, V> Map<K, V> byInsertion(int limit) {
    return new BoundedMap<>(limit, false);
  }

  /** Returns a map that drops the least recently used entry. */
  public static <K, V> Map<K, V> byUse(int limit) {
    return new BoundedMap<>(limit, true);
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > limit;
  }
}
