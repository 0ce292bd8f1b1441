package com.babelqueue.connect.sink.pulsar;

import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The producers of a session, one for each topic. Those that have had nothing to do for long are
 * closed, and so are the least recently used beyond a number. Owned by the task's thread.
 */
final class TopicProducers {
  /** Beyond these, only producers stay that have something in flight. */
  static final int MOST_IDLE = 100;

  static final Duration IDLE_LIMIT = Duration.ofMinutes(5);

  private final SendingSession session;
  private final Clock clock;

  /** The least recently used first. */
  private final Map<ProducerKey, TopicProducer> producers = new LinkedHashMap<>(16, 0.75f, true);

  TopicProducers(SendingSession session, Clock clock) {
    this.session = session;
    this.clock = clock;
  }

  /** A producer, which may have just begun to be made; a worn one is replaced. */
  TopicProducer of(ProducerKey key) {
    TopicProducer producer = producers.get(key);
    if (producer == null || producer.isWorn()) {
      boolean batched =
          PulsarSinkConfig.BATCHING.of(session.config()) != BatchingMode.NONE
              && (producer == null || producer.mayBatch());
      // A name is free once its last owner is gone.
      CompletableFuture<Void> free =
          producer == null ? CompletableFuture.completedFuture(null) : producer.retire();
      producer = TopicProducer.begin(session, key, batched, free);
      producers.put(key, producer);
    }
    producer.usedAt(clock.millis());
    return producer;
  }

  /** Closes what has been idle for too long, or is one of too many. */
  void trim() {
    long longAgo = clock.millis() - IDLE_LIMIT.toMillis();
    Iterator<TopicProducer> eldest = producers.values().iterator();
    while (eldest.hasNext()) {
      TopicProducer producer = eldest.next();
      boolean tooMany = producers.size() > MOST_IDLE;
      if (!tooMany && producer.lastUsed() > longAgo) {
        return;
      }
      if (producer.isIdle()) {
        eldest.remove();
        CompletableFuture<Void> unused = producer.retire();
      }
    }
  }

  /** Closes some, whatever they have in flight. */
  void retire(Predicate<ProducerKey> which) {
    producers.forEach(
        (key, producer) -> {
          if (which.test(key)) {
            CompletableFuture<Void> unused = producer.retire();
          }
        });
  }
}
