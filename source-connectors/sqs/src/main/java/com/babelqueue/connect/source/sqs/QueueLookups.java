package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queues that one connection has looked up, by their names in the settings. A queue that is
 * added later, or whose lookup failed, is looked up before its first receive. Thread-safe.
 */
final class QueueLookups {
  private final SqsSourceConfig config;
  private final SqsClients clients;
  private final Consumer<ResolvedQueue> listener;
  private final Map<String, ResolvedQueue> found = new ConcurrentHashMap<>();
  private final AtomicLong shortestLockSeconds = new AtomicLong(Long.MAX_VALUE);

  /**
   * Looks up the configured queues.
   *
   * @throws BrokerException on an outage, or when a queue is missing or forbidden
   */
  QueueLookups(SqsSourceConfig config, SqsClients clients, Consumer<ResolvedQueue> listener)
      throws BrokerException {
    this.listener = listener;
    this.config = config;
    this.clients = clients;
    EachQueue.ask(config.queues(), EachQueue.QUICKLY, this::lookUp);
  }

  static SqsQueue parse(String reference) {
    return SqsQueue.parse(SqsSourceConfig.QUEUES.key(), reference);
  }

  /** Asks SQS, and remembers the answer. */
  ResolvedQueue lookUp(String reference) throws BrokerException {
    ResolvedQueue queue = config.withTimeout(clients.queues().resolve(parse(reference)));
    shortestLockSeconds.accumulateAndGet(queue.visibilityTimeout().toSeconds(), Math::min);
    found.put(reference, queue);
    listener.accept(queue);
    return queue;
  }

  /** Returns null until the queue has been looked up. */
  @Nullable ResolvedQueue get(String reference) {
    return found.get(reference);
  }

  /** The shortest visibility timeout, that of dropped queues included. */
  Duration shortestLock() {
    return Duration.ofSeconds(shortestLockSeconds.get());
  }

  void forget(String reference) {
    found.remove(reference);
  }
}
