package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.sink.OpenDestinations;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A session's cache of producers, one for each {@link ProducerKey}. It closes long-idle producers,
 * and those beyond the limit of {@link OpenDestinations}. Owned by the task thread.
 */
final class TopicProducers {

  static final Duration IDLE_LIMIT = Duration.ofMinutes(5);

  private final SendingSession session;
  private final Clock clock;

  /** The producers, least recently used first. */
  private final Map<ProducerKey, TopicProducer> producers = new LinkedHashMap<>(16, 0.75f, true);

  TopicProducers(SendingSession session, Clock clock) {
    this.session = session;
    this.clock = clock;
  }

  /** Returns a producer, which may not be ready yet. An unusable producer is replaced. */
  TopicProducer of(ProducerKey key) {
    TopicProducer producer = producers.get(key);
    if (producer == null || producer.isUnusable()) {
      boolean batched =
          PulsarSinkConfig.BATCHING.of(session.config()) != BatchingMode.NONE
              && (producer == null || producer.mayBatch());
      // The new producer must wait for the previous one to close, since both may have the same
      // name.
      CompletableFuture<Void> free =
          producer == null ? CompletableFuture.completedFuture(null) : producer.retire();
      boolean afterOutage = producer != null && producer.metOutage();
      int timeoutFactor = producer == null ? 1 : producer.nextTimeoutFactor();
      producer = TopicProducer.begin(session, key, batched, timeoutFactor, free);
      if (afterOutage) {
        producer.parkFirstSends();
      }
      producers.put(key, producer);
    }
    producer.usedAt(clock.millis());
    return producer;
  }

  /** Closes idle producers that have expired or exceed the limit. */
  void trim() {
    long longAgo = clock.millis() - IDLE_LIMIT.toMillis();
    Iterator<TopicProducer> eldest = producers.values().iterator();
    while (eldest.hasNext()) {
      TopicProducer producer = eldest.next();
      if (producer.lastUsed() > longAgo) {
        break;
      }
      if (producer.isIdle()) {
        eldest.remove();
        CompletableFuture<Void> unused = producer.retire();
      }
    }
    for (TopicProducer surplus :
        OpenDestinations.evict(
            producers, OpenDestinations.LIMIT, open -> open.isIdle() && !open.isOpening())) {
      CompletableFuture<Void> unused = surplus.retire();
    }
  }

  /** Closes the matching producers, even if they have messages in flight. */
  void retire(Predicate<ProducerKey> which) {
    producers.forEach((key, producer) -> {
      if (which.test(key)) {
        CompletableFuture<Void> unused = producer.retire();
      }
    });
  }
}
