package com.babelqueue.connect.source;

import org.jspecify.annotations.Nullable;

/**
 * One of the tasks that read a queue. Readers are numbered per queue, independently of task ids. So
 * after a reassignment, the task that gets a reader number finds the state that the broker keeps
 * for that number.
 *
 * @param number the reader's index, from 0
 * @param count how many tasks read the queue
 */
public record QueueReader(int number, int count) {
  /**
   * The internal setting with the number of tasks, which the connector sets if there are wildcards.
   */
  static final String TASKS = "task.count";

  /**
   * The hash multiplier, chosen so that names like q1, q2, q3 spread evenly over any number of
   * tasks.
   */
  private static final int SPREAD = 1_000_003;

  /**
   * Returns this task's reader number for a queue, for connectors with wildcards. The assignment
   * depends only on the queue's name, so a new queue reassigns no other queue, and tasks need not
   * agree on a listing.
   *
   * @return null if only other tasks read the queue
   */
  public static @Nullable QueueReader of(String queue, SourceConfig task) {
    int tasks = Integer.parseInt(task.originalsStrings().getOrDefault(TASKS, "1"));
    int first = Math.floorMod(queue.chars().reduce(0, (hash, c) -> hash * SPREAD + c), tasks);
    int number = Math.floorMod(task.taskId() - first, tasks);
    int count = Math.min(tasks, SourceConfig.CONSUMERS_PER_QUEUE.of(task));
    return number < count ? new QueueReader(number, count) : null;
  }

  static QueueReader parse(String text) {
    int slash = text.indexOf('/');
    return new QueueReader(
        Integer.parseInt(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
  }

  @Override
  public String toString() {
    return number + "/" + count;
  }
}
