package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.CallPool;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;

/**
 * Deletes messages and changes their visibility, in parallel batches of ten with a result for each
 * entry.
 *
 * <p>Called by several threads, each of which waits while its batches run on a thread pool. A list
 * that fits one batch is sent on the calling thread.
 */
final class SqsSettlement implements AutoCloseable {
  /** The timeout of a delete's second attempt, as a multiple of the request timeout. */
  private static final int LATE_TIMEOUTS = 3;

  /** The longest pause before a throttled call is repeated. */
  private static final long THROTTLED_MILLIS = 250;

  /**
   * The most attempts for an entry with an {@link #INTERNAL} fault, since each call costs money.
   */
  private static final int INTERNAL_ATTEMPTS = 3;

  /** The codes with which SQS reports a fault of its own for one entry. */
  private static final Set<String> INTERNAL =
      Set.of("InternalError", "InternalFailure", "ServiceUnavailable");

  private final SqsClients clients;
  private final ExecutorService pool;
  private final int threads;
  private final Set<String> named;
  private final Duration timeout;

  /**
   * The time after which a call is abandoned; the client's own timeouts normally expire earlier.
   */
  private final Duration callLimit;

  /**
   * Creates the pool.
   *
   * @param named the queues that the settings name without a wildcard
   */
  SqsSettlement(SqsClients clients, SqsSourceConfig config, Set<String> named) {
    this.named = named;
    this.clients = clients;
    this.threads = config.settleThreads();
    this.timeout = config.settings().requestTimeout();
    // Allow one timeout for throttled retries, plus the timeouts of a delete's two attempts.
    this.callLimit = timeout.multipliedBy(2 + LATE_TIMEOUTS).plusSeconds(1);
    this.pool =
        CallPool.of(threads, "sqs-settle-" + config.connectorName() + "-" + config.taskId());
  }

  /**
   * Deletes messages.
   *
   * @return the messages that SQS did not delete, with the error code
   * @throws BrokerException when no call succeeded, or a setting is at fault
   */
  List<Unsettled> delete(List<Delivery> deliveries) throws BrokerException {
    return send(deliveries, "deleting from queue ", this::deleteBatch);
  }

  /**
   * Makes messages visible after a number of seconds.
   *
   * @return the messages that SQS did not change, with the error code
   * @throws BrokerException when no call succeeded, or a setting is at fault
   */
  List<Unsettled> changeVisibility(List<Delivery> deliveries, ToLongFunction<Receipt> seconds)
      throws BrokerException {
    return send(
        deliveries,
        "changing visibility in queue ",
        (queue, batch) -> changeBatch(queue, batch, seconds));
  }

  /** Abandons the calls in flight. */
  @Override
  public void close() {
    pool.shutdownNow();
  }

  private List<BatchResultErrorEntry> deleteBatch(ResolvedQueue queue, List<Delivery> batch) {
    List<DeleteMessageBatchRequestEntry> entries =
        IntStream.range(0, batch.size())
            .mapToObj(i ->
                DeleteMessageBatchRequestEntry.builder()
                    .id(Integer.toString(i))
                    .receiptHandle(Receipt.of(batch.get(i)).handle())
                    .build())
            .toList();
    try {
      return clients.direct().delete(queue.url(), entries, timeout).failed();
    } catch (ApiCallTimeoutException e) {
      // Retry: deleting twice does no harm, whereas a reconnect would abandon every receive in
      // flight.
      return clients
          .direct()
          .delete(queue.url(), entries, timeout.multipliedBy(LATE_TIMEOUTS))
          .failed();
    }
  }

  private List<BatchResultErrorEntry> changeBatch(
      ResolvedQueue queue, List<Delivery> batch, ToLongFunction<Receipt> seconds) {
    List<ChangeMessageVisibilityBatchRequestEntry> entries =
        IntStream.range(0, batch.size())
            .mapToObj(i ->
                ChangeMessageVisibilityBatchRequestEntry.builder()
                    .id(Integer.toString(i))
                    .receiptHandle(Receipt.of(batch.get(i)).handle())
                    .visibilityTimeout((int) seconds.applyAsLong(Receipt.of(batch.get(i))))
                    .build())
            .toList();
    try {
      return clients.direct().changeVisibility(queue.url(), entries, timeout).failed();
    } catch (SdkException e) {
      if (named.equals(Set.of(queue.name())) || !SqsFailures.isDenied(e)) {
        throw e;
      }
      // Fail only these entries, so that other queues continue; SQS redelivers the messages after
      // their timeout.
      return entries.stream()
          .map(entry -> BatchResultErrorEntry.builder().id(entry.id()).code("AccessDenied").build())
          .toList();
    }
  }

