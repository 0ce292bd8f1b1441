package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the topics to which a write failed with an authentication or authorization error. An
 * admin client checks that access is restored before a new producer is created, since each new
 * producer logs over a hundred lines.
 *
 * <p>Any thread may call {@link #add}; the other methods are for the writing thread.
 */
final class RefusedTopics implements AutoCloseable {
  private static final long RECHECK_NANOS = Duration.ofSeconds(10).toNanos();

  private final KafkaSettings settings;
  private final KafkaAdmin lookups;
  private final LongSupplier ticker;
  private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

  private int credentials;

  /**
   * An access error, with the monotonic times of the failed write and of the last check that
   * confirmed the error.
   */
  private record Refusal(BrokerException cause, long writtenAt, long confirmedAt) {}

  /** Creates an instance without refusals. The ticker gives monotonic nanoseconds. */
  RefusedTopics(KafkaSettings settings, String clientId, LongSupplier ticker) {
    this.settings = settings;
    this.ticker = ticker;
    lookups = KafkaAdmin.forTask(settings, clientId + "-access", ticker);
  }

  void add(String topic, BrokerException cause) {
    long now = ticker.getAsLong();
    refusals.put(topic, new Refusal(cause, now, now));
  }

  /** Returns why a write would fail; null if it should be tried. May take a few seconds. */
  @Nullable BrokerException of(String topic) throws BrokerException {
    if (credentials != settings.credentialsVersion()) {
      credentials = settings.credentialsVersion();
      refusals.clear();
    }
    long now = ticker.getAsLong();
    // Refusals expire so that a real write is tried again: not every authorizer reports the
    // authorized operations to an admin client.
    refusals.values().removeIf(old -> now - old.writtenAt() >= ClientHolder.RENEWAL.toNanos());
    Refusal refusal = refusals.get(topic);
    if (refusal != null && now - refusal.confirmedAt() >= RECHECK_NANOS) {
      if (stillApplies(topic, refusal.cause())) {
        refusals.put(topic, new Refusal(refusal.cause(), refusal.writtenAt(), now));
      } else {
        refusals.remove(topic);
        refusal = null;
      }
    }
    if (refusals.isEmpty()) {
      lookups.close();
    }
    return refusal == null ? null : refusal.cause();
  }

  /**
   * Whether the refusal still applies. Returns false if the check fails for another reason, so that
   * the next write reports that reason.
   */
  private boolean stillApplies(String topic, BrokerException refusal) throws BrokerException {
    boolean authenticationFailed = refusal.getCause() instanceof AuthenticationException;
    try {
      return lookups.factsForWriter(topic).state() == TopicState.FORBIDDEN && !authenticationFailed;
    } catch (BrokerException e) {
      return authenticationFailed && e.getCause() instanceof AuthenticationException;
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("writing to topic " + topic, e);
    }
  }

  @Override
  public void close() {
    lookups.close();
  }
}
