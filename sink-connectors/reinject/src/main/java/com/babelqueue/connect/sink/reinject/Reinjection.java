package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.logging.ConnectErrors;
import java.time.Clock;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Computes the target topic and due time of a retry topic's record. After the retry tier's delay,
 * the record returns to its work topic without the delay header and the original-topic header
 * (REI-2, REI-4, REI-5, REI-9). Not thread-safe.
 */
final class Reinjection {
  private final RetryTiers tiers;

  /** The allowed targets besides each retry topic's own work topic. */
  private final Set<String> workTopics;

  private final Clock clock;

  Reinjection(RetryTiers tiers, Set<String> workTopics, Clock clock) {
    this.tiers = tiers;
    this.workTopics = workTopics;
    this.clock = clock;
  }

  /**
   * The record to write, and its due time.
   *
   * @param dueMillis in ms since the epoch
   */
  record Decision(long dueMillis, ProducerRecord<byte[], byte[]> target) {
    /** How much memory the record takes, roughly, in bytes. */
    long bytes() {
      return length(target.key()) + length(target.value());
    }

    private static long length(byte @Nullable [] bytes) {
      return bytes == null ? 0 : bytes.length;
    }
  }

  /**
   * Decides a record's target and due time.
   *
   * @throws org.apache.kafka.connect.errors.ConnectException if the record cannot be copied, or its
   *     topic is not a configured retry topic
   */
  Decision decide(TopicPartition partition, SinkRecord record) {
    RetryTopic parked =
        RetryTopic.parse(partition.topic())
            .filter(topic -> topic.tier() <= tiers.count())
            .orElseThrow(() ->
                ConnectErrors.fatal(
                    ReinjectConfig.TIERS
                        + ": topic "
                        + partition.topic()
                        + " is not named <topic>.retry.<n> with n from 1 to "
                        + tiers.count()
                        + "; unsubscribe from that topic, or add the missing tier"));
    CarriedRecord carried = CarriedRecord.of(record);
    String target = target(carried.header(ContractHeaders.ORIGINAL_TOPIC), parked);
    ReturnAddress owner = ReturnAddress.parse(carried.header(ContractHeaders.SINK));
    if (owner != null && owner.appliesTo(target)) {
      target = owner.topic();
    }
    carried.drop(ContractHeaders.DELAY).drop(ContractHeaders.ORIGINAL_TOPIC);
    // A retry is a new delivery, which no sink may take for the record that a source wrote.
    carried.drop(BridgeMark.HEADER);
    return new Decision(due(record, parked), carried.to(target));
  }

  /** Returns the due time, which is between now and one tier's delay from now (REI-2). */
  private long due(SinkRecord record, RetryTopic parked) {
    long now = clock.millis();
    Long parkedAt = record.timestamp();
    long anchor = parkedAt == null || parkedAt < 0 ? now : Math.min(parkedAt, now);
    return Math.max(anchor + tiers.delay(parked.tier()).toMillis(), now);
  }

  /**
   * Returns the target topic. A header may choose only a topic in {@code work.topics}, and never a
   * retry or dead-letter topic, which would loop (REI-9).
   */
  private String target(@Nullable String original, RetryTopic parked) {
    return original != null
            && !AsciiWhitespace.isBlank(original)
            && workTopics.contains(original)
            && !RetryTopic.isParked(original)
        ? original
        : parked.workTopic();
  }
}
