package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * The topics for which Kafka has refused a writer's authentication or permissions. Each new
 * producer logs over a hundred lines, so an admin client first checks whether access is restored.
 *
 * <p>Any thread may call {@link #add}; the other methods are for the writing thread.
 */
final class RefusedTopics implements AutoCloseable {
  /** The time after which a refusal is checked again. */
  private static final long RECHECK_NANOS = Duration.ofSeconds(10).toNanos();

  private final KafkaSettings settings;
  private final KafkaAdmin lookups;
  private final LongSupplier ticker;
  private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

  /** The version of the credentials that were refused. */
  private int credentials;

  /** A refusal, with the ticker's values at the refused write and at its latest confirmation. */
  private record Refusal(BrokerException cause, long writtenAt, long confirmedAt) {}

  /** Creates an empty set. The ticker gives monotonic nanoseconds. */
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
    // Refusals expire, since only a write is conclusive: not every authorizer lists what it allows.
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
   * Whether the refusal still applies. False for a different failure, which the next write reports.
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
