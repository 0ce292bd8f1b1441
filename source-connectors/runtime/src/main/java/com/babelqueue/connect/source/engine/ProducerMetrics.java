package com.babelqueue.connect.source.engine;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Reads the metrics of Connect's producer over JMX. A task cannot access that producer or its
 * settings, but the metrics are in the same JVM. Stateless.
 */
final class ProducerMetrics {
  private static final String PRODUCER = "kafka.producer:type=producer-metrics,client-id=";

  /** The producer's totals since its start; NaN if unknown. */
  record Totals(double requests, double bufferWaitNanos) {}

  private ProducerMetrics() {}

  static Totals totals(String task) {
    return new Totals(read(task, "request-total"), read(task, "bufferpool-wait-time-ns-total"));
  }

  /** How long batches have lately waited to be sent; NaN if unknown. */
  static double queueNanos(String task) {
    return read(task, "record-queue-time-avg") * 1e6;
  }

  /** How often Kafka has refused a batch as too large; 0 if unknown. */
  static long batchSplits(String task) {
    return (long) read(task, "batch-split-total");
  }

  /** How long Kafka has lately taken to respond; NaN if unknown. */
  static double requestNanos(String task) {
    return read(task, "request-latency-avg") * 1e6;
  }

  /**
   * Reads a metric; NaN if the producer has a custom {@code client.id} or does not report to JMX.
   *
   * @param task the connector's name, a dash and the task's number
   */
  private static double read(String task, String metric) {
    String client = "connector-producer-" + task;
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    try {
      // Kafka quotes a client id in an MBean name only if the id has unusual characters.
      ObjectName name = new ObjectName(PRODUCER + ObjectName.quote(client));
      if (!server.isRegistered(name)) {
        name = new ObjectName(PRODUCER + client);
      }
      return server.getAttribute(name, metric) instanceof Number value
          ? value.doubleValue()
          : Double.NaN;
    } catch (JMException e) {
      return Double.NaN;
    }
  }
}
