package com.babelqueue.connect.broker.retry;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.tls.TlsFault;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Logs a continuing outage: a line when its cause changes, and one every minute. The caller logs
 * the outage's beginning and end. Not thread-safe.
 *
 * <p>Each distinct misconfiguration and each kind of TLS fault is a separate cause. All transient
 * failures count as one cause, since a server that is down causes many different errors.
 */
public final class OutageLog {
  /**
   * The maximum warnings per minute, needed since each error that names another queue counts as a
   * new cause.
   */
  private static final int MAX_CAUSES = 4;

  private final EscapingLogger log;
  private final String linePrefix;

  /** The causes logged in this minute; empty outside an outage. */
  private final Set<String> causes = new HashSet<>();

  private long startNanos;

  private long minuteStartNanos;

  private int attempts;
  private boolean repeated;

  /**
   * Creates a log whose lines begin with {@code linePrefix}, such as "Task orders-0 still cannot
   * use its broker".
   */
  public OutageLog(EscapingLogger log, String linePrefix) {
    this.log = log;
    this.linePrefix = linePrefix;
  }

  /**
   * Records a failed attempt. Alternating causes, as behind a load balancer, are each logged once a
   * minute.
   *
   * @param now monotonic nanoseconds
   * @return whether this begins an outage, which the caller must log
   */
  public boolean failed(BrokerException failure, long now) {
    String cause = causeOf(failure);
    boolean first = !isOn();
    if (first) {
      startNanos = now;
      attempts = 0;
      repeated = false;
    }
    attempts++;
    if (first || now - minuteStartNanos >= RepeatedWarnings.INTERVAL.toNanos()) {
      minuteStartNanos = now;
      causes.clear();
    }
    if (causes.size() == MAX_CAUSES || !causes.add(cause)) {
      log.debug("{}: {}", linePrefix, failure.getMessage());
    } else if (!first) {
      repeated = true;
      log.warn(
          "{} after {} s and {} attempts: {}",
          linePrefix,
          TimeUnit.NANOSECONDS.toSeconds(now - startNanos),
          attempts,
          failure.getMessage());
    }
    return first;
  }

  public boolean isOn() {
    return !causes.isEmpty();
  }

  /** Ends the outage, and returns whether there was one. */
  public boolean end() {
    boolean lasted = isOn();
    causes.clear();
    return lasted;
  }

  /** Whether this class has logged a warning for the latest outage. */
  boolean wasRepeated() {
    return repeated;
  }

  /**
   * Returns a key that is equal for failures with the same cause. A misconfiguration is found even
   * if it is wrapped in an outage. Words with digits are removed, since they may be request ids.
   */
  private static String causeOf(BrokerException failure) {
    return Causes.of(failure).stream()
        .filter(cause -> cause instanceof BrokerException judged && judged.setting() != null)
        .map(refusal -> String.valueOf(refusal.getMessage()).replaceAll("[\\w-]*\\d[\\w-]*", ""))
        .findFirst()
        .or(() -> TlsFault.in(failure).map(fault -> fault.kind().name()))
        .orElse("");
  }
}
