package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/**
 * Guards the records that would return to a compacted topic. A sink's retry is refused, since it
 * would replace the newer value of its key.
 *
 * <p>A record that returns nevertheless, such as a redrive with the user's consent, loses its
 * {@code bq-sink} header (RTY-7). The header makes other sinks skip the copy. Since compaction
 * deletes the original, a lagging sink would receive neither. Not thread-safe.
 */
public final class CompactedReturns {
  private static final EscapingLogger LOG = EscapingLogger.of(CompactedReturns.class);
  private static final long LIFETIME = Duration.ofMinutes(1).toNanos();

  private record Lookup(TopicState state, long at) {}

  private final Map<String, Lookup> topics = new HashMap<>();
  private final Set<String> warned = new HashSet<>();
  private final TopicFacts.Lookup kafka;
  private final LongSupplier ticker;

  CompactedReturns(TopicFacts.Lookup kafka, LongSupplier ticker) {
    this.kafka = kafka;
    this.ticker = ticker;
  }

  /** Says why retries must not return to a compacted topic. */
  public static String problem(String topic) {
    return "Topic "
        + topic
        + " is compacted, so a retry that returns to it would replace any newer value or delete of its key";
  }

  /** Says how a sink can do without retries to a compacted topic. */
  public static String remedy(String topic) {
    return "Create %s%sNAME without compaction and list it in the sink's topics, or remove retry.tiers; see docs/dead-letters.md"
        .formatted(ReturnAddress.workTopicOf(topic), ReturnAddress.INFIX);
  }

  /**
   * Returns the record to write. A dead letter keeps its {@code bq-sink} header until it is
   * redriven.
   *
   * @throws BrokerException if the record is a retry for a compacted topic, or Kafka is unavailable
   */
  ProducerRecord<byte[], byte[]> prepare(ProducerRecord<byte[], byte[]> record)
      throws BrokerException {
    if (record.key() == null) {
      return record;
    }
    Header name = record.headers().lastHeader(ContractHeaders.SINK);
    ReturnAddress owner =
        name == null || name.value() == null
            ? null
            : ReturnAddress.parse(new String(name.value(), UTF_8));
    Optional<RetryTopic> retry = RetryTopic.parse(record.topic());
    if (retry.isPresent()) {
      String target = owner == null ? retry.get().workTopic() : owner.topic();
      if (stateOf(target) == TopicState.COMPACTED) {
        throw BrokerException.misconfigured(
            "retry.tiers", problem(target) + ". " + remedy(target), null);
      }
    }
    if (owner == null
        || owner.topic().contains(ReturnAddress.INFIX)
        || !(owner.topic().equals(record.topic()) || retry.isPresent())
        || stateOf(owner.topic()) == TopicState.OPEN) {
      return record;
    }
    if (warned.add(owner.topic())) {
      LOG.warn(
          "Topic {} is compacted, or its settings cannot be read, so retries and redrives with a key"
              + " reach all of its sinks, not only the sink that failed. Give the sink a return topic, or grant DescribeConfigs;"
              + " see docs/dead-letters.md",
          owner.topic());
    }
    return new ProducerRecord<>(
        record.topic(),
        record.partition(),
        record.timestamp(),
        record.key(),
        record.value(),
        Arrays.stream(record.headers().toArray())
            .filter(header -> !header.key().equals(ContractHeaders.SINK))
            .toList());
  }

  private TopicState stateOf(String topic) throws BrokerException {
    Lookup last = topics.get(topic);
    if (last != null && ticker.getAsLong() - last.at() < LIFETIME) {
      return last.state();
    }
    TopicState state;
    try {
      state = kafka.of(topic).state();
    } catch (BrokerException e) {
      if (last == null) {
        throw e;
      }
      LOG.debug("The settings of topic {} cannot be read; the last result stays in use", topic, e);
      state = last.state();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage(
          "reading the settings of topic " + topic + " was interrupted", e);
    }
    topics.put(topic, new Lookup(state, ticker.getAsLong()));
    return state;
  }
}
