package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.broker.BoundedMap;
import java.util.Map;

/**
 * Remembers, in the worker's memory, each queue's last offset if all messages that it lists were
 * acknowledged when the task stopped. A stopping task cannot store another offset, so only a
 * successor on the same worker can learn that these messages are gone. Thread-safe.
 */
final class CleanStops {
  /** How many queues are remembered. The queue that was stopped longest ago is forgotten first. */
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
