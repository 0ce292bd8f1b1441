package com.babelqueue.connect.source;

import com.babelqueue.connect.config.NameList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Distinguishes the queues that a connector names from those that its wildcards match, since a
 * receiver gets both in one list. A receiver may create a named queue, but never a queue that a
 * wildcard matched (SOURCE-11). Stateless.
 */
public final class NamedQueues {
  /** The internal setting in which a task with wildcards lists its named queues. */
  public static final String KEY = "task.named.queues";

  private NamedQueues() {}

  static Map<String, String> addTo(Map<String, String> props, List<String> names) {
    Map<String, String> noted = new HashMap<>(props);
    noted.put(KEY, NameList.join(names));
    return noted;
  }

  /** Whether a task's queues include the matches of a wildcard. */
  public static boolean hasWildcard(SourceConfig task) {
    return task.originals().containsKey(KEY);
  }

  /** Whether a task reads this queue only because a wildcard matches it. */
  public static boolean isMatch(SourceConfig task, String queue) {
    return task.originals().get(KEY) instanceof String names
        && !NameList.split(names).contains(queue);
  }
}