  private List<Unsettled> send(List<Delivery> deliveries, String verb, BatchCall call)
      throws BrokerException {
    List<List<Delivery>> batches = batches(deliveries);
    List<Callable<List<Unsettled>>> calls = new ArrayList<>();
    for (List<Delivery> batch : batches) {
      calls.add(() -> sendOne(batch, verb, call));
    }
    if (calls.size() == 1) {
      return sendOne(batches.get(0), verb, call);
    }
    return gather(batches, invoke(calls));
  }

  /**
   * Sends one batch, and for one request timeout retries the entries that were throttled. Those
   * that failed inside SQS get {@link #INTERNAL_ATTEMPTS}. An undeleted message blocks its group
   * and is then redelivered.
   */
  private List<Unsettled> sendOne(List<Delivery> batch, String verb, BatchCall call)
      throws BrokerException {
    long end = System.nanoTime() + timeout.toNanos();
    List<Unsettled> unsettled = new ArrayList<>();
    List<Delivery> next = batch;
    for (int attempts = 1; ; attempts++) {
      List<Delivery> again = new ArrayList<>();
      for (Unsettled entry : attempt(next, verb, call)) {
        if ((SqsFailures.isThrottling(entry.reason())
                || (attempts < INTERNAL_ATTEMPTS && INTERNAL.contains(entry.reason())))
            && System.nanoTime() - end < 0) {
          again.add(entry.delivery());
        } else {
          unsettled.add(entry);
        }
      }
      if (again.isEmpty()) {
        return unsettled;
      }
      next = again;
      try {
        Thread.sleep(ThreadLocalRandom.current().nextLong(THROTTLED_MILLIS));
      } catch (InterruptedException e) {
        throw BrokerException.interrupted("settlement", e);
      }
    }
  }

  private List<Unsettled> attempt(List<Delivery> batch, String verb, BatchCall call)
      throws BrokerException {
    ResolvedQueue queue = Receipt.of(batch.get(0)).queue();
    try {
      return call.send(queue, batch).stream()
          .map(entry -> new Unsettled(batch.get(Integer.parseInt(entry.id())), entry.code()))
          .toList();
    } catch (SdkException e) {
      String throttling = SqsFailures.throttling(e);
      if (throttling != null) {
        return batch.stream().map(delivery -> new Unsettled(delivery, throttling)).toList();
      }
      throw clients.failure(verb + queue.name(), e);
    }
  }

  private List<Future<List<Unsettled>>> invoke(List<Callable<List<Unsettled>>> calls)
      throws BrokerException {
    int rounds = (calls.size() + threads - 1) / threads;
    try {
      return pool.invokeAll(
          calls, callLimit.multipliedBy(rounds).toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("settlement", e);
    }
  }

  /**
   * Collects all results. If some calls succeeded, a failed call's messages count as unsettled:
   * reporting the whole list as failed would duplicate settled messages.
   */
  private static List<Unsettled> gather(
      List<List<Delivery>> batches, List<Future<List<Unsettled>>> results) throws BrokerException {
    List<Unsettled> unsettled = new ArrayList<>();
    BrokerException outage = null;
    int failures = 0;
    for (int i = 0; i < batches.size(); i++) {
      try {
        unsettled.addAll(CallPool.answer(results.get(i), "settlement"));
      } catch (BrokerException e) {
        if (!e.isRetriable()) {
          throw e;
        }
        outage = e;
        failures++;
        batches.get(i).forEach(delivery -> unsettled.add(new Unsettled(delivery, e.getMessage())));
      }
    }
    if (failures == batches.size() && outage != null) {
      throw outage;
    }
    return unsettled;
  }

  /**
   * Splits deliveries by queue into batches of at most {@link SqsBinding#MAX_BATCH}, keeping their
   * order.
   */
  private static List<List<Delivery>> batches(List<Delivery> deliveries) {
    Map<ResolvedQueue, List<Delivery>> byQueue = new LinkedHashMap<>();
    for (Delivery delivery : deliveries) {
      byQueue
          .computeIfAbsent(Receipt.of(delivery).queue(), queue -> new ArrayList<>())
          .add(delivery);
    }
    List<List<Delivery>> batches = new ArrayList<>();
    for (List<Delivery> ofQueue : byQueue.values()) {
      for (int from = 0; from < ofQueue.size(); from += SqsBinding.MAX_BATCH) {
        batches.add(ofQueue.subList(from, Math.min(from + SqsBinding.MAX_BATCH, ofQueue.size())));
      }
    }
    return batches;
  }

  /** One batch call; returns the entries that failed. */
  @FunctionalInterface
  private interface BatchCall {
    List<BatchResultErrorEntry> send(ResolvedQueue queue, List<Delivery> batch);
  }
}
