package com.babelqueue.connect.broker.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.Producer;

/** The version of the worker's Kafka client, which decides which producer settings are safe. */
public final class WorkerVersion {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.\\d+(.*)");

  private WorkerVersion() {}

  /**
   * Whether a version is older than Kafka 4.2. An unparsable version counts as newer, so no setting
   * is refused.
   */
  public static boolean isBefore42(String version) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.matches()) {
      return false;
    }
    // Confluent Platform 8.2 is Kafka 4.2.
    int major = Integer.parseInt(parts.group(1)) - (parts.group(3).matches("-(ccs|ce)") ? 4 : 0);
    return major < 4 || (major == 4 && Integer.parseInt(parts.group(2)) < 2);
  }

  /** Reads the client's version, for which Kafka has no public API; empty if it is unknown. */
  public static String current() {
    Properties properties = new Properties();
    try (InputStream in = Producer.class.getResourceAsStream("/kafka/kafka-version.properties")) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException e) {
      return "";
    }
    return properties.getProperty("version", "").strip();
  }
}
