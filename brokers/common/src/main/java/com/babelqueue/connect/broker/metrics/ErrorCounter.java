package com.babelqueue.connect.broker.metrics;

import java.lang.management.ManagementFactory;
import java.util.OptionalLong;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Reads one of the counters that Connect keeps for a task. These counters are the only sign of some
 * failures (CONNECT-5, CONNECT-17), and of records that a sink's transforms drop. Thread-safe.
 */
public final class ErrorCounter {
  private final String group;

  private final String connector;
  private final int task;
  private final String attribute;

  /** The name of Connect's MBean; null until it is found. */
  private volatile @Nullable ObjectName counters;

  /**
   * Creates a reader for a counter of {@code task-error-metrics}, named as in Kafka's
   * documentation.
   */
  public ErrorCounter(String connector, int task, String attribute) {
    this("task-error-metrics", connector, task, attribute);
  }

  /** Creates a reader for a metric of any group, such as {@code sink-task-metrics}. */
  public ErrorCounter(String group, String connector, int task, String attribute) {
    this.group = group;
    this.connector = connector;
    this.task = task;
    this.attribute = attribute;
  }

  /** Whether this worker has a JMX reporter. Works before any task has started. */
  public static boolean workerHasJmx() {
    try {
      return ManagementFactory.getPlatformMBeanServer()
          .isRegistered(new ObjectName("kafka.connect:type=connect-worker-metrics"));
    } catch (JMException e) {
      return false;
    }
  }

  /** Returns the counter's value; empty if JMX does not show it, as without a JMX reporter. */
  public OptionalLong count() {
    return value() instanceof Number count
        ? OptionalLong.of(count.longValue())
        : OptionalLong.empty();
  }

  /** The metric's value, of any type; null if JMX does not show it. */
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
