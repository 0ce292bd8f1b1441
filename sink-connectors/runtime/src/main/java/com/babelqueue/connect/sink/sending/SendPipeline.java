package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.UndeliveredRun.Outcome;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.Chooser;
import com.babelqueue.connect.sink.OffsetTracker;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.OutcomeQueue;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkMetrics;
import com.babelqueue.connect.sink.errors.ErrantRecord;
import com.babelqueue.connect.sink.errors.ErrantRecords;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Moves each message through its states: skipped as a duplicate, waiting in its destination's
 * queue, in flight, confirmed, or passed to a retry or dead-letter topic. Owned by the task thread,
 * which also applies the outcomes ({@link OutcomeQueue}).
 */
public final class SendPipeline {
  private static final EscapingLogger LOG = EscapingLogger.of(SendPipeline.class);

  private final DuplicateDetection duplicates;
  private final DestinationQueues queues;
  private final InFlightSends inFlight;
  private final RateLimit rate;
  private final ThrottledLead lead;
  private final Suspects suspects;
  private final boolean exactlyOnce;
  private final SenderConnection connection;
  private final ErrantRecords errant;
  private final OutcomeQueue outcomes;
  private final SinkMetrics metrics;
  private final LongSupplier ticker;
  private final RefusedDeliveries refused;
  private final UnavailableDestinations unavailable;

  /**
   * The messages being written to a retry or dead-letter topic under exactly-once. Nothing is sent
   * meanwhile: the broker would store a later offset, so after a crash these messages would be
   * skipped as already sent.
   */
  private final List<PendingMessage> awaitingKafka = new ArrayList<>();

  private long sequence;
  private long attemptCount;

  /**
   * Whether an unexpected exception from the broker's client caused the current connection loss.
   */
  private boolean clientFailed;

  public SendPipeline(
      SinkConfig config,
      String task,
      boolean holdsBack,
      DuplicateDetection duplicates,
      Supplier<Backoff> backoffs,
      SenderConnection connection,
      ErrantRecords errant,
      OutcomeQueue outcomes,
      SinkMetrics metrics,
      LongSupplier ticker) {
    this.duplicates = duplicates;
    boolean several = config.chooser() != Chooser.SETTING;
    this.queues = new DestinationQueues(task, backoffs, holdsBack, several, ticker);
    this.inFlight =
        new InFlightSends(
            SinkConfig.MAX_IN_FLIGHT_MESSAGES.of(config),
            config.unconfirmedBytes(),
            SinkConfig.SEND_TIMEOUT.of(config),
            !config.destination().isFixed(),
            metrics);
    this.rate = new RateLimit(SinkConfig.MAX_RATE.of(config), ticker.getAsLong());
    this.lead = new ThrottledLead(config, ticker.getAsLong());
    this.exactlyOnce = config.delivery() == SinkConfig.Delivery.EXACTLY_ONCE;
    boolean atLeastOnce = config.delivery() == SinkConfig.Delivery.AT_LEAST_ONCE;
    this.suspects =
        new Suspects(
            queues,
            message -> atLeastOnce && !connection.isInGroup(message),
            SinkConfig.REFUSED_TIMEOUT.of(config));
    this.connection = connection;
    this.errant = errant;
    this.outcomes = outcomes;
    this.metrics = metrics;
    this.ticker = ticker;
    this.refused = new RefusedDeliveries(config, queues, errant, this::settle, metrics, ticker);
    this.unavailable =
        new UnavailableDestinations(task, queues, connection, outcomes, metrics, ticker);
  }

  /** Accepts a message to send, unless it is a duplicate. */
  public void add(
      SinkRecord record, RecordOrigin origin, OffsetTracker.Entry entry, OutboundMessage message) {
    if (isIdle() && !suspects.hasTrial()) {
      inFlight.resume(ticker.getAsLong());
    }
    entry.waitsItsTurn(true);
    admit(new PendingMessage(record, origin, entry, message, sequence++));
  }

  private boolean isIdle() {
    return inFlight.isEmpty() && queues.backlog().messages() == 0;
  }

  private void admit(PendingMessage pending) {
    if (duplicates.admit(pending)) {
      unavailable.arriving(pending);
      queues.add(pending);
    }
  }

  /** Takes the messages that may be sent now, in order. The caller passes them to the sender. */
  public List<Send> next() {
    if (isIdle()) {
      suspects.release();
    }
    awaitingKafka.removeIf(pending -> pending.entry.isDone());
    if (!awaitingKafka.isEmpty()) {
      return List.of();
    }
    long now = ticker.getAsLong();
    // One destination's throttling must not slow down the others.
    boolean limited = !queues.areSeveral();
    long leadLimit = limited ? lead.limit(now) : Long.MAX_VALUE;
    List<Send> sends = new ArrayList<>();
    queues.take(
        now,
        (int) Math.min(rate.available(now), leadLimit - inFlight.lead(attemptCount)),
        inFlight,
        pending -> {
          pending.entry.waitsItsTurn(false);
          SendAttempt attempt =
              new SendAttempt(
                  pending,
                  now,
                  attemptCount++,
                  limited && lead.isFarAhead(inFlight.size(), now),
                  this,
                  outcomes);
          inFlight.add(attempt);
          sends.add(attempt);
        });
    rate.sent(sends.size());
    return sends;
  }

