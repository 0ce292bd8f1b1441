package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.CallPool;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.sink.ParkedSends;
import com.babelqueue.connect.sink.Send;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Looks up and caches the records' queues. A missing queue that a template names is looked up again
 * after a while, since it may have been created.
 *
 * <p>Only the task thread starts lookups; any thread may evict a queue.
 */
final class Destinations implements AutoCloseable {
  /**
   * The number of lookup threads: enough to look up 1,000 queues in about 2 s at 20 ms per call.
   */
  private static final int THREADS = 16;

  private static final String MISSING = "destination";

  /** How long a lookup that found no queue, or that failed, is valid. */
  private static final Duration MISSING_FOR = Duration.ofSeconds(10);

  /** The request timeout is this many times the longest wait of the task thread for lookups. */
  private static final int WAITS_PER_TIMEOUT = 10;

  /** The size at which the cache is cleared, since a template can name any number of queues. */
  private static final int MAX_CACHED = 10_000;

  private final SqsSinkConfig config;
  private final SqsClients clients;
  private final Clock clock;
  private final Map<String, LookUp> cache = new ConcurrentHashMap<>();

  /** The started lookups whose result is not yet used. Owned by the task thread. */
  private final Map<String, CompletableFuture<LookUp>> pendingLookUps = new HashMap<>();

  private final ExecutorService pool;

  Destinations(SqsSinkConfig config, SqsClients clients, Clock clock) {
    this.config = config;
    this.clients = clients;
    this.clock = clock;
    this.pool = CallPool.of(THREADS, "sqs-look-up-" + config.connectorName());
  }

  /**
   * Looks up the fixed queue; with a template, only checks that SQS responds.
   *
   * @throws BrokerException if the queue is missing or does not match the settings, or SQS is
   *     unreachable
   */
  void check() throws BrokerException {
    Optional<SqsQueue> fixed = config.fixedQueue();
    if (fixed.isEmpty()) {
      clients.reach();
      return;
    }
    ResolvedQueue queue = clients.queues().resolve(fixed.get());
    if (SqsSinkConfig.CONTENT_DEDUPLICATION.of(config) && !queue.contentDeduplication()) {
      throw BrokerException.misconfigured(
          SqsSinkConfig.CONTENT_DEDUPLICATION.key(),
          "queue "
              + queue.name()
              + " has no content-based deduplication; enable it on the queue, or set this setting to false",
          null);
    }
    cache.put(SqsSinkConfig.QUEUE.of(config), new LookUp(queue, false, null, Long.MAX_VALUE));
  }

  /**
   * Returns the lookups of the sends' destinations. It calls SQS, in parallel, the first time that
   * a queue is named, and again while it is missing or its lookup fails. It waits only briefly, and
   * not at all for a queue whose last lookup met an outage.
   *
   * @return the results by destination; without those that are still {@link #pending}
   * @throws BrokerException if the wait is interrupted
   */
  Map<String, LookUp> find(List<Send> sends) throws BrokerException {
    Map<String, LookUp> found = new HashMap<>();
    Map<String, CompletableFuture<LookUp>> needed = new HashMap<>();
    List<CompletableFuture<LookUp>> awaited = new ArrayList<>();
    long now = clock.millis();
    for (Send send : sends) {
      String destination = send.message().destination();
      if (found.containsKey(destination) || needed.containsKey(destination)) {
        continue;
      }
      LookUp last = cache.get(destination);
      if (last != null && last.failure() == null && last.until() > now) {
        found.put(destination, last);
        continue;
      }
      CompletableFuture<LookUp> lookUp = pendingLookUps.get(destination);
      if (lookUp == null || (lookUp.isDone() && lookUp.join().until() <= now)) {
        lookUp = CompletableFuture.supplyAsync(() -> tryLookUp(destination), pool);
        pendingLookUps.put(destination, lookUp);
        if (last == null || !last.isOutage()) {
          awaited.add(lookUp);
        }
      }
      needed.put(destination, lookUp);
    }
    try {
      ParkedSends.awaitBriefly(
          awaited, config.settings().requestTimeout().dividedBy(WAITS_PER_TIMEOUT));
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("looking up a queue", e);
    }
    needed.forEach((destination, lookUp) -> {
      if (lookUp.isDone()) {
        found.put(destination, remember(destination, lookUp.join()));
      }
    });
    return found;
  }

  private LookUp remember(String destination, LookUp result) {
    pendingLookUps.remove(destination);
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    cache.put(destination, result);
    return result;
  }

  /** Returns the lookup of a destination for which {@link #find} has just returned no result. */
  CompletableFuture<?> pending(String destination) {
    return Objects.requireNonNull(pendingLookUps.get(destination));
  }

  /**
   * Whether a record's queue, which SQS no longer finds, is certainly missing, rather than hidden
   * by a missing permission.
   */
  boolean isSurelyMissing(Send send) throws BrokerException {
    return clients
        .queues()
        .isSurelyMissing(SqsQueue.parse(SqsSinkConfig.QUEUE.key(), send.message().destination()));
  }

  /**
   * Reports a missing queue. If a missing permission may be the cause, the record is retried, since
   * the permission can be granted.
   */
  static void reportMissing(Send send, boolean surely) {
    String names = SqsSinkConfig.QUEUE + " routes this record to a queue that does not exist";
    if (surely) {
      send.rejected(MISSING, names + ", or is in another region");
    } else {
      send.unroutable(
          MISSING,
          names
              + ", or that the credentials have no permission for; create it or grant access to the queue");
    }
  }

  private LookUp tryLookUp(String destination) {
    try {
      return lookUp(destination);
    } catch (BrokerException e) {
      return new LookUp(null, false, e, clock.millis() + MISSING_FOR.toMillis());
    }
  }

  private LookUp lookUp(String destination) throws BrokerException {
    SqsQueue reference;
    try {
      reference = SqsQueue.parse(SqsSinkConfig.QUEUE.key(), destination);
    } catch (ConfigException e) {
      return new LookUp(null, true, null, Long.MAX_VALUE);
    }
    if (!clients.reach(reference)) {
      return new LookUp(null, true, null, Long.MAX_VALUE);
    }
    Optional<ResolvedQueue> found = clients.queues().find(reference);
    return found.isPresent()
        ? new LookUp(found.get(), false, null, Long.MAX_VALUE)
        : new LookUp(
            null,
            clients.queues().isSurelyMissing(reference),
            null,
            clock.millis() + MISSING_FOR.toMillis());
  }

  /**
   * Evicts a queue that has failed.
   *
   * @return whether records, rather than the settings, chose the queue
   */
  boolean forget(ResolvedQueue queue) {
    cache.values().removeIf(known -> queue.equals(known.queue()));
    return !config.destination().isFixed();
  }

  /** Abandons the lookups in flight. */
  @Override
  public void close() {
    pool.shutdownNow();
  }

  /**
   * The result of a lookup.
   *
   * @param queue null if there is none
   * @param surelyMissing whether a missing permission is ruled out
   * @param failure why the lookup failed, or null. A failure is used only once
   * @param until when the result expires, in ms of the clock
   */
  record LookUp(
      @Nullable ResolvedQueue queue,
      boolean surelyMissing,
      @Nullable BrokerException failure,
      long until) {
    boolean isOutage() {
      return failure != null && failure.isRetriable();
    }
  }
}
