package com.babelqueue.connect.sink.errors;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.DeadLetter;
import com.babelqueue.connect.envelope.DeadLetter.Reason;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.PoisonRecord;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkMetrics;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes records that will not be sent to their dead-letter topic (DLQ-1). A valid envelope gets
 * the {@code dead_letter} block (DL-1 to DL-3); any other record gets error headers, and keeps its
 * key and value (DL-5, POI-2) unless {@code poison.sdk.format} wraps the value. Owned by the task's
 * thread.
 */
final class DeadLetterTopic implements ErrantRecordHandler {
  /**
   * The headers removed from an envelope's dead letter. A redrive starts a new trace, and sets the
   * replay bypass header only if configured (HDR-9).
   */
  private static final Set<String> DROPPED_HEADERS =
      Set.of(
          ContractHeaders.TRACEPARENT, ContractHeaders.TRACESTATE, ContractHeaders.REPLAY_BYPASS);

  private final SinkConfig config;
  private final TopicTemplate template;
  private final List<String> workTopics;
  private final KafkaWrites writes;
  private final SinkMetrics metrics;
  private final Clock clock;

  DeadLetterTopic(SinkConfig config, KafkaWrites writes, SinkMetrics metrics, Clock clock) {
    this.config = config;
    this.template = config.deadLetterTopic();
    this.workTopics = SinkConfig.WORK_TOPICS.of(config);
    this.writes = writes;
    this.metrics = metrics;
    this.clock = clock;
  }

  @Override
  public Future<?> take(ErrantRecord errant) {
    return take(errant, Reason.POISON);
  }

  Future<?> take(ErrantRecord errant, Reason reason) {
    CarriedRecord carried = RepublishedRecord.carry(errant.record());
    WorkTopic work = WorkTopic.of(carried, errant.origin(), workTopics);
    String topic = work.deadLetterTopic(template, errant.origin());
    ProducerRecord<byte[], byte[]> letter =
        errant.envelope() == null
            ? explained(inFormat(carried, errant, work), errant).to(topic)
            : annotated(carried, errant, errant.envelope(), reason, work.name(), topic);
    nameOwner(letter, work);
    return writes.add(
        errant.origin(),
        SinkConfig.DEAD_LETTER_TOPIC.key(),
        letter,
        asItWasRead(errant),
        metrics.deadLettered);
  }

  /**
   * Returns the dead letter without the error details, as a fallback for when those details make
   * the dead letter too large.
   */
  ProducerRecord<byte[], byte[]> asItWasRead(ErrantRecord errant) {
    CarriedRecord carried = RepublishedRecord.carry(errant.record());
    return carried.to(
        WorkTopic.of(carried, errant.origin(), workTopics)
            .deadLetterTopic(template, errant.origin()));
  }

  /**
   * Adds the header that addresses a retry or redrive to this sink. The header is omitted if the
   * record will return to a work topic other than the one it came from, since this sink might not
   * read that other topic.
   */
  void nameOwner(ProducerRecord<byte[], byte[]> record, WorkTopic work) {
    record.headers().remove(ContractHeaders.SINK);
    if (ReturnAddress.workTopicOf(work.consumed()).equals(work.name())) {
      record
          .headers()
          .add(ContractHeaders.SINK, config.returnAddress(work.name()).header().getBytes(UTF_8));
    }
  }

  private CarriedRecord inFormat(CarriedRecord carried, ErrantRecord errant, WorkTopic work) {
    byte[] body = carried.value();
    if (body == null
        || !config.writesPoisonRecord(errant.error().reason())
        || carried.header(DeadLetterHeaders.ENCODING) != null) {
      return carried;
    }
    PoisonRecord record =
        PoisonRecord.of(
            body,
            new DeadLetter(
                Reason.POISON,
                errant.error().toString(),
                null,
                clock.millis(),
                work.name(),
                errant.attempts()));
    return CarriedRecord.of(carried.key(), record.value(), carried.headers())
        .set(DeadLetterHeaders.ENCODING, record.encoding());
  }

  private static CarriedRecord explained(CarriedRecord carried, ErrantRecord errant) {
    RecordOrigin origin = errant.origin();
    carried.set(DeadLetterHeaders.REASON, errant.error().reason());
    carried.set(DeadLetterHeaders.DETAIL, errant.error().detail());
    carried.set(DeadLetterHeaders.ORIGIN, "kafka:" + origin.partition().topic());
    return carried.set(
        DeadLetterHeaders.MESSAGE_ID, origin.partition().partition() + "-" + origin.offset());
  }

  private ProducerRecord<byte[], byte[]> annotated(
      CarriedRecord carried,
      ErrantRecord errant,
      Envelope envelope,
      Reason reason,
      String work,
      String topic) {
    int attempts = ErrantRecord.attemptsAfter(errant.attempts());
    DeadLetter block =
        new DeadLetter(reason, errant.error().toString(), null, clock.millis(), work, attempts);
    // FORB-6: remove the keys that the envelope contract forbids, as a retry or redrive does.
    byte[] body = envelope.edit().deadLetter(block).removeForbiddenKeys().urnToJob().toBytes();
    return new RepublishedRecord(carried, envelope, attempts)
        .with(ContractHeaders.ORIGINAL_TOPIC, work)
        .withOutOfBand(name -> !DROPPED_HEADERS.contains(name))
        .to(topic, body);
  }
}
