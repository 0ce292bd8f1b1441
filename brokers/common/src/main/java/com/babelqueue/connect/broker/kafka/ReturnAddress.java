package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.config.TopicTemplate;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the sink that a retried or redriven record is meant for; other sinks skip the record.
 * It is the value of the header {@code bq-sink} (RTY-7). The address applies only to the topic that
 * it names, since applications may copy the header to other topics.
 *
 * @param topic where the sink reads the record again: the work topic, or the sink's return topic
 * @param group the sink's consumer group, which a renamed connector can keep
 */
public record ReturnAddress(String topic, String group) {
  /**
   * The infix of a return topic, which receives the retries of a single sink and is named {@code
   * <work topic>.return-to.<any name>}.
   */
  public static final String INFIX = ".return-to.";

  /** The setting that overrides a sink's consumer group. */
  public static final String GROUP = "consumer.override.group.id";

  private static final String GROUP_PREFIX = "connect-";

  /** Parses the header; null if it is absent or malformed, and the record is then for all sinks. */
  public static @Nullable ReturnAddress parse(@Nullable String header) {
    int colon = header == null ? -1 : header.indexOf(':');
    return header == null
            || colon < 1
            || colon == header.length() - 1
            || !TopicTemplate.isLegal(header.substring(0, colon))
        ? null
        : new ReturnAddress(header.substring(0, colon), header.substring(colon + 1));
  }

  /**
   * Returns a sink's address for a work topic. The address names the work topic's alphabetically
   * first return topic that the sink reads, or else the work topic itself.
   *
   * @param read the topics that the sink reads
   */
  public static ReturnAddress of(String work, Collection<String> read, String group) {
    return new ReturnAddress(
        read.stream()
            .filter(topic -> topic.startsWith(work + INFIX))
            .sorted()
            .findFirst()
            .orElse(work),
        group);
  }

  public static String groupOf(String connector) {
    return GROUP_PREFIX + connector;
  }

  public static String groupOf(Map<String, String> settings) {
    return settings.getOrDefault(GROUP, groupOf(settings.getOrDefault("name", "unnamed"))).strip();
  }

  public static boolean isReturnTopic(String topic) {
    return topic.indexOf(INFIX) > 0;
  }

  /** Returns the work topic of a return topic; any other name is unchanged. */
  public static String workTopicOf(String topic) {
    int infix = topic.indexOf(INFIX);
    return infix > 0 ? topic.substring(0, infix) : topic;
  }

  /** The connector's name, taken from a default group name; null for any other group. */
  public @Nullable String connector() {
    return group.startsWith(GROUP_PREFIX) ? group.substring(GROUP_PREFIX.length()) : null;
  }

  public boolean appliesTo(String other) {
    return workTopicOf(topic).equals(workTopicOf(other));
  }

  public String header() {
    return topic + ":" + group;
  }
}
