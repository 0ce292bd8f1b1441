package com.babelqueue.connect.broker.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers and names a connector's tasks. Stateless. */
public final class TaskSettings {
  private TaskSettings() {}

  /** A task's name in logs, thread names and client names, such as {@code orders-0}. */
  public static String name(BridgeConfig task) {
    return task.connectorName() + "-" + task.taskId();
  }

  public static List<Map<String, String>> numbered(Map<String, String> settings, int tasks) {
    List<Map<String, String>> all = new ArrayList<>();
    for (int i = 0; i < tasks; i++) {
      all.add(new HashMap<>(settings));
      all.get(i).put(BridgeConfig.TASK_ID, Integer.toString(i));
    }
    return all;
  }
}
