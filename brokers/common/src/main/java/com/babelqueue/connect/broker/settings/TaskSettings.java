package com.babelqueue.connect.broker.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What a connector gives its tasks where all have the same settings. Stateless. */
@NullMarked
public final class TaskSettings {
  private TaskSettings() {}

  /** A copy for each task, with its number. */
  public static List<Map<String, String>> numbered(Map<String, String> settings, int tasks) {
    List<Map<String, String>> all = new ArrayList<>();
    for (int i = 0; i < tasks; i++) {
      all.add(new HashMap<>(settings));
      all.get(i).put(BridgeConfig.TASK_ID, Integer.toString(i));
    }
    return all;
  }
}
