package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.CallPool;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.source.sqs.FailingQueues.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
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
  private final TaskQueues task;
  private final FailingQueues failing;
  private final Duration timeout;

  /**
   * The time after which a call is abandoned; the client's own timeouts normally expire earlier.
   */
  private final Duration callLimit;

  /** Leaves half of the threads to other queues while one queue's deletes time out. */
  private final Semaphore lateAttempts;

  SqsSettlement(
      SqsSourceConfig config, SqsClients clients, TaskQueues task, FailingQueues failing) {
    this.task = task;
    this.failing = failing;
    this.clients = clients;
    this.threads = config.settleThreads();
    this.timeout = config.settings().requestTimeout();
    // Allow one timeout for throttled retries, plus the timeouts of a delete's two attempts.
    this.callLimit = timeout.multipliedBy(2 + LATE_TIMEOUTS).plusSeconds(1);
    this.lateAttempts = new Semaphore(Math.max(1, threads / 2));
    this.pool = CallPool.of(threads, config.threadName("settle"));
  }

  /**
   * Deletes messages.
   *
   * @return the messages that SQS did not delete
   * @throws BrokerException when a setting is at fault
   */
  List<Failed> delete(List<Receipt> receipts) throws BrokerException {
    return send(receipts, this::deleteOnce);
  }

  /**
   * Makes messages visible after a number of seconds.
   *
   * @return the messages that SQS did not change
   * @throws BrokerException when a setting is at fault
   */
  List<Failed> changeVisibility(List<Receipt> receipts, ToLongFunction<Receipt> seconds)
      throws BrokerException {
    return send(receipts, (queue, batch) -> changeOnce(queue, batch, seconds));
  }

  /** Abandons the calls in flight. */
  @Override
  public void close() {
    pool.shutdownNow();
  }

  private List<Failed> deleteOnce(ResolvedQueue queue, List<Receipt> batch) throws BrokerException {
    List<DeleteMessageBatchRequestEntry> entries =
        IntStream.range(0, batch.size())
            .mapToObj(i ->
                DeleteMessageBatchRequestEntry.builder()
                    .id(Integer.toString(i))
                    .receiptHandle(batch.get(i).handle())
                    .build())
            .toList();
    long begun = task.ticker().getAsLong();
    try {
      List<Failed> failed = refused(batch, deleteEvenIfLate(queue, entries));
      failing.answered(queue.name(), Call.DELETE, begun);
      return failed;
    } catch (SdkException e) {
      BrokerException failure = clients.failure("deleting from queue " + queue.name(), e);
      if (isUnanswered(e, failure)) {
        failing.failed(queue.name(), Call.DELETE, begun, failure);
      } else {
        failing.answered(queue.name(), Call.DELETE, begun);
      }
      return allFailed(batch, e, failure, SqsFailures.isMissingQueue(e));
    }
  }

  private List<BatchResultErrorEntry> deleteEvenIfLate(
      ResolvedQueue queue, List<DeleteMessageBatchRequestEntry> entries) {
    try {
      return clients.direct().delete(queue.url(), entries, timeout).failed();
    } catch (ApiCallTimeoutException e) {
      if (!lateAttempts.tryAcquire()) {
        throw e;
      }
      try {
        // Deleting twice does no harm.
        return clients
            .direct()
            .delete(queue.url(), entries, timeout.multipliedBy(LATE_TIMEOUTS))
            .failed();
      } finally {
        lateAttempts.release();
      }
    }
  }

  private List<Failed> changeOnce(
      ResolvedQueue queue, List<Receipt> batch, ToLongFunction<Receipt> seconds)
      throws BrokerException {
    List<ChangeMessageVisibilityBatchRequestEntry> entries =
        IntStream.range(0, batch.size())
            .mapToObj(i ->
                ChangeMessageVisibilityBatchRequestEntry.builder()
                    .id(Integer.toString(i))
                    .receiptHandle(batch.get(i).handle())
                    .visibilityTimeout((int) seconds.applyAsLong(batch.get(i)))
                    .build())
            .toList();
    try {
      return refused(
          batch, clients.direct().changeVisibility(queue.url(), entries, timeout).failed());
    } catch (SdkException e) {
      BrokerException failure = clients.failure("changing visibility in queue " + queue.name(), e);
      if (isUnanswered(e, failure)) {
        failing.suspectOutage(failure);
      }
      return allFailed(batch, e, failure, SqsFailures.isMissingQueue(e) || SqsFailures.isDenied(e));
    }
  }

  private static List<Failed> refused(List<Receipt> batch, List<BatchResultErrorEntry> entries) {
    return entries.stream()
        .map(entry -> new Failed(batch.get(Integer.parseInt(entry.id())), entry.code(), false))
        .toList();
  }

  private static boolean isUnanswered(SdkException cause, BrokerException failure) {
    return failure.isRetriable() && SqsFailures.throttling(cause) == null;
  }

  /**
   * Returns the results of a failed call, or throws if a setting is at fault.
   *
   * @param ofQueue whether the refusal leaves the task's other queues readable
   */
  private List<Failed> allFailed(
      List<Receipt> batch, SdkException cause, BrokerException failure, boolean ofQueue)
      throws BrokerException {
    if (!failure.isRetriable() && (!ofQueue || task.isOnly(batch.get(0).queue().name()))) {
      throw failure;
    }
    String reason = Objects.requireNonNullElse(SqsFailures.throttling(cause), failure.getMessage());
    boolean unanswered = isUnanswered(cause, failure);
    return batch.stream().map(receipt -> new Failed(receipt, reason, unanswered)).toList();
  }

  private List<Failed> send(List<Receipt> receipts, BatchCall call) throws BrokerException {
    List<List<Receipt>> batches = batches(receipts);
    if (batches.size() == 1) {
      return sendOne(batches.get(0), call);
    }
    List<Callable<List<Failed>>> calls = new ArrayList<>();
    batches.forEach(batch -> calls.add(() -> sendOne(batch, call)));
    List<Failed> failed = new ArrayList<>();
    for (Future<List<Failed>> result : invoke(calls)) {
      failed.addAll(CallPool.answer(result, "settlement"));
    }
    return failed;
  }

  /**
   * Sends one batch, and for one request timeout retries the entries that were throttled. Those
   * that failed inside SQS get {@link #INTERNAL_ATTEMPTS}. An undeleted message blocks its group
   * and is then redelivered.
   */
  private List<Failed> sendOne(List<Receipt> batch, BatchCall call) throws BrokerException {
    long end = System.nanoTime() + timeout.toNanos();
    List<Failed> failed = new ArrayList<>();
    List<Receipt> next = batch;
    for (int attempts = 1; ; attempts++) {
      List<Receipt> again = new ArrayList<>();
      for (Failed entry : call.send(batch.get(0).queue(), next)) {
        if ((SqsFailures.isThrottling(entry.reason())
                || (attempts < INTERNAL_ATTEMPTS && INTERNAL.contains(entry.reason())))
            && System.nanoTime() - end < 0) {
          again.add(entry.receipt());
        } else {
          failed.add(entry);
        }
      }
      if (again.isEmpty()) {
        return failed;
      }
      next = again;
      try {
        Thread.sleep(ThreadLocalRandom.current().nextLong(THROTTLED_MILLIS));
      } catch (InterruptedException e) {
        throw BrokerException.interrupted("settlement", e);
      }
    }
  }

  private List<Future<List<Failed>>> invoke(List<Callable<List<Failed>>> calls)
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
   * Splits receipts by queue into batches of at most {@link SqsBinding#MAX_BATCH}, keeping their
   * order.
   */
  private static List<List<Receipt>> batches(List<Receipt> receipts) {
    Map<ResolvedQueue, List<Receipt>> byQueue = new LinkedHashMap<>();
    for (Receipt receipt : receipts) {
      byQueue.computeIfAbsent(receipt.queue(), queue -> new ArrayList<>()).add(receipt);
    }
    List<List<Receipt>> batches = new ArrayList<>();
    for (List<Receipt> ofQueue : byQueue.values()) {
      for (int from = 0; from < ofQueue.size(); from += SqsBinding.MAX_BATCH) {
        batches.add(ofQueue.subList(from, Math.min(from + SqsBinding.MAX_BATCH, ofQueue.size())));
      }
    }
    return batches;
  }

  /**
   * A message that a call did not settle.
   *
   * @param reason SQS's error code, or why the call failed
   * @param unanswered whether the call ended with a 5xx status, a timeout or a lost connection
   */
  record Failed(Receipt receipt, String reason, boolean unanswered) {}

  /** One batch call; returns the entries that failed. */
  @FunctionalInterface
  private interface BatchCall {
    List<Failed> send(ResolvedQueue queue, List<Receipt> batch) throws BrokerException;
  }
}
