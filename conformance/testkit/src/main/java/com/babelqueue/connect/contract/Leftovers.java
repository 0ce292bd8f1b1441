package com.babelqueue.connect.contract;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** Counts the plugins' threads in this JVM, and the clients and tasks on its heap. Immutable. */
final class Leftovers {
  /** A client may keep one object of a kind for the whole JVM, and a pool its last one. */
  private static final int KEPT = 2;

  private static final Pattern HISTOGRAM_ROW =
      Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(\\S+)");
  private static final Pattern CLIENT =
      Pattern.compile(
          "(com\\.babelqueue\\.connect\\.(source|sink|broker)|com\\.azure|software\\.amazon"
              + "|com\\.rabbitmq|org\\.apache\\.pulsar\\.client|org\\.apache\\.qpid\\.jms"
              + "|redis\\.clients)\\.[\\w.]*(Client|Connection|Cnx|Channel|Session|Consumer|Producer"
              + "|Sender|Receiver|TokenManager|Jedis|Pool|Task|Connector|Engine)(Impl|N)?"
              + "|org\\.apache\\.kafka\\.clients\\..*\\.Kafka(AdminClient|Consumer|Producer)");

  /** These pools serve all connectors of a plugin, and have a limit. */
  private static final Pattern SHARED_POOL =
      Pattern.compile("(boundedElastic|parallel|receiverPump|shared)-.*");

  private final Map<String, Integer> before = count();

  /** By name, what there is more of than when this was made. Collects the garbage first. */
  Map<String, Integer> added() {
    Map<String, Integer> added = count();
    added.replaceAll((name, now) -> now - before.getOrDefault(name, 0));
    added.values().removeIf(more -> more <= KEPT);
    return added;
  }

  private static Map<String, Integer> count() {
    Map<String, Integer> counts = new TreeMap<>();
    for (Matcher row = HISTOGRAM_ROW.matcher(histogram()); row.find(); ) {
      if (CLIENT.matcher(row.group(2)).matches()) {
        counts.merge(row.group(2), Integer.valueOf(row.group(1)), Integer::sum);
      }
    }
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      // A thread inherits the loader of the one that started it.
      ClassLoader loader = thread.getContextClassLoader();
      if (loader != null
          && loader.getClass().getSimpleName().equals("PluginClassLoader")
          && !SHARED_POOL.matcher(thread.getName()).matches()) {
        counts.merge(
            "thread " + thread.getName().replaceAll("[\\da-f]*\\d[\\da-f]*", "N"), 1, Integer::sum);
      }
    }
    return counts;
  }

  private static String histogram() {
    try {
      return (String)
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
    } catch (JMException e) {
      throw new IllegalStateException("this JVM gives no histogram of its heap", e);
    }
  }
}
