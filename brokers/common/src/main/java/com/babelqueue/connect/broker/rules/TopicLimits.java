package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.SourceTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.apache.kafka.clients.admin.TopicDescription;

/**
 * The settings of a topic that limit a producer's batches. For a missing topic, these are the
 * settings with which it would be created. An unknown number is {@code Integer.MAX_VALUE}.
 *
 * @param codec its {@code compression.type}; empty if unknown
 * @param partitions the partition count; for an existing topic, looked up only if the source may
 *     write to several partitions at once
 */
public record TopicLimits(
    String topic, boolean exists, int maxBytes, int segmentBytes, String codec, int partitions) {
  static final int UNKNOWN = Integer.MAX_VALUE;

  /** Looks up the limits of a source's topics, sorted by name. */
  public static List<TopicLimits> read(
      KafkaAdmin kafka, ConnectorSettings source, Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, Map<String, String>> existing = kafka.topicSettings(topics);
    Map<String, String> defaults =
        existing.keySet().containsAll(topics) ? Map.of() : kafka.brokerSettings();
    SourceTopics creation = new SourceTopics(source);
    var descriptions = kafka.describe(creation.maySpread() ? existing.keySet() : Set.of());
    List<TopicLimits> limits = new ArrayList<>();
    for (String topic : new TreeSet<>(topics)) {
      Map<String, String> own = existing.get(topic);
      BinaryOperator<String> setting =
          (key, brokerKey) -> {
            if (own != null) {
              return own.getOrDefault(key, "");
            }
            String given = creation.createdWith(topic, key);
            return given.matches("(-1)?") ? defaults.getOrDefault(brokerKey, "") : given;
          };
      var description = descriptions.get(topic);
      limits.add(
          new TopicLimits(
              topic,
              own != null,
              number(setting.apply("max.message.bytes", "message.max.bytes")),
              number(setting.apply("segment.bytes", "log.segment.bytes")),
              setting.apply("compression.type", "compression.type"),
              description == null
                  ? number(setting.apply("partitions", "num.partitions"))
                  : partitions(description)));
    }
    return limits;
  }

  /**
   * Returns a topic's partition count; {@link #UNKNOWN} if it is missing or hidden from this user.
   */
  static int partitions(KafkaAdmin.Response<TopicDescription> description)
      throws BrokerException, InterruptedException {
    KafkaAdmin.Response<Integer> count = () -> description.get().partitions().size();
    return count.orElse(UNKNOWN);
  }

  private static int number(String text) {
    return text.matches("[1-9]\\d{0,9}")
        ? (int) Math.min(Long.parseLong(text), UNKNOWN - 1)
        : UNKNOWN;
  }

  /**
   * Whether large batches with this compression are safe for the topic. Kafka must not recompress
   * them, since the size limit applies after recompression. Also, {@code segment.bytes} must be at
   * least {@code max.message.bytes}: a compressed batch can exceed the producer's estimate, and the
   * producer splits it only if it exceeds {@code max.message.bytes}.
   */
  boolean keeps(String compression) {
    return (codec.equals("producer") || codec.equals(compression)) && segmentBytes >= maxBytes;
  }

  /** Whether Kafka compresses batches itself, before it applies the limit. */
  boolean compresses() {
    return !codec.matches("|producer|uncompressed");
  }
}
