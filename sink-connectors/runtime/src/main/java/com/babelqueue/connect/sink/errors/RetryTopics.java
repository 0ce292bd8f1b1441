package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.DeadLetter.Reason;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkMetrics;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes records whose delivery was refused to the retry topic of their tier (RTY-1 to RTY-6), and
 * to the dead-letter topic once their attempts are used up (ATT-2). Owned by the task's thread.
 */
final class RetryTopics implements ErrantRecordHandler {
  private static final EscapingLogger LOG = EscapingLogger.of(RetryTopics.class);

  private final String task;
  private final RetryTiers tiers;
  private final int maxAttempts;
  private final List<String> workTopics;
  private final DeadLetterTopic deadLetters;
  private final KafkaWrites writes;
  private final SinkMetrics metrics;

  RetryTopics(
      String task,
      SinkConfig config,
      DeadLetterTopic deadLetters,
      KafkaWrites writes,
      SinkMetrics metrics) {
    this.task = task;
    this.tiers = config.retryTiers();
    this.maxAttempts = SinkConfig.MAX_ATTEMPTS.of(config);
    this.workTopics = SinkConfig.WORK_TOPICS.of(config);
    this.deadLetters = deadLetters;
    this.writes = writes;
    this.metrics = metrics;
  }

  @Override
  public Future<?> take(ErrantRecord errant) {
    int before = attemptsBefore(errant);
    int next = ErrantRecord.attemptsAfter(before);
    if (next >= maxAttempts) {
      LOG.warn(
          "Task {} dead-letters the record at {} after attempt {}: {}",
          task,
          errant.origin(),
          next,
          errant.error());
      metrics.deadLetterReason(errant.error().toString());
      metrics.retriesExhausted++;
      return deadLetters.take(errant, Reason.FAILED);
    }
    CarriedRecord carried = RepublishedRecord.carry(errant.record());
    WorkTopic work = WorkTopic.of(carried, errant.origin(), workTopics);
    int tier = tiers.afterFailure(before);
    String topic = work.retryTopic(tier, errant.origin());
    LOG.debug("Record at {} goes to {}: {}", errant.origin(), topic, errant.error());
    String delay = Long.toString(tiers.delay(tier).toMillis());
    ProducerRecord<byte[], byte[]> retry =
        errant.envelope() == null
            ? raw(carried, next, delay, work.name()).to(topic)
            : republished(carried, errant.envelope(), next, delay, work.name(), topic);
    deadLetters.nameOwner(retry, work);
    return writes.add(
        errant.origin(),
        SinkConfig.RETRY_TIERS.key(),
        retry,
        deadLetters.asItWasRead(errant),
        metrics.retriedToTier);
  }

  /** Returns the attempts so far (KFK-4). A raw body has no counter, so only the header counts. */
  private static int attemptsBefore(ErrantRecord errant) {
    return errant.envelope() == null
        ? AttemptsRule.KAFKA.reconcile(
            0, HeaderText.last(errant.record().headers(), ContractHeaders.ATTEMPTS))
        : errant.attempts();
  }

  private static CarriedRecord raw(CarriedRecord carried, int next, String delay, String work) {
    return carried
        .set(ContractHeaders.ATTEMPTS, Integer.toString(next))
        .set(ContractHeaders.DELAY, delay)
        .set(ContractHeaders.ORIGINAL_TOPIC, work);
  }

  private static ProducerRecord<byte[], byte[]> republished(
      CarriedRecord carried, Envelope envelope, int next, String delay, String work, String topic) {
    byte[] body = envelope.edit().attempts(next).removeForbiddenKeys().urnToJob().toBytes();
    return new RepublishedRecord(carried, envelope, next)
        .with(ContractHeaders.DELAY, delay)
        .with(ContractHeaders.ORIGINAL_TOPIC, work)
        .withOutOfBand(name -> true)
        .to(topic, body);
  }
}
