package com.babelqueue.connect.harness;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads what a task shows over JMX. Any thread. */
public final class TaskCounters {
  private final ObjectName task;

  private TaskCounters(ObjectName task) {
    this.task = task;
  }

  /**
   * The counters of a connector's only task, in this JVM's worker unless a method takes another.
   */
  public static TaskCounters of(String connector) {
    return of("source", connector);
  }

  /** The same of a sink. */
  public static TaskCounters ofSink(String connector) {
    return of("sink", connector);
  }

  private static TaskCounters of(String side, String connector) {
    try {
      return new TaskCounters(
          new ObjectName(
              "babelqueue.connect:type=" + side + "-task,connector=" + connector + ",task=0"));
    } catch (JMException e) {
      throw new IllegalArgumentException(connector, e);
    }
  }

  /** An attribute; it fails where the task does not run. */
  public Object get(String attribute) {
    try {
      return ManagementFactory.getPlatformMBeanServer().getAttribute(task, attribute);
    } catch (JMException e) {
      throw new IllegalStateException(task + " shows no " + attribute, e);
    }
  }

  /** An attribute of the task in a worker's own process. */
  @SuppressWarnings("BanJNDI") // The address is that of the test's own child process.
  public Object get(ConnectWorkerProcess worker, String attribute) {
    try (JMXConnector jmx = JMXConnectorFactory.connect(localAgentOf(worker))) {
      return jmx.getMBeanServerConnection().getAttribute(task, attribute);
    } catch (IOException | JMException | AttachNotSupportedException e) {
      throw new IllegalStateException(task + " shows no " + attribute, e);
    }
  }

  private static JMXServiceURL localAgentOf(ConnectWorkerProcess worker)
      throws IOException, AttachNotSupportedException {
    VirtualMachine attached = VirtualMachine.attach(Long.toString(worker.pid()));
    try {
      return new JMXServiceURL(attached.startLocalManagementAgent());
    } finally {
      attached.detach();
    }
  }

  /** An attribute that counts by topic. */
  public Map<String, Long> byTopic(String attribute) {
    Map<String, Long> counts = new TreeMap<>();
    for (Object row : ((TabularData) get(attribute)).values()) {
      CompositeData entry = (CompositeData) row;
      counts.put((String) entry.get("key"), (Long) entry.get("value"));
    }
    return counts;
  }
}
