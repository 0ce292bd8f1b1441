package com.babelqueue.connect.broker.metrics;

import java.lang.management.ManagementFactory;
import java.util.OptionalLong;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Reads one of the counters that Connect keeps for a task. They are its only word on some failures
 * (CONNECT-5, CONNECT-17), and on what a sink's transforms drop. Any thread.
 */
public final class ErrorCounter {
  private final String group;

  private final String connector;
  private final int task;
  private final String attribute;

  /** Null until it is found. */
  private volatile @Nullable ObjectName counters;

  /** Takes the counter's name as Kafka's documentation gives it. */
  public ErrorCounter(String connector, int task, String attribute) {
    this("task-error-metrics", connector, task, attribute);
  }

  /** The same for another group than the errors, such as {@code sink-task-metrics}. */
  public ErrorCounter(String group, String connector, int task, String attribute) {
    this.group = group;
    this.connector = connector;
    this.task = task;
    this.attribute = attribute;
  }

  /** Whether this worker has a JMX reporter, which can be asked before it has a task. */
  public static boolean workerHasJmx() {
    try {
      return ManagementFactory.getPlatformMBeanServer()
          .isRegistered(new ObjectName("kafka.connect:type=connect-worker-metrics"));
    } catch (JMException e) {
      return false;
    }
  }

  /** Empty where the worker has no JMX reporter. */
  public OptionalLong count() {
    return value() instanceof Number count
        ? OptionalLong.of(count.longValue())
        : OptionalLong.empty();
  }

  /** The metric's value, of any type; null where the worker has no JMX reporter. */
  @Nullable Object value() {
    try {
      MBeanServer server = ManagementFactory.getPlatformMBeanServer();
      ObjectName name = counters;
      if (name == null) {
        // Kafka quotes a name only where it has unusual characters.
        name = named(ObjectName.quote(connector));
        name = server.isRegistered(name) ? name : named(connector);
        if (!server.isRegistered(name)) {
          return null;
        }
        counters = name;
      }
      return server.getAttribute(name, attribute);
    } catch (JMException | RuntimeException e) {
      return null;
    }
  }

  private ObjectName named(String name) throws JMException {
    return new ObjectName("kafka.connect:type=" + group + ",connector=" + name + ",task=" + task);
  }
}
