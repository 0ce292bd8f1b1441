package com.babelqueue.connect.sink.reinject.redrive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The topic and form of redriven records. Immutable.
 *
 * @param topic the configured topic; if empty, each record returns to its origin
 * @param workTopics further topics that a record may name as its origin
 * @param bypass whether the replay bypass header is added (RDV-6)
 * @param time the timestamp of a redriven envelope
 * @param overwrite whether a record may replace the value of its key in a compacted topic
 */
public record RedriveTarget(
    String topic, Set<String> workTopics, boolean bypass, RedriveTime time, boolean overwrite) {
  /** The infix in the example sinks' dead-letter topics, as in {@code orders.sink.dlq}. */
  public static final String OF_SINK = ".sink";

  /** The headers that describe the failed delivery, which a redrive removes. */
  private static final Set<String> DELIVERY_HEADERS =
      Set.of(
          ContractHeaders.ATTEMPTS,
          ContractHeaders.DELAY,
          ContractHeaders.ORIGINAL_TOPIC,
          ContractHeaders.SINK,
          BridgeMark.HEADER,
          ContractHeaders.REPLAY_BYPASS);

  /**
   * The trace headers, which are removed because a redriven envelope starts a new trace (HDR-9).
   */
  private static final Set<String> TRACE_HEADERS =
      Set.of(ContractHeaders.TRACEPARENT, ContractHeaders.TRACESTATE);

  /**
   * Returns a dead letter's target topic (RDV-3). A record can choose only among the topics that
   * the operator allows.
   *
   * @return null if neither an allowed origin nor the dead-letter topic's name gives a target
   */
  @Nullable String topicOf(StoredDeadLetter letter) {
    if (!topic.isEmpty()) {
      return topic;
    }
    String byName = RetryTopic.workTopicOfDeadLetters(letter.partition().topic()).orElse(null);
    String origin = letter.diagnosis().originTopic();
    String named = origin == null ? namedByBody(letter) : RetryTopic.workTopicOf(origin);
    if (named != null
        && !RetryTopic.isParked(named)
        && (workTopics.contains(named)
            || named.equals(byName)
            || (named + OF_SINK).equals(byName))) {
      return named;
    }
    // If several topics share a dead-letter topic, the dead-letter topic's name does not identify a
    // record's origin.
    boolean fromElsewhere =
        origin != null && !(letter.envelope() != null && letter.envelope().isDeadLettered());
    return fromElsewhere ? null : byName;
  }

  /**
   * Whether a redrive would write the unconverted body to a topic of converter-serialized records.
   */
  boolean isTypedTopicOf(StoredDeadLetter letter) {
    return letter.converted() != null
        && (topic.isEmpty()
            || topic.equals(letter.content().header(DeadLetterHeaders.TOPIC))
            || topic.equals(
                RetryTopic.workTopicOfDeadLetters(letter.partition().topic()).orElse(null)));
  }

  private static @Nullable String namedByBody(StoredDeadLetter letter) {
    Envelope envelope = letter.envelope();
    if (envelope == null || !envelope.isAcceptable()) {
      return null;
    }
    String original = envelope.deadLetterOriginalQueue();
    return original == null ? envelope.queue() : original;
  }

  /**
   * Builds the record for a non-envelope, or for any message in format raw: its key, body and own
   * headers, except {@link #DELIVERY_HEADERS}.
   */
  ProducerRecord<byte[], byte[]> raw(StoredDeadLetter letter, String to) {
    List<Header> headers = new ArrayList<>(letter.messageHeaders());
    headers.removeIf(header -> DELIVERY_HEADERS.contains(header.key()));
    return record(letter, to, null, letter.content().value(), headers);
  }

  /**
   * Builds the record for an envelope, without its {@code dead_letter} block, with attempts reset,
   * and with {@code bq-} headers derived from its fields (KFK-10).
   *
   * @param keepHeaders whether the message's other headers follow the derived headers
   * @param timestamp null for the time of the write
   */
  ProducerRecord<byte[], byte[]> envelope(
      StoredDeadLetter letter,
      Envelope envelope,
      String to,
      boolean keepHeaders,
      @Nullable Long timestamp) {
    byte[] value =
        envelope.edit().removeDeadLetter().attempts(0).removeForbiddenKeys().urnToJob().toBytes();
    List<Header> headers = new ArrayList<>();
    ContractHeaders.project(
        envelope, 0, (name, text) -> headers.add(CarriedRecord.header(name, text.getBytes(UTF_8))));
    if (keepHeaders) {
      letter.messageHeaders().stream()
          .filter(header -> staysBesideEnvelope(header.key()))
          .forEach(headers::add);
    }
    return record(letter, to, timestamp, value, headers);
  }

  private static boolean staysBesideEnvelope(String header) {
    MessageProperty property = MessageProperty.withHeader(header);
    return !(ContractHeaders.PROJECTED.contains(header)
        || DELIVERY_HEADERS.contains(header)
        || TRACE_HEADERS.contains(header)
        || (property != null && property.isOfEnvelope()));
  }

  private ProducerRecord<byte[], byte[]> record(
      StoredDeadLetter letter,
      String to,
      @Nullable Long timestamp,
      byte @Nullable [] value,
      List<Header> headers) {
    if (bypass) {
      headers.add(CarriedRecord.header(ContractHeaders.REPLAY_BYPASS, "1".getBytes(UTF_8)));
    }
    return new ProducerRecord<>(to, null, timestamp, letter.content().key(), value, headers);
  }
}
