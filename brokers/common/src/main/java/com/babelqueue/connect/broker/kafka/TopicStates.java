package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.retry.OutageLog;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Remembers what Kafka would say to records for some topics. A source hears of a refused record
 * only when its task has failed, so it asks here before it hands the record over.
 *
 * <p>Each topic is looked at once in half a minute. While Kafka does not answer, topics count as
 * unknown, and the next attempt is made after the same time: a look never holds up messages for
 * long. Shared by the engine's thread and, for dead letters, the task's.
 */
public final class TopicStates implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(TopicStates.class);
  private static final long FRESH_NANOS = Duration.ofSeconds(30).toNanos();

  /** Messages may name topics without end; memory has one. */
  private static final int MOST_TOPICS = 1_000;

  private final ClientHolder<KafkaTopics> lookups;
  private final OutageLog outage = new OutageLog(LOG, "Still cannot check topics");
  private final Runnable refused;
  private final LongSupplier ticker;
  private final Map<String, Seen> seen =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Seen> eldest) {
          return size() > MOST_TOPICS;
        }
      };

  private boolean away;
  private boolean closed;

  /** Ticker value of the next attempt; meaningless unless {@link #away}. */
  private long retryAt;

  /**
   * @param source makes the client when it is first needed
   * @param refused runs when Kafka has refused a client's settings, before the next one is made
   * @param ticker nanoseconds that only grow
   */
  public TopicStates(Source source, Runnable refused, LongSupplier ticker) {
    this.refused = refused;
    this.lookups = new ClientHolder<>(source::open, ticker);
    this.ticker = ticker;
  }

  /** The state of a topic, at most half a minute old. Takes seconds at worst, and never throws. */
  public synchronized TopicState of(String topic) {
    long now = ticker.getAsLong();
    Seen last = seen.get(topic);
    if (last != null && now - last.at < FRESH_NANOS) {
      return last.state;
    }
    if (closed || (away && now - retryAt < 0)) {
      return TopicState.UNKNOWN;
    }
    TopicState state = look(topic);
    if (state != TopicState.UNKNOWN) {
      seen.remove(topic);
      seen.put(topic, new Seen(state, now));
    }
    return state;
  }

  private TopicState look(String topic) {
    try {
      TopicState state = lookups.run(topics -> topics.state(topic));
      away = false;
      outage.end();
      return state;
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
    return TopicState.UNKNOWN;
  }

  @Override
  public synchronized void close() {
    closed = true;
    lookups.close();
  }

  private record Seen(TopicState state, long at) {}

  /** Makes the client that looks. */
  @FunctionalInterface
  public interface Source {
    /**
     * Opens a client.
     *
     * @throws BrokerException when its settings are refused
     */
    KafkaTopics open() throws BrokerException;
  }
}
