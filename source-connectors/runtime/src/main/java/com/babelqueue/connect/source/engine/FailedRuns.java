package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BoundedMap;
import java.util.Map;

/**
 * Remembers, in the worker's memory, the tasks whose last run ended before Connect had reported all
 * its records, as after a record that failed the task. Connect tells a restarted task nothing about
 * that. Thread-safe.
 */
final class FailedRuns {
  /** How many tasks are remembered. The task that failed longest ago is forgotten first. */
  private static final int REMEMBERED = 10_000;

  /** The hash of each task's settings in that run, by the task's name. */
  private static final Map<String, Integer> SETTINGS = BoundedMap.byUse(REMEMBERED);

  private FailedRuns() {}

  static void add(String task, int settingsHash) {
    synchronized (SETTINGS) {
      SETTINGS.put(task, settingsHash);
    }
  }

  /** Forgets the task's last run, and returns whether it failed with these settings. */
  static boolean remove(String task, int settingsHash) {
    synchronized (SETTINGS) {
      return Integer.valueOf(settingsHash).equals(SETTINGS.remove(task));
    }
  }
}
