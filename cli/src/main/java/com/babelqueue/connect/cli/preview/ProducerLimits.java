package com.babelqueue.connect.cli.preview;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Predicts from a source's settings which converted records Kafka refuses. Immutable. */
final class ProducerLimits {
  private static final String REQUEST = "producer.override.max.request.size";

  /** The producer's overhead in bytes, for one batch and one record. */
  private static final int OVERHEAD = 61 + 21;

  private final ConnectorSettings settings;
  private final SourceTopics topics;
  private final long maxRequest;

  /**
   * @param settings the settings with placeholders intact, so that no made-up value is used as a
   *     limit
   */
  ProducerLimits(ConnectorSettings settings) {
    this.settings = settings;
    this.topics = new SourceTopics(settings);
    // Without a max.request.size override, assumes that the worker's producer accepts records of
    // max.record.bytes.
    long usual =
        Math.max(
            Keys.DEFAULT_MAX_RECORD_BYTES,
            settings.number(Keys.MAX_RECORD_BYTES, 0).orElse(Long.MAX_VALUE));
    this.maxRequest =
        settings.has(REQUEST) ? settings.number(REQUEST, 0).orElse(Long.MAX_VALUE) : usual;
  }

  /**
   * Returns why Kafka would refuse a record. A key, value or header that was not converted counts
   * as empty.
   */
  Optional<String> refusal(
      String topic,
      @Nullable Object key,
      List<Map.Entry<String, @Nullable Object>> headers,
      @Nullable Object value) {
    if (!TopicTemplate.isLegal(topic)) {
      return Optional.of(
          "Kafka refuses the topic name %s; use 1 to 249 letters, digits, dots, underscores and hyphens"
              .formatted(topic));
    }
    if (key == null && topics.isCreatedCompacted(topic)) {
      return Optional.of(
          "topic.creation makes %s a compacted topic, which refuses a record without a key"
              .formatted(topic));
    }
    long size = OVERHEAD + withLength(key) + withLength(value) + varint(headers.size());
    for (Map.Entry<String, @Nullable Object> header : headers) {
      size += withLength(header.getKey().getBytes(UTF_8)) + withLength(header.getValue());
    }
    String tooLarge = "The converted record takes %d bytes, more than the %d of %s";
    if (size > maxRequest) {
      return Optional.of(
          tooLarge.formatted(
              size,
              maxRequest,
              "the producer; raise " + REQUEST + " and the topic's max.message.bytes"));
    }
    // A topic's limit applies after compression.
    boolean plain = settings.text("producer.override.compression.type", "none").equals("none");
    return plain && size > topics.createdMaxBytes(topic)
        ? Optional.of(
            tooLarge.formatted(
                size, topics.createdMaxBytes(topic), "max.message.bytes in topic.creation"))
        : Optional.empty();
  }

  /**
   * Whether a refused record fails the task. Connect tolerates no failure in a transaction or in
   * creating a topic.
   */
  boolean isFatal(String topic) {
    return settings.isExactlyOnceSource() || (topics.areCreated() && !TopicTemplate.isLegal(topic));
  }

  private static long withLength(@Nullable Object written) {
    return written instanceof byte[] bytes ? (long) bytes.length + varint(bytes.length) : 1;
  }

  /** Returns a varint's size: seven bits in each byte, with one for the sign. */
  private static int varint(int number) {
    return (Integer.SIZE - Integer.numberOfLeadingZeros(number)) / 7 + 1;
  }
}
