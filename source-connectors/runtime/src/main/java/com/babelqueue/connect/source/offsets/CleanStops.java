package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.broker.BoundedMap;
import java.util.Map;

/**
 * The stored offsets of which a task of this worker has acknowledged every message before it
 * stopped. Connect lets a stopping task store nothing, so a next task on another worker has only
 * the offset to go by. Any thread; guarded by its map.
 */
final class CleanStops {
  /** Queues; the one that was stopped longest ago is forgotten first. */
  private static final int REMEMBERED = 10_000;

  private static final Map<Queue, Mark> LAST = BoundedMap.byUse(REMEMBERED);

  private CleanStops() {}

  static void add(String connector, String queue, StoredOffset offset) {
    synchronized (LAST) {
      LAST.put(new Queue(connector, queue), Mark.of(offset));
    }
  }

  static boolean contains(String connector, String queue, StoredOffset offset) {
    synchronized (LAST) {
      return Mark.of(offset).equals(LAST.get(new Queue(connector, queue)));
    }
  }

  private record Queue(String connector, String name) {}

  private record Mark(long start, long written, int messages) {
    static Mark of(StoredOffset offset) {
      return new Mark(
          offset.start(), offset.written().toEpochMilli(), offset.messages().hashCode());
    }
  }
}
