package com.babelqueue.connect.source;

import java.util.List;
import java.util.Set;

/** The difference between the queues that a receiver reads and those that it is to read. */
public record QueueChange(List<String> added, List<String> dropped) {

  public static QueueChange between(List<String> before, List<String> after) {
    return new QueueChange(without(after, before), without(before, after));
  }

  private static List<String> without(List<String> queues, List<String> others) {
    Set<String> excluded = Set.copyOf(others);
    return queues.stream().filter(queue -> !excluded.contains(queue)).toList();
  }
}
