package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.retry.OutageLog;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Caches the {@link TopicFacts} of topics. A source learns of a refused record only when its task
 * has failed, so it checks here before it passes the record to Connect.
 *
 * <p>Each topic is looked up once in 30 s. While Kafka is unavailable, topics count as unknown and
 * lookups pause for 30 s, so they never hold up messages for long. Shared by the engine's thread
 * and, for dead letters, the task's.
 */
public final class TopicStates implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(TopicStates.class);
  private static final long FRESH_NANOS = Duration.ofSeconds(30).toNanos();

  /** The size of the cache, since messages may name any number of topics. */
  private static final int MOST_TOPICS = 1_000;

  private final TopicFacts.Lookup lookup;
  private final Runnable disconnect;
  private final OutageLog outage = new OutageLog(LOG, "Still cannot check topics");
  private final Runnable refused;
  private final LongSupplier ticker;
  private final Map<String, Seen> seen = BoundedMap.byInsertion(MOST_TOPICS);

  private boolean away;
  private boolean closed;

  /** Ticker value of the next attempt; meaningless unless {@link #away}. */
  private long retryAt;

  /** Creates a cache that connects on first use. */
  public static TopicStates open(KafkaSettings settings, String clientId, LongSupplier ticker) {
    KafkaAdmin kafka = KafkaAdmin.forTask(settings, clientId, ticker);
    return new TopicStates(
        kafka::factsForWriter, kafka::close, settings::rereadCredentials, ticker);
  }

  /**
   * Creates a cache around a lookup.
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
    Seen last = seen.get(topic);
    if (last != null && now - last.at < FRESH_NANOS) {
      return last.facts;
    }
    if (closed || (away && now - retryAt < 0)) {
      return TopicFacts.UNKNOWN;
    }
    TopicFacts facts = look(topic);
    if (!facts.equals(TopicFacts.UNKNOWN)) {
      seen.remove(topic);
      seen.put(topic, new Seen(facts, now));
    }
    return facts;
  }

  private TopicFacts look(String topic) {
    try {
      TopicFacts facts = lookup.of(topic);
      away = false;
      outage.end();
      return facts;
    } catch (BrokerException e) {
      if (outage.failed(e, ticker.getAsLong())) {
        LOG.warn(
            "Cannot check topics before records are written; check kafka.bootstrap.servers and its permissions: {}",
            e.getMessage());
      }
      if (!e.isRetriable()) {
        refused.run();
      }
      away = true;
      retryAt = ticker.getAsLong() + FRESH_NANOS;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return TopicFacts.UNKNOWN;
  }

  @Override
  public synchronized void close() {
    closed = true;
    disconnect.run();
  }

  private record Seen(TopicFacts facts, long at) {}
}
