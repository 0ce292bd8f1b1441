package com.babelqueue.connect.broker.retry;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.TaskState;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a source or sink task may connect to its broker, and logs an outage: at its
 * beginning, when its cause changes, every minute and at its end.
 *
 * <p>An outage ends when the broker has {@link #works confirmed an operation}, or the connection
 * has stayed open for {@link #LASTING}. Connecting alone does not reset the backoff: a broker may
 * close each connection at its first request, and the task would reconnect in a tight loop. Owned
 * by the thread that owns the client.
 */
public final class Reconnector {
  /** The age at which a connection counts as working, even without a message. */
  public static final Duration LASTING = Duration.ofSeconds(10);

  private static final EscapingLogger LOG = EscapingLogger.of(Reconnector.class);

  private final String task;
  private final RetryTimer retries;
  private final RepeatedWarnings warnings;
  private final TaskState state;
  private final LongSupplier ticker;
  private final OutageLog outage;

  private boolean open;

  /** The monotonic times of the last connect and of the start of the outage. */
  private long openedAt;

  private long lostAt;

  /** The failed attempts in this outage. */
  private int attempts;

  /** Whether the start of this outage was logged, and not suppressed as a repeated warning. */
  private boolean logged;

  /**
   * Whether the latest failure affects only requests with messages, so an idle connection cannot
   * end the outage.
   */
  private boolean needsMessage;

  /** Creates a disconnected instance whose first connection attempt is due at once. */
  public Reconnector(
      String task,
      Backoff backoff,
      RepeatedWarnings warnings,
      TaskState state,
      LongSupplier ticker) {
    this.task = task;
    this.retries = new RetryTimer(backoff, ticker);
    this.warnings = warnings;
    this.state = state;
    this.ticker = ticker;
    this.outage = new OutageLog(LOG, "Task " + task + " still cannot use its broker");
  }

  public boolean isOpen() {
    return open;
  }

  public boolean isInOutage() {
    return retries.hasFailed();
  }

  /** How long until the next attempt to connect; zero when it is due. */
  public Duration untilRetry() {
    return retries.untilDue();
  }

  public void opened() {
    open = true;
    openedAt = ticker.getAsLong();
    state.opened();
    if (!isInOutage() && state.getConnected() == 0) {
      LOG.info("Task {} is connected", task);
      state.connected(true);
    }
  }

  /** Records that the task has closed the connection on purpose. */
  public void closed() {
    open = false;
  }

  /**
   * Ends an outage once the connection has stayed open long enough, unless {@link #needsMessage} is
   * set.
   */
  public void check() {
    if (isInOutage()
        && open
        && !needsMessage
        && ticker.getAsLong() - openedAt >= LASTING.toNanos()) {
      works();
    }
  }

  /** Records that the broker has confirmed an operation, which ends an outage. */
  public void works() {
    if (!isInOutage()) {
      return;
    }
    retries.succeeded();
    outage.end();
    if (logged || outage.wasRepeated()) {
      long millis = TimeUnit.NANOSECONDS.toMillis(ticker.getAsLong() - lostAt);
      LOG.info("Task {} is connected again after {} ms and {} attempts", task, millis, attempts);
    }
    state.connected(true);
  }

  /**
   * Records a lost connection or a failed connection attempt, and starts the backoff unless the
   * failure is fatal.
   *
   * @param consequence text to append to "tries again" in the warning; may be empty
   * @return an outage, or a misconfiguration that fails the task
   */
  public BrokerException lost(BrokerException failure, String consequence) {
    BrokerException cause = retries.judge(failure);
    String event = open ? "lost" : "cannot reach";
    state.lost(cause, open);
    needsMessage = failure.isOnlyWithMessages();
    open = false;
    if (!cause.isRetriable()) {
      return cause;
    }
    retries.failed();
    attempts++;
    if (outage.failed(cause, ticker.getAsLong())) {
      lostAt = ticker.getAsLong();
      attempts = 1;
      logged =
          warnings.warn(
              "connection",
              "Task {} {} its broker and tries again{}: {}",
              task,
              event,
              consequence,
              cause.getMessage());
    }
    return cause;
  }
}
