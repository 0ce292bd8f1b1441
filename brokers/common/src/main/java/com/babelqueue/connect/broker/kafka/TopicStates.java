package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.retry.OutageLog;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Caches the {@link TopicFacts} of topics. A source checks a record's topic here before it passes
 * the record to Connect, since a write that Kafka refuses fails the task.
 *
 * <p>Results are cached for 30 s. While Kafka is unavailable, topics count as unknown and lookups
 * pause for 30 s, so they never hold up messages for long. Used by the source engine's thread and,
 * for dead letters, by the task's thread.
 */
public final class TopicStates implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(TopicStates.class);
  private static final long TTL_NANOS = Duration.ofSeconds(30).toNanos();

  /** The cache's size limit, needed since dynamic routing may name any number of topics. */
  private static final int MAX_TOPICS = 10_000;

  /** The most topics in one lookup, which blocks its caller. */
  private static final int MAX_BATCH = 250;

  /** How long after its last use a topic is still renewed together with others. */
  private static final long IN_USE_NANOS = Duration.ofMinutes(5).toNanos();

  private final TopicFacts.Lookup lookup;
  private final Runnable disconnect;
  private final OutageLog outage = new OutageLog(LOG, "Still cannot check topics");
  private final Runnable refused;
  private final LongSupplier ticker;
  private final Map<String, Cached> cache = BoundedMap.byInsertion(MAX_TOPICS);

  private boolean unavailable;
  private boolean closed;

  /** The monotonic time of the next lookup; valid only while {@link #unavailable} is true. */
  private long retryAt;

  /** Creates a cache that connects on first use. */
  public static TopicStates open(KafkaSettings settings, String clientId, LongSupplier ticker) {
    KafkaAdmin kafka = KafkaAdmin.forTask(settings, clientId, ticker);
    return new TopicStates(
        TopicFacts.Lookup.batched(kafka::factsForWriter),
        kafka::close,
        settings::rereadCredentials,
        ticker);
  }

  /**
   * Creates a cache for the results of {@code lookup}.
   *
   * @param refused runs when Kafka has refused a client's settings, before the next client is
   *     created
   * @param ticker monotonic nanoseconds
   */
  public TopicStates(
      TopicFacts.Lookup lookup, Runnable disconnect, Runnable refused, LongSupplier ticker) {
    this.lookup = lookup;
    this.disconnect = disconnect;
    this.refused = refused;
    this.ticker = ticker;
  }

  /** The facts of a topic, at most half a minute old. Takes seconds at worst, and never throws. */
  public synchronized TopicFacts of(String topic) {
    long now = ticker.getAsLong();
    Cached last = cache.get(topic);
    if (last == null || now - last.at >= TTL_NANOS) {
      Set<String> topics = new HashSet<>(last == null ? List.of() : dueSoon(now));
      topics.add(topic);
      renew(topics, now);
      last = cache.get(topic);
      if (last == null || now - last.at >= TTL_NANOS) {
        return TopicFacts.UNKNOWN;
      }
    }
    last.usedAt = now;
    return last.facts;
  }

  /** Returns the topics in use that will expire next, whose renewal can share a lookup. */
  private List<String> dueSoon(long now) {
    return cache.entrySet().stream()
        .filter(entry -> now - entry.getValue().at >= TTL_NANOS / 2)
        .filter(entry -> now - entry.getValue().usedAt < IN_USE_NANOS)
        .map(Map.Entry::getKey)
        .limit(MAX_BATCH)
        .toList();
  }

  private void renew(Collection<String> topics, long now) {
    if (closed || (unavailable && now - retryAt < 0)) {
      return;
    }
    lookUp(topics)
        .forEach((topic, facts) -> {
          Cached last = cache.remove(topic);
          if (!facts.equals(TopicFacts.UNKNOWN)) {
            cache.put(topic, new Cached(facts, now, last == null ? now : last.usedAt));
          }
        });
  }

  private Map<String, TopicFacts> lookUp(Collection<String> topics) {
    try {
      Map<String, TopicFacts> facts = lookup.ofAll(topics);
      unavailable = false;
      outage.end();
      return facts;
    } catch (BrokerException e) {
      if (outage.failed(e, ticker.getAsLong())) {
        LOG.warn(
            "Cannot check topics before records are written; check kafka.bootstrap.servers and the Kafka user's permissions: {}",
            e.getMessage());
      }
      if (!e.isRetriable()) {
        refused.run();
      }
      unavailable = true;
      retryAt = ticker.getAsLong() + TTL_NANOS;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Map.of();
  }

  @Override
  public synchronized void close() {
    closed = true;
    disconnect.run();
  }

  private static final class Cached {
    final TopicFacts facts;
    final long at;
    long usedAt;

    Cached(TopicFacts facts, long at, long usedAt) {
      this.facts = facts;
      this.at = at;
      this.usedAt = usedAt;
    }
  }
}
