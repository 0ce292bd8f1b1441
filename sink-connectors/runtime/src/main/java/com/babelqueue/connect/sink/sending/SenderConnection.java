package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.Reconnector;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.OutcomeQueue;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkMetrics;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes the sender. {@link Reconnector} schedules the reconnects. Owned by the task's
 * thread.
 */
public final class SenderConnection {
  private static final EscapingLogger LOG = EscapingLogger.of(SenderConnection.class);

  /**
   * How long a stop waits for the client to close. This wait plus that of the last commit stays
   * under Connect's 5 s shutdown timeout.
   */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private static final int MAX_TIMEOUT_FACTOR = 16;

  private final String task;
  private final Sender sender;
  private final OutcomeQueue outcomes;
  private final RepeatedWarnings warnings;
  private final Reconnector reconnector;
  private final SinkMetrics metrics;

  /** Identifies the connection that is open; null while there is none. */
  private @Nullable Object session;

  /** Whether the current connection has had any response. */
  private boolean responded;

  /** Whether the next connection attempt ignores the backoff. */
  private boolean backoffSkipped;

  private final AdaptiveTimeout timeout = new AdaptiveTimeout(MAX_TIMEOUT_FACTOR);

  public SenderConnection(
      String task,
      Sender sender,
      OutcomeQueue outcomes,
      Backoff backoff,
      SinkMetrics metrics,
      LongSupplier ticker) {
    this.task = task;
    this.sender = sender;
    this.outcomes = outcomes;
    this.metrics = metrics;
    this.warnings = new RepeatedWarnings(LOG, ticker);
    this.reconnector = new Reconnector(task, backoff, warnings, metrics, ticker);
  }

  public boolean isOpen() {
    return session != null;
  }

  /** Returns the time until the next connection attempt; not positive if it is due. */
  public Duration untilRetry() {
    return backoffSkipped ? Duration.ZERO : reconnector.untilRetry();
  }

  /** Makes the next connection attempt due at once, unless a connection is open. */
  void skipBackoff() {
    backoffSkipped = !isOpen();
  }

  /**
   * Connects, unless it is connected or backing off.
   *
   * @return whether it is connected now
   */
  public boolean open() throws BrokerException {
    warnings.logSums();
    if (isOpen()) {
      return true;
    }
    if (untilRetry().compareTo(Duration.ZERO) > 0) {
      return false;
    }
    backoffSkipped = false;
    Object opened = new Object();
    sender.patience(timeoutFactor());
    sender.open(cause -> outcomes.add(() -> failIfCurrent(opened, cause)));
    session = opened;
    responded = false;
    reconnector.opened();
    return true;
  }

  void works() {
    responded = true;
    reconnector.works();
  }

  boolean isInOutage() {
    return reconnector.isInOutage();
  }

  /** Keeps reporting an outage while the sends of a new connection only fail. */
  void stillFails(BrokerException failure) {
    if (isInOutage()) {
      metrics.lost(failure, false);
    }
  }

  CompletableFuture<?> probe() {
    return sender.probe();
  }

  /**
   * Marks an outage as over if the connection has stayed open long enough without traffic.
   *
   * @return whether there is no outage
   */
  public boolean isProvenIdle() {
    reconnector.check();
    return !reconnector.isInOutage();
  }

  /** Whether the client knows that the broker is alive, however late its responses are. */
  boolean isAlive() {
    return isOpen() && sender.isAlive();
  }

  /**
   * Returns the multiplier of the timeouts, which grows when a connection ends without any
   * response.
   */
  int timeoutFactor() {
    return timeout.factor();
  }

  void send(List<Send> sends) throws BrokerException, InterruptedException {
    sender.send(sends);
  }

  public boolean hasUnreadAnswers() {
    return isOpen() && sender.hasUnreadAnswers();
  }

  void readAnswers() throws BrokerException {
    sender.readAnswers();
  }

  boolean mayHaveFailedByMessage() {
    return sender.mayHaveFailedByMessage();
  }

  boolean blamesMessage(BrokerException failure) {
    return sender.blamesMessage(failure);
  }

  boolean isInGroup(OutboundMessage message) {
    return sender.isInGroup(message);
  }

  public void returnUnsent() {
    if (isOpen()) {
      sender.returnUnsent();
    }
  }

  public void revoked(Collection<TopicPartition> partitions) {
    sender.revoked(partitions);
  }

  /**
   * Closes the sender after a failure, and starts the backoff if the failure is retriable.
   *
   * @param unconfirmed how many messages must be resent
   * @return the failure, classified as an outage or as a misconfiguration that fails the task
   */
  public BrokerException lost(BrokerException failure, int unconfirmed) {
    if (isOpen() && !responded && unconfirmed > 0) {
      timeout.timedOut(timeoutFactor());
    }
    session = null;
    sender.close();
    return reconnector.lost(failure, "; " + unconfirmed + " messages are unconfirmed");
  }

  /**
   * Closes the sender permanently. It does so on a separate thread, so that a hanging client cannot
   * block the stop.
   */
  public void close() {
    session = null;
    warnings.close();
    Thread closing = LogContext.thread(sender::close, "babelqueue-close-" + task);
    closing.start();
    try {
      closing.join(CLOSE_WAIT.toMillis());
      if (closing.isAlive()) {
        LOG.warn(
            "Task {} abandons a connection that did not close within {} s",
            task,
            CLOSE_WAIT.toSeconds());
        closing.interrupt();
      }
    } catch (InterruptedException e) {
      closing.interrupt();
      Thread.currentThread().interrupt();
    }
  }

  /** Throws a connection's failure, unless that connection is already closed. */
  @SuppressWarnings("ReferenceEquality")
  private void failIfCurrent(Object broken, BrokerException cause) throws BrokerException {
    if (session == broken) {
      throw cause;
    }
  }
}
