package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.ProducerAdvice;
import com.babelqueue.connect.broker.kafka.SourceTopics;
import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.SourceConfig;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the batch size of Connect's producer with the size limits of the topics. Kafka refuses a
 * batch above a topic's limit, and a producer before 4.2 splits it into batches of the same size,
 * for ever (KAFKA-8350). Stateless.
 */
final class BatchSizeCheck {
  private static final EscapingLogger LOG = EscapingLogger.of(BatchSizeCheck.class);

  private static final String BATCH_SIZE = "producer.override.batch.size";
  private static final String CREATED_WITH = "topic.creation.default.max.message.bytes";
  private static final String CREATION_GROUPS = "topic.creation.groups";

  private BatchSizeCheck() {}

  /**
   * Refuses a batch size on which the task stalls once it has a backlog, and logs a warning for one
   * that this worker copes with, or that only some messages would meet.
   *
   * @param existing the topics of the cluster
   * @param worker the version of the worker's Kafka client
   * @throws BrokerException naming the batch size
   */
  static void run(SourceConfig config, KafkaAdmin topics, Set<String> existing, String worker)
      throws BrokerException, InterruptedException {
    Integer batch = number(config.originalsStrings().get(BATCH_SIZE));
    if (batch == null) {
      return;
    }
    Set<String> certain = new TreeSet<>();
    if (!config.messagesChooseTopics()) {
      config.deliveryQueues().forEach(queue -> certain.add(config.topic().render(queue)));
    }
    Map<String, Integer> limits;
    try {
      limits = limits(config, topics, existing, certain);
    } catch (BrokerException e) {
      LOG.warn("Cannot compare {} with the topics' limits: {}", BATCH_SIZE, e.getMessage());
      return;
    }
    warnOfCompression(config, batch, limits, worker);
    limits.values().removeIf(limit -> limit >= batch);
    if (limits.isEmpty()) {
      return;
    }
    String remedy =
        "Set it to %d or less, or raise the topic's limit"
            .formatted(limits.values().stream().mapToInt(Integer::intValue).min().orElseThrow());
    certain.retainAll(limits.keySet());
    String topic = (certain.isEmpty() ? limits.keySet() : certain).iterator().next();
    String fault = "is above max.message.bytes=%d of topic %s".formatted(limits.get(topic), topic);
    if (!certain.isEmpty() && WorkerVersion.isBefore42(worker)) {
      throw BrokerException.misconfigured(
          BATCH_SIZE,
          "%s, and a worker of Kafka %s resends a refused batch for ever. %s"
              .formatted(fault, worker, remedy),
          null);
    }
    LOG.warn(
        "Connector {}: {} {}. A full batch is refused, which slows a worker of Kafka 4.2 or later"
            + " and stalls an older one. {}",
        config.connectorName(),
        BATCH_SIZE,
        fault,
        remedy);
  }

  /** Compression makes random bytes a little larger, so such a batch can exceed its own size. */
  private static void warnOfCompression(
      SourceConfig config, int batch, Map<String, Integer> limits, String worker) {
    String compression = config.originalsStrings().getOrDefault(ProducerAdvice.COMPRESSION, "none");
    int safe = limits.values().stream().mapToInt(limit -> limit / 10 * 9).min().orElse(batch);
    if (batch > safe && !compression.strip().equals("none") && WorkerVersion.isBefore42(worker)) {
      LOG.warn(
          "Connector {}: a compressed batch can exceed a topic's max.message.bytes, which stalls"
              + " this worker. Set {} to {} or less",
          config.connectorName(),
          BATCH_SIZE,
          safe);
    }
  }

  /** Of the topics that get all records, and of existing ones that may get some. */
  private static Map<String, Integer> limits(
      SourceConfig config, KafkaAdmin topics, Set<String> existing, Set<String> certain)
      throws BrokerException, InterruptedException {
    Set<String> written = new TreeSet<>(certain);
    if (config.messagesChooseTopics()) {
      existing.stream().filter(config.allowedTopics()::allow).forEach(written::add);
    }
    written.addAll(
        new SourceTopics(config.originalsStrings()).deadLetters(config.deliveryQueues()));
    written.retainAll(existing);
    Map<String, Integer> limits = new TreeMap<>();
    topics.facts(written).forEach((topic, facts) -> limits.put(topic, facts.maxBytes()));
    Integer ofNew = existing.containsAll(certain) ? null : limitOfNewTopics(config, topics);
    if (ofNew != null) {
      certain.stream()
          .filter(topic -> !existing.contains(topic))
          .forEach(topic -> limits.put(topic, ofNew));
    }
    return limits;
  }

  /** Null where it is not known, as when a creation group may give a topic another. */
  private static @Nullable Integer limitOfNewTopics(SourceConfig config, KafkaAdmin topics)
      throws BrokerException, InterruptedException {
    Map<String, String> settings = config.originalsStrings();
    if (settings.containsKey(CREATION_GROUPS)) {
      return null;
    }
    String own = settings.get(CREATED_WITH);
    return number(own == null ? topics.brokerValue("message.max.bytes").orElse(null) : own);
  }

  /** Connect itself reports what is no number. */
  private static @Nullable Integer number(@Nullable String text) {
    return text != null && text.strip().matches("[0-9]{1,9}")
        ? Integer.valueOf(text.strip())
        : null;
  }
}
