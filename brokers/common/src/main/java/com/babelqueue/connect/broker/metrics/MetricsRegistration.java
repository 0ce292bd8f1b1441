package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.logging.PrintableText;
import java.lang.management.ManagementFactory;
import java.lang.ref.Cleaner;
import java.lang.ref.Cleaner.Cleanable;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Publishes a task's metrics over JMX while it runs. A failed task's metrics stay until the task is
 * deleted, or restarted on any worker. A failed registration is only logged: metrics never affect
 * messages.
 */
public final class MetricsRegistration implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(MetricsRegistration.class);

  /** Matches the values that Kafka leaves unquoted in its MBean names. */
  private static final Pattern PLAIN = Pattern.compile("[\\w-%. \t]*");

  /** The metrics registered under each name, since an MBean server does not reveal their owner. */
  private static final Map<ObjectName, Object> REGISTERED = new ConcurrentHashMap<>();

  /**
   * Unregisters a failed task's metrics when the task is garbage collected, since Connect does not
   * tell a failed task that it was deleted or moved.
   */
  private static final Cleaner CLEANER = Cleaner.create();

  private final Object metrics;
  private final Cleanable removal;

  private MetricsRegistration(Object metrics, Runnable removal) {
    this.metrics = metrics;
    this.removal = CLEANER.register(this, removal);
  }

  /**
   * Registers metrics until the registration is closed.
   *
   * @param type the MBean type, such as {@code source-task}
   * @param connector the connector's name
   * @param task the task's number
   * @param metrics an MXBean
   */
  public static MetricsRegistration of(String type, String connector, int task, Object metrics) {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    try {
      ObjectName name =
          new ObjectName(
              "babelqueue.connect:type="
                  + type
                  + ",connector="
                  + quoted(PrintableText.of(connector))
                  + ",task="
                  + task);
      // A cancelled task may still hold the name; the newer task replaces it.
      if (server.isRegistered(name)) {
        server.unregisterMBean(name);
      }
      server.registerMBean(metrics, name);
      REGISTERED.put(name, metrics);
      return new MetricsRegistration(metrics, () -> remove(server, name, metrics));
    } catch (JMException e) {
      LOG.warn(
          "Cannot register the JMX metrics of task {} of {}; the task keeps running",
          task,
          connector,
          e);
      return new MetricsRegistration(metrics, () -> {});
    }
  }

  /**
   * Returns a connector's metrics of one type, by task number, as registered through this plugin.
   */
  public static <T> SortedMap<Integer, T> shown(String connector, Class<T> type) {
    String wanted = quoted(PrintableText.of(connector));
    SortedMap<Integer, T> found = new TreeMap<>();
    REGISTERED.forEach((name, metrics) -> {
      if (type.isInstance(metrics) && wanted.equals(name.getKeyProperty("connector"))) {
        found.put(Integer.valueOf(name.getKeyProperty("task")), type.cast(metrics));
      }
    });
    return found;
  }

  /** Quotes a name as Connect does, so that one pattern matches both Connect's MBeans and ours. */
  private static String quoted(String connector) {
    return PLAIN.matcher(connector).matches() ? connector : ObjectName.quote(connector);
  }

  @Override
  public void close() {
    if (!(metrics instanceof TaskState state && state.hasFailed())) {
      removal.clean();
    }
  }

  private static void remove(MBeanServer server, ObjectName name, Object metrics) {
    try {
      if (REGISTERED.remove(name, metrics)) {
        server.unregisterMBean(name);
      }
    } catch (JMException e) {
      LOG.debug("Metrics {} were already unregistered", name, e);
    }
  }
}