  /** Whether a message waits only for in-flight capacity. */
  public boolean waitsForCapacity() {
    return awaitingKafka.isEmpty() && queues.hasSendable(ticker.getAsLong());
  }

  /** Whether a message waits only for earlier messages to its destination to be confirmed. */
  public boolean waitsForConfirmations() {
    return queues.waitsForConfirmations();
  }

  public boolean hasInFlight() {
    return !inFlight.isEmpty();
  }

  public Backlog waiting() {
    return queues.backlog().plus(duplicates.waitingMessages(), duplicates.waitingBytes());
  }

  /** Returns the backlog of {@linkplain DestinationQueues#blocked blocked} destinations. */
  public Backlog blocked() {
    return queues.blocked(ticker.getAsLong());
  }

  /** Whether a destination refuses messages or does not respond. */
  public boolean isBlocked(String destination) {
    return queues.isBlocked(destination, ticker.getAsLong());
  }

  /** Whether one of several destinations fails or does not respond. */
  public boolean hasUnresponsiveDestination() {
    return queues.areSeveral()
        && (!unavailable.isEmpty() || inFlight.silent(ticker.getAsLong()) != null);
  }

  /**
   * Checks for an overdue confirmation.
   *
   * @throws BrokerException if there is one; the connection then counts as lost
   */
  public void checkOverdue() throws BrokerException {
    queues.logSums();
    unavailable.logSums();
    long now = ticker.getAsLong();
    unavailable.checkSilence(inFlight.silent(now), now);
    SendAttempt overdue = inFlight.overdue(now, connection.isAlive(), connection.timeoutFactor());
    if (overdue != null) {
      throw BrokerException.outage(
          "no confirmation within "
              + SinkConfig.SEND_TIMEOUT
              + " for the record at "
              + overdue.pending.origin,
          null);
    }
  }

  /**
   * Passes the messages from {@link #next} to the sender.
   *
   * @throws BrokerException when the connection is lost
   */
  public void send(List<Send> sends) throws BrokerException {
    try {
      connection.send(sends);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConnectErrors.fatal("The task was interrupted while sending", e);
    } catch (RuntimeException | StackOverflowError e) {
      throw clientFailed(e);
    }
  }

  /** Calls {@link Sender#readAnswers}, and treats an unexpected exception as an outage. */
  public void readAnswers() throws BrokerException {
    try {
      connection.readAnswers();
    } catch (RuntimeException | StackOverflowError e) {
      throw clientFailed(e);
    }
  }

  private BrokerException clientFailed(Throwable cause) {
    clientFailed = true;
    LOG.debug("The client failed", cause);
    return BrokerException.outage(
        "the client failed unexpectedly (" + cause.getClass().getSimpleName() + ")", cause);
  }

  /**
   * Requeues the unconfirmed messages of a lost connection.
   *
   * @return their number
   * @throws ConnectException if a message caused the loss and cannot be dead-lettered
   */
  public int connectionLost(BrokerException cause) {
    List<SendAttempt> attempts = inFlight.removeAll();
    List<PendingMessage> unconfirmed = new ArrayList<>();
    for (SendAttempt attempt : attempts) {
      if (!attempt.pending.settled) {
        unconfirmed.add(attempt.pending);
      }
    }
    int count = unconfirmed.size();
    int failedBefore = unavailable.connectionLost();
    queues.connectionLost(unconfirmed);
    boolean blamed = clientFailed || connection.blamesMessage(cause);
    clientFailed = false;
    if (attempts.size() != 1 || count != 1 || !(blamed || connection.mayHaveFailedByMessage())) {
      suspects.release();
    } else if (suspects.judge(unconfirmed.get(0), blamed, ticker.getAsLong())) {
      queues.remove(unconfirmed.get(0));
      toErrantRecord(
          unconfirmed.get(0),
          new RecordError(
              RecordError.ENDS_CONNECTION,
              "the connection ended each time that the message was sent: " + cause.getMessage()));
    }
    return count + failedBefore;
  }

  /** Drops the messages of partitions that were revoked or are reread. */
  public void forget(Collection<TopicPartition> closed) {
    duplicates.forget(closed);
    suspects.release();
    awaitingKafka.removeIf(pending -> closed.contains(pending.origin.partition()));
    List<PendingMessage> forgotten =
        queues.select(waiting -> closed.contains(waiting.origin.partition()));
    forgotten.forEach(queues::remove);
    for (SendAttempt attempt : inFlight.all()) {
      PendingMessage pending = attempt.pending;
      if (!pending.settled && closed.contains(pending.origin.partition())) {
        forgotten.add(pending);
      }
    }
    for (PendingMessage pending : forgotten) {
      pending.settled = true;
      sendNextCopy(pending);
    }
  }

