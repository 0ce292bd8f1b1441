package com.babelqueue.connect.broker.retry;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Decides how long to wait before the next attempt to reach a broker, and when to stop trying.
 * Delays are exponential and capped, with jitter so that tasks do not retry in step.
 *
 * <p>An outage is never a reason to stop. A misconfiguration is fatal only after it has lasted for
 * {@link ConnectionKeys#FATAL_AFTER} without an outage: brokers also refuse a valid password while
 * their authentication backend is down, and report a queue as missing while it is being recreated.
 *
 * <p>Each misconfiguration (a "refusal" below) makes the task read its credentials again, so that
 * the next attempt uses a rotated secret.
 *
 * <p>The delay of attempt n is drawn from the upper half of {@code initial * 2^n}, at most {@code
 * max}. Not thread-safe.
 */
public final class Backoff {
  /** The maximum exponent, which prevents an overflow. */
  private static final int MAX_DOUBLINGS = 30;

  private final long initialMillis;
  private final long maxMillis;
  private final DoubleSupplier random;
  private final long fatalAfterMillis;

  /** Reads the credentials again, and returns their version. */
  private final IntSupplier credentials;

  /** The version of the credentials after the last refusal. */
  private int refusedVersion;

  /** Whether new credentials have had their one extra attempt after {@code fatal.after.ms}. */
  private boolean extended;

  /** Whether the next attempt uses the initial delay, since there are new credentials to try. */
  private boolean early;

  private boolean lastWasEarly;

  private int attempt;

  /** The sum of the delays since the first failure, used as the elapsed time. */
  private long waitedMillis;

  /** The value of {@link #waitedMillis} when the refusals began; negative while there are none. */
  private long refusedFrom = -1;

  /**
   * Creates a backoff from a connector's settings. The maximum delay also caps the first delay.
   *
   * @param random yields values in [0, 1)
   */
  public static Backoff of(AbstractConfig config, DoubleSupplier random) {
    Duration initial = ConnectionKeys.RECONNECT_BACKOFF.of(config);
    Duration max = ConnectionKeys.RECONNECT_BACKOFF_MAX.of(config);
    return new Backoff(
        initial.compareTo(max) < 0 ? initial : max,
        max,
        ConnectionKeys.FATAL_AFTER.of(config),
        () -> RotatableConfig.rereadCredentials(config),
        random);
  }

  /**
   * Creates a backoff.
   *
   * @param initial the first delay, at least 1 ms
   * @param max the longest delay, at least {@code initial}
   * @param fatalAfter how long a misconfiguration is retried
   * @param random yields values in [0, 1); injected for tests
   */
  public Backoff(
      Duration initial,
      Duration max,
      Duration fatalAfter,
      IntSupplier credentials,
      DoubleSupplier random) {
    if (initial.toMillis() < 1 || max.compareTo(initial) < 0) {
      throw new IllegalArgumentException("internal error: backoff needs 1 ms <= initial <= max");
    }
    this.initialMillis = initial.toMillis();
    this.maxMillis = max.toMillis();
    this.fatalAfterMillis = fatalAfter.toMillis();
    this.credentials = credentials;
    this.random = random;
  }

  /** The delay before the next attempt; each call counts as one more failure. */
  public Duration next() {
    long ceiling = Math.min(maxMillis, initialMillis << Math.min(attempt, MAX_DOUBLINGS));
    if (ceiling <= 0) {
      ceiling = maxMillis;
    }
    if (early) {
      ceiling = initialMillis;
    }
    lastWasEarly = early;
    early = false;
    attempt++;
    long half = ceiling / 2;
    long delay = ceiling - (long) (half * random.getAsDouble());
    waitedMillis += delay;
    return Duration.ofMillis(delay);
  }

  /**
   * Decides whether a failure is fatal yet. Call it for each failure, before {@link #next()}.
   *
   * @return the failure; a misconfiguration is wrapped as an outage until it has lasted for {@code
   *     fatal.after.ms} without an intervening outage
   */
  public BrokerException judge(BrokerException failure) {
    if (failure.isRetriable()) {
      refusedFrom = -1;
      return failure;
    }
    if (refusedFrom < 0) {
      refusedFrom = waitedMillis;
    }
    int version = credentials.getAsInt();
    boolean fatal = waitedMillis - refusedFrom >= fatalAfterMillis;
    // Once fatal.after.ms has passed, changed credentials get only one extra attempt. A dynamic
    // secret changes at each read, and would otherwise keep the task retrying for ever.
    if (fatal && version != refusedVersion && !extended) {
      extended = true;
      fatal = false;
    }
    // Changed credentials shorten the next delay, but never twice in a row, since a dynamic secret
    // changes at each read.
    early = version != refusedVersion && !lastWasEarly;
    refusedVersion = version;
    return fatal ? failure : BrokerException.outage(failure.getMessage(), failure);
  }

  /** How many failures there have been since the last {@link #reset()}. */
  public int failures() {
    return attempt;
  }

  /** Forgets past failures; called after a success. */
  public void reset() {
    attempt = 0;
    waitedMillis = 0;
    extended = false;
    refusedFrom = -1;
  }
}
