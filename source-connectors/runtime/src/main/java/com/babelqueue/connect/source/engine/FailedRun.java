package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.source.Delivery;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a task's run leaves in the worker's memory for its next run, since Connect tells a restarted
 * task nothing about a failure. Immutable, and the static methods are thread-safe.
 *
 * @param settingsHash the hash of the run's settings
 * @param namespace the virtual host that those settings name
 * @param queues the queues that they name
 * @param nearLimit whether the run had messages that further failures would soon cost their last
 *     deliveries
 * @param kept the messages that the next run must write before it receives; see {@link
 *     KeptMessages}
 */
record FailedRun(
    int settingsHash,
    String namespace,
    List<String> queues,
    boolean nearLimit,
    MessageHistory history,
    List<Delivery> kept) {
  /** How many tasks are remembered. The task that failed longest ago is forgotten first. */
  private static final int REMEMBERED = 10_000;

  private static final Map<String, FailedRun> BY_TASK = BoundedMap.byUse(REMEMBERED);

  /** Removes and returns the task's last run on this worker; null if none has failed. */
  static @Nullable FailedRun take(String task) {
    synchronized (BY_TASK) {
      return BY_TASK.remove(task);
    }
  }

  /** Leaves this run for the next, together with any kept messages that no run has taken yet. */
  void leave(String task) {
    synchronized (BY_TASK) {
      BY_TASK.merge(task, this, (earlier, later) -> later.after(earlier));
    }
  }

  private FailedRun after(FailedRun earlier) {
    List<Delivery> all = Stream.concat(earlier.kept.stream(), kept.stream()).toList();
    return new FailedRun(
        settingsHash, namespace, queues, nearLimit || earlier.nearLimit, history, all);
  }
}
