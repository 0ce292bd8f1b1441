package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/**
 * Removes the {@code bq-sink} header from a retry or redrive that returns to a compacted topic
 * (RTY-7). The header makes other sinks skip the copy. Since compaction deletes the original, a
 * lagging sink would receive neither. Not thread-safe.
 */
final class CompactedReturns {
  private static final EscapingLogger LOG = EscapingLogger.of(CompactedReturns.class);
  private static final long LIFETIME = Duration.ofMinutes(1).toNanos();

  private record Lookup(boolean mayCompact, long at) {}

  private final Map<String, Lookup> topics = new HashMap<>();
  private final KafkaSettings settings;
  private final String clientId;
  private final LongSupplier ticker;

  CompactedReturns(KafkaSettings settings, String clientId, LongSupplier ticker) {
    this.settings = settings;
    this.clientId = clientId + "-compaction";
    this.ticker = ticker;
  }

  /**
   * Returns the record to write. A dead letter keeps its {@code bq-sink} header until it is
   * redriven.
   */
  ProducerRecord<byte[], byte[]> prepare(ProducerRecord<byte[], byte[]> record) {
    Header name = record.headers().lastHeader(ContractHeaders.SINK);
    if (record.key() == null || name == null || name.value() == null) {
      return record;
    }
    ReturnAddress owner = ReturnAddress.parse(new String(name.value(), UTF_8));
    if (owner == null
        || owner.topic().contains(ReturnAddress.INFIX)
        || !(owner.topic().equals(record.topic()) || RetryTopic.parse(record.topic()).isPresent())
        || !mayCompact(owner.topic())) {
      return record;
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

  private boolean mayCompact(String topic) {
    Lookup last = topics.get(topic);
    if (last != null && ticker.getAsLong() - last.at() < LIFETIME) {
      return last.mayCompact();
    }
    boolean found = lookUp(topic);
    topics.put(topic, new Lookup(found, ticker.getAsLong()));
    if (found && (last == null || !last.mayCompact())) {
      LOG.warn(
          "Topic {} is compacted, or its settings cannot be read, so retries and redrives with a key"
              + " reach all of its sinks, not only the sink that failed. Give the sink a return topic, or grant DescribeConfigs;"
              + " see docs/dead-letters.md",
          topic);
    }
    return found;
  }

  private boolean lookUp(String topic) {
    try (KafkaAdmin kafka = KafkaAdmin.open(settings, clientId)) {
      return kafka.facts(topic).state() != TopicState.OPEN;
    } catch (BrokerException e) {
      LOG.debug("The settings of topic {} cannot be read", topic, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return true;
  }
}
