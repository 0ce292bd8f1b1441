package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.source.QueueReader;
import com.babelqueue.connect.source.SourceConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Assigns a connector's named queues to its tasks. Stateless. */
public final class QueueShares {
  private QueueShares() {}

  /**
   * Returns the tasks' settings, with the queues assigned round-robin. One task reads each queue,
   * which keeps its order, unless {@link SourceConfig#CONSUMERS_PER_QUEUE} allows more.
   *
   * @param settings the connector's settings, which each task gets too
   */
  public static List<Map<String, String>> deal(
      List<String> queues, int maxTasks, SourceConfig config, Map<String, String> settings) {
    int consumers = SourceConfig.CONSUMERS_PER_QUEUE.of(config);
    int tasks = Math.min(maxTasks, queues.size() * consumers);
    List<List<String>> shares = new ArrayList<>();
    for (int i = 0; i < tasks; i++) {
      shares.add(new ArrayList<>());
    }
    int next = 0;
    for (String queue : queues) {
      // Assign the queue to consecutive tasks. With too few tasks, the same task comes up again.
      for (int i = 0; i < consumers; i++) {
        List<String> share = shares.get(next++ % tasks);
        if (!share.contains(queue)) {
          share.add(queue);
        }
      }
    }
    List<Map<String, String>> configs = TaskSettings.numbered(settings, tasks);
    for (int i = 0; i < tasks; i++) {
      Map<String, String> task = configs.get(i);
      String share = NameList.join(shares.get(i));
      task.put(config.queuesSetting(), share);
      task.put(SourceConfig.TASK_SHARE + config.queuesSetting(), share);
      task.put(SourceConfig.TASK_READERS, readers(shares, i));
    }
    return configs;
  }

  /** Returns a task's settings reduced to these queues, each of which keeps its reader number. */
  static Map<String, String> only(SourceConfig task, List<String> queues) {
    Map<String, String> settings = new HashMap<>(task.originalsStrings());
    settings.put(SourceConfig.TASK_SHARE + task.queuesSetting(), NameList.join(queues));
    List<String> all = task.queues();
    settings.computeIfPresent(
        SourceConfig.TASK_READERS,
        (key, readers) -> {
          String[] each = readers.split(",", -1);
          return queues.stream()
              .map(queue -> each[all.indexOf(queue)])
              .collect(Collectors.joining(","));
        });
    return settings;
  }

  private static String readers(List<List<String>> shares, int task) {
    return shares.get(task).stream()
        .map(queue -> new QueueReader(count(shares.subList(0, task), queue), count(shares, queue)))
        .map(QueueReader::toString)
        .collect(Collectors.joining(","));
  }

  private static int count(List<List<String>> shares, String queue) {
    return (int) shares.stream().filter(share -> share.contains(queue)).count();
  }
}
