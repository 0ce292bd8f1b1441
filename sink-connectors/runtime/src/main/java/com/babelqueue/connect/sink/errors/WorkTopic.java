package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.Collection;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * A record's original topic, from which the names of its retry and dead-letter topics are derived.
 * Immutable.
 *
 * @param name the record's {@code bq-original-topic} if the settings allow it (RTY-3, DL-3), else
 *     the consumed topic without any retry, dead-letter or return suffix. The header is untrusted
 *     input, and must not let a producer write to arbitrary topics
 * @param consumed the topic it was read from
 */
public record WorkTopic(String name, String consumed) {
  /**
   * @param nameable the topics that a record may name, see {@link SinkConfig#WORK_TOPICS}
   */
  static WorkTopic of(CarriedRecord record, RecordOrigin origin, Collection<String> nameable) {
    String consumed = origin.partition().topic();
    String named = record.header(ContractHeaders.ORIGINAL_TOPIC);
    return new WorkTopic(
        named != null && nameable.contains(named) ? named : RetryTopic.workTopicOf(consumed),
        consumed);
  }

  /**
   * Returns a tier's retry topic. That may be the consumed topic, since {@code max.attempts}
   * prevents an endless loop.
   */
  String retryTopic(int tier, RecordOrigin origin) {
    String named = new RetryTopic(name, tier).name();
    String target = TopicTemplate.isLegal(named) ? named : new RetryTopic(consumed, tier).name();
    if (!TopicTemplate.isLegal(target)) {
      throw noTarget(origin, target, SinkConfig.RETRY_TIERS.key(), "not a legal topic name");
    }
    return target;
  }

  /** Returns the dead-letter topic. It is never the consumed topic, where the record would loop. */
  String deadLetterTopic(TopicTemplate template, RecordOrigin origin) {
    String target = RetryTopic.deadLetterTopicOfSink(template::render, name, consumed);
    if (!TopicTemplate.isLegal(target)) {
      throw noTarget(origin, target, SinkConfig.DEAD_LETTER_TOPIC.key(), "not a legal topic name");
    }
    if (target.equals(consumed)) {
      throw noTarget(
          origin,
          target,
          SinkConfig.DEAD_LETTER_TOPIC.key(),
          "the topic that the record was read from");
    }
    return target;
  }

  private static ConnectException noTarget(
      RecordOrigin origin, String target, String setting, String error) {
    return ConnectErrors.fatal(
        "The record at "
            + origin
            + " cannot be moved to a retry or dead-letter topic: "
            + target
            + ", derived from "
            + setting
            + ", is "
            + error);
  }
}
