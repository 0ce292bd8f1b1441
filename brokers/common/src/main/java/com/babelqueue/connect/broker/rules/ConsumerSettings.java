package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Recommends the settings of Connect's consumer that keep a sink fast over a high-latency link to
 * Kafka. That consumer receives one socket buffer, and at most one fetch, in each round trip.
 * Immutable.
 *
 * <p>The consumer buffers up to two fetches of every partition, so a fixed total fetch size is
 * divided among a task's partitions.
 */
public final class ConsumerSettings {
  public static final String PREFIX = "consumer.override.";
  public static final String RECEIVE_BUFFER = PREFIX + "receive.buffer.bytes";
  private static final String FETCH = PREFIX + "max.partition.fetch.bytes";

  private static final int DEFAULT_FETCH = 1 << 20;

  /** A task's total fetch size: half the heap that docs/tuning.md allows for fetched records. */
  private static final int TASK_FETCH_BYTES = 8 << 20;

  private final ConnectorSettings settings;

  /** How many partitions the busiest task reads. */
  private final long partitions;

  /** Why the fetch size cannot be raised; empty if it can. */
  private final String obstacle;

  private ConsumerSettings(ConnectorSettings settings, long partitions, String obstacle) {
    this.settings = settings;
    this.partitions = partitions;
    this.obstacle = obstacle;
  }

  /** Looks up a sink's topics in Kafka, and returns the recommendation for them. */
  public static ConsumerSettings read(ConnectorSettings settings, KafkaAdmin kafka)
      throws BrokerException, InterruptedException {
    List<Integer> partitions = new ArrayList<>();
    List<String> topics = namesAllTopics(settings) ? settings.list(Keys.TOPICS) : List.of();
    for (var topic : kafka.describe(topics).entrySet()) {
      int count = TopicLimits.partitions(topic.getValue());
      if (count == TopicLimits.UNKNOWN) {
        return unknown(
            settings, "Kafka does not describe topic " + topic.getKey() + "; grant Describe on it");
      }
      partitions.add(count);
    }
    return of(settings, partitions);
  }

  /**
   * Returns the recommendation for topics that have been looked up.
   *
   * @param topics the partition count of each topic
   */
  static ConsumerSettings of(ConnectorSettings settings, List<Integer> topics) {
    if (!namesAllTopics(settings)) {
      return unknown(settings, "the sink's topics come from topics.regex or a config provider");
    }
    long tasks = Math.max(1, settings.number(Keys.TASKS_MAX, 1).orElse(1));
    // Round up for each topic: Kafka's default assignor gives every topic's leftover partitions to
    // the same tasks.
    long partitions = topics.stream().mapToLong(count -> (count + tasks - 1) / tasks).sum();
    return new ConsumerSettings(
        settings,
        partitions,
        TASK_FETCH_BYTES / partitions > DEFAULT_FETCH
            ? ""
            : "a task reads "
                + Amounts.partitions(partitions)
                + ", and a larger fetch for each partition would take too much heap");
  }

  /**
   * Returns the recommendation for topics that cannot be looked up.
   *
   * @param reason why the topics are unknown, as a clause to print after "since"
   */
  public static ConsumerSettings unknown(ConnectorSettings settings, String reason) {
    return new ConsumerSettings(settings, 0, reason);
  }

  private static boolean namesAllTopics(ConnectorSettings settings) {
    return !settings.list(Keys.TOPICS).isEmpty() && !settings.isUnknown(Keys.TOPICS);
  }

  /** Returns the recommended overrides, except those that the sink already sets. */
  public Map<String, String> overrides() {
    Map<String, String> overrides = new LinkedHashMap<>();
    overrides.put(RECEIVE_BUFFER, KafkaSettings.GROWING_BUFFER);
    if (obstacle.isEmpty()) {
      overrides.put(FETCH, Long.toString(TASK_FETCH_BYTES / partitions));
    }
    overrides.keySet().removeIf(settings::has);
    return overrides;
  }

  public String assumptions() {
    List<String> sentences = new ArrayList<>();
    if (!settings.has(FETCH)) {
      sentences.add(
          obstacle.isEmpty()
              ? "The fetch size assumes that a task reads %s, and takes up to %s of its heap. Lower the fetch size when you add partitions or topics, or reduce tasks.max."
                  .formatted(Amounts.partitions(partitions), Amounts.bytes(2L * TASK_FETCH_BYTES))
              : "The fetch size is not raised, since " + obstacle + ".");
    }
    if (!settings.has(RECEIVE_BUFFER)) {
      sentences.add(
          "A worker with consumer.receive.buffer.bytes=-1 needs no override of the receive buffer.");
    }
    return String.join(" ", sentences);
  }
}