  /**
   * Queues the next waiting message with the same id, if any, since this message will not be sent.
   */
  private void sendNextCopy(PendingMessage pending) {
    PendingMessage next = duplicates.failed(pending);
    if (next != null) {
      queues.add(next);
    }
  }

  /** Applies a confirmation, even one from an earlier connection. */
  void sent(SendAttempt attempt) {
    PendingMessage pending = attempt.pending;
    boolean current = endAttempt(attempt);
    if (!pending.settled) {
      pending.settled = true;
      pending.entry.done();
      metrics.sent.increment();
      if (PutAsideHeaders.areOf(pending.record)) {
        // A transform dead-lettered the record, and ${topic} chose a queue for it.
        metrics.routed.increment();
        metrics.deadLettered.increment(pending.origin.partition().topic());
        metrics.deadLetterReason(RecordError.ofLetter(pending.record).toString());
        metrics.run.add(Outcome.ROUTED, pending.entry.number());
      } else {
        metrics.run.delivered(pending.entry.number());
      }
      metrics.settledAfter(ticker.getAsLong() - pending.entry.takenAt());
      queues.remove(pending);
      duplicates.succeeded(pending).forEach(this::admit);
    }
    if (current) {
      long now = ticker.getAsLong();
      queues.confirmed(pending, now);
      lead.confirmed(now);
    }
  }

  void unrouted(SendAttempt attempt) {
    metrics.unrouted.increment();
    sent(attempt);
  }

  void retry(SendAttempt attempt, String reason) {
    if (endFailedAttempt(attempt)) {
      refused.busy(attempt.pending, reason);
    }
  }

  void retrySoon(SendAttempt attempt, String reason) {
    retry(attempt, reason);
    queues.shortenBackoff(attempt.pending);
  }

  /**
   * Applies a failure without a response from the destination.
   *
   * @throws BrokerException if it is an outage
   */
  void unavailable(SendAttempt attempt, BrokerException failure) throws BrokerException {
    if (attempt.pending.settled || !inFlight.contains(attempt)) {
      unsent(attempt);
      return;
    }
    unavailable.checkOutage(attempt.pending, inFlight.size(), failure);
    long now = ticker.getAsLong();
    inFlight.remove(attempt, now);
    suspects.release();
    unavailable.failed(attempt, failure, attemptCount, now);
  }

  void throttled() {
    lead.throttled(ticker.getAsLong());
  }

  /** Requeues a message that the broker has not seen, without counting a failure. */
  void unsent(SendAttempt attempt) {
    if (inFlight.remove(attempt, ticker.getAsLong())) {
      if (!attempt.pending.settled) {
        queues.add(attempt.pending);
      }
      queues.attemptEnded(attempt.pending);
    }
  }

  void refused(SendAttempt attempt, RecordError error) {
    if (endFailedAttempt(attempt)) {
      refused.refused(attempt.pending, error);
    }
  }

  void unroutable(SendAttempt attempt, RecordError error) {
    if (endFailedAttempt(attempt)) {
      refused.unroutable(attempt.pending, error);
    }
  }

  void rejected(SendAttempt attempt, RecordError error) {
    if (endFailedAttempt(attempt)) {
      queues.attemptEnded(attempt.pending);
      toErrantRecord(attempt.pending, error);
    }
  }

  private void toErrantRecord(PendingMessage pending, RecordError error) {
    errant.add(settle(pending, error), pending.entry);
  }

  /** Marks a message as no longer to be sent, and returns its errant record. */
  private ErrantRecord settle(PendingMessage pending, RecordError error) {
    pending.settled = true;
    sendNextCopy(pending);
    if (exactlyOnce) {
      awaitingKafka.add(pending);
    }
    OutboundMessage message = pending.message;
    return new ErrantRecord(
        pending.record, pending.origin, message.envelope(), message.attempts(), error);
  }

  /**
   * Ends a failed attempt. Returns false if the failure is irrelevant, since it comes from an
   * earlier connection or the message is settled.
   */
  private boolean endFailedAttempt(SendAttempt attempt) {
    if (!endAttempt(attempt)) {
      return false;
    }
    if (attempt.pending.settled) {
      queues.attemptEnded(attempt.pending);
      return false;
    }
    return true;
  }

  /** Ends an attempt, and returns whether it was made on the current connection. */
  private boolean endAttempt(SendAttempt attempt) {
    if (!inFlight.remove(attempt, ticker.getAsLong())) {
      return false;
    }
    connection.works();
    unavailable.responded(attempt.pending, attemptCount);
    if (suspects.responded(attempt.pending)) {
      inFlight.probe();
    }
    return true;
  }
}
