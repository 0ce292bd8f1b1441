package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.sink.Chooser;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkMetrics;
import com.babelqueue.connect.sink.errors.ErrantRecord;
import com.babelqueue.connect.sink.errors.ErrantRecords;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Handles temporary refusals. A message is resent until its destination has accepted nothing for
 * {@link SinkConfig#REFUSED_TIMEOUT}; then a dynamically routed record may go to a retry or
 * dead-letter topic, and an unroutable fixed destination fails the task. Owned by the task thread.
 */
final class RefusedDeliveries {
  private static final long MIN_GRACE_NANOS = Duration.ofSeconds(5).toNanos();

  private final RetryTiers tiers;
  private final int maxAttempts;
  private final DestinationQueues queues;
  private final ErrantRecords errant;
  private final BiFunction<PendingMessage, RecordError, ErrantRecord> settle;
  private final SinkMetrics metrics;
  private final LongSupplier ticker;
  private final long limitNanos;
  private final Chooser chooser;
  private final String destinationSetting;

  /**
   * @param settle marks a message as no longer to be sent
   */
  RefusedDeliveries(
      SinkConfig config,
      DestinationQueues queues,
      ErrantRecords errant,
      BiFunction<PendingMessage, RecordError, ErrantRecord> settle,
      SinkMetrics metrics,
      LongSupplier ticker) {
    this.tiers = config.retryTiers();
    this.maxAttempts = SinkConfig.MAX_ATTEMPTS.of(config);
    this.queues = queues;
    this.errant = errant;
    this.settle = settle;
    this.metrics = metrics;
    this.ticker = ticker;
    this.limitNanos = SinkConfig.REFUSED_TIMEOUT.of(config).toNanos();
    this.chooser = config.chooser();
    this.destinationSetting = config.destinationSetting();
  }

  /**
   * Handles throttling. A dynamically routed record goes to a retry or dead-letter topic only if
   * other destinations accept messages meanwhile, since the whole broker may be throttled.
   */
  void busy(PendingMessage pending, String reason) {
    metrics.retried.increment();
    long now = ticker.getAsLong();
    boolean othersAccept = queues.acceptedWithin(queues.blockedFor(pending, now), now);
    resendOrGiveUp(
        pending,
        new RecordError(RecordError.BUSY, reason),
        chooser == Chooser.RECORD && othersAccept);
  }

  /**
   * Handles a refusal, such as a full queue. The refusal timeout applies only if the record's
   * content chose the destination.
   */
  void refused(PendingMessage pending, RecordError error) {
    long now = ticker.getAsLong();
    DestinationHistory history = queues.history(pending);
    boolean toTier =
        errant.haveRetryTopics() && !history.acceptedWithin(gracePeriodNanos(pending), now);
    refused(pending, error, chooser == Chooser.RECORD, toTier);
  }

  /**
   * Returns for how many ns a queue must have accepted nothing before a refusal counts towards
   * {@code max.attempts}.
   */
  private long gracePeriodNanos(PendingMessage pending) {
    int attempts =
        AttemptsRule.KAFKA.reconcile(
            pending.message.attempts(),
            HeaderText.last(pending.record.headers(), ContractHeaders.ATTEMPTS));
    // On the last attempt, the grace period is the previous retry delay: a queue that accepted
    // messages in that time is slow rather than unavailable.
    return attempts < Math.max(1, maxAttempts - 1)
        ? MIN_GRACE_NANOS
        : Math.max(MIN_GRACE_NANOS, tiers.delay(tiers.afterFailure(attempts - 1)).toNanos());
  }

  /**
   * Handles a destination that is missing, or for which the sink lacks permission.
   *
   * @throws ConnectException if a fixed destination stays unroutable beyond the timeout
   */
  void unroutable(PendingMessage pending, RecordError error) {
    boolean fixed = chooser == Chooser.SETTING;
    refused(pending, error, !fixed, errant.haveRetryTopics());
    if (fixed && !pending.settled && hasTimedOut(pending, ticker.getAsLong())) {
      throw ConnectErrors.fatal(
          "The destination in "
              + destinationSetting
              + " has accepted no message within "
              + SinkConfig.REFUSED_TIMEOUT
              + ": "
              + error);
    }
  }

  /**
   * Moves a refused message to a retry topic if {@code toTier}, and otherwise calls {@link
   * #resendOrGiveUp}.
   */
  private void refused(
      PendingMessage pending, RecordError error, boolean mayBlame, boolean toTier) {
    metrics.refused.increment();
    if (toTier) {
      noteRefusal(error);
      queues.attemptEnded(pending);
      errant.addRefused(settle.apply(pending, error), pending.entry);
    } else {
      resendOrGiveUp(pending, error, mayBlame);
    }
  }

  /**
   * Resends a message, or abandons it.
   *
   * @param mayBlame whether the record goes to a retry or dead-letter topic after the refusal
   *     timeout
   */
  private void resendOrGiveUp(PendingMessage pending, RecordError error, boolean mayBlame) {
    long now = ticker.getAsLong();
    if (!hasTimedOut(pending, now) || !mayBlame) {
      noteRefusal(error);
      queues.failed(pending, now, error);
      return;
    }
    queues.gaveUp(pending);
    ErrantRecord record = settle.apply(pending, error);
    if (errant.haveRetryTopics()) {
      errant.addRefused(record, pending.entry);
    } else {
      errant.add(record, pending.entry);
    }
  }

  private void noteRefusal(RecordError error) {
    metrics.obstacle(
        "the broker refuses messages: " + error + "; check the destination and its consumers");
  }

  private boolean hasTimedOut(PendingMessage pending, long now) {
    return queues.blockedFor(pending, now) >= limitNanos;
  }
}
