package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.sqs.FailingQueues.Call;
import com.babelqueue.connect.source.sqs.SqsSettlement.Failed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes messages, and repeats a failed call after its queue's backoff, until SQS answers it.
 * Kafka has these messages, so a redelivery would repeat them out of order, and bring them nearer
 * to the dead-letter queue.
 *
 * <p>Only the receipts wait here, so a failing queue takes none of the task's in-flight capacity.
 * Their number is bounded, since a queue is not read while its deletes keep failing. Belongs to one
 * connection. Thread-safe.
 */
final class Deletes {
  private static final EscapingLogger LOG = EscapingLogger.of(Deletes.class);

  private final SqsSettlement calls;
  private final FailingQueues failing;
  private final Executor background;

  /** The receipts that wait for their queue's next retry; guarded by this. */
  private final Map<String, List<Receipt>> waiting = new HashMap<>();

  /** The receipts of each queue's running retry; written under this lock, read by any thread. */
  private final Map<String, List<Receipt>> running = new ConcurrentHashMap<>();

  /** Guarded by this. */
  private boolean closed;

  Deletes(SqsSettlement calls, FailingQueues failing, Executor background) {
    this.calls = calls;
    this.failing = failing;
    this.background = background;
  }

  /** Deletes what the last connection could not, before this one receives those messages again. */
  synchronized void resume(List<Receipt> undeleted) {
    undeleted.forEach(this::add);
    List.copyOf(waiting.keySet()).forEach(this::start);
  }

  /**
   * Deletes messages, or leaves them to the retry of a queue whose deletes keep failing.
   *
   * @return the messages that are not deleted yet
   * @throws BrokerException when a setting is at fault
   */
  List<Failed> delete(List<Receipt> receipts) throws BrokerException {
    List<Failed> failed = new ArrayList<>();
    List<Receipt> due = new ArrayList<>(receipts.size());
    for (Receipt receipt : receipts) {
      if (failing.keepsFailing(receipt.queue().name(), Call.DELETE)) {
        failed.add(new Failed(receipt, "its queue's deletes fail, and are being retried", true));
      } else {
        due.add(receipt);
      }
    }
    failed.addAll(calls.delete(due));
    keep(failed);
    return failed;
  }

  /** Whether a receive could get messages again that only wait to be deleted. */
  boolean areBehind(String queue) {
    return running.containsKey(queue) || failing.keepsFailing(queue, Call.DELETE);
  }

  /** Ends the retries, and returns the receipts for the next connection. */
  synchronized List<Receipt> close() {
    closed = true;
    return Stream.concat(running.values().stream(), waiting.values().stream())
        .flatMap(List::stream)
        .toList();
  }

  private void keep(List<Failed> failed) {
    for (Failed one : failed) {
      if (one.unanswered()) {
        keep(one.receipt());
      }
    }
  }

  private synchronized void keep(Receipt receipt) {
    String queue = receipt.queue().name();
    if (add(receipt) && !running.containsKey(queue)) {
      schedule(queue);
    }
  }

  /** Returns whether no other receipt of the queue was waiting. */
  private boolean add(Receipt receipt) {
    List<Receipt> ofQueue =
        waiting.computeIfAbsent(receipt.queue().name(), queue -> new ArrayList<>());
    ofQueue.add(receipt);
    return ofQueue.size() == 1;
  }

  private void schedule(String queue) {
    long delay = failing.untilDue(queue, Call.DELETE).toNanos();
    CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Runnable::run)
        .execute(LogContext.carriedInto(() -> start(queue)));
  }

  private synchronized void start(String queue) {
    List<Receipt> receipts = closed ? null : waiting.remove(queue);
    if (receipts != null) {
      running.put(queue, receipts);
      background.execute(() -> retry(queue, receipts));
    }
  }

  /** Makes one call, and the others only if SQS has answered it. */
  private void retry(String queue, List<Receipt> receipts) {
    int first = Math.min(SqsBinding.MAX_BATCH, receipts.size());
    try {
      List<Receipt> trial = receipts.subList(0, first);
      List<Failed> failed = calls.delete(trial);
      keep(failed);
      reportDeleted(trial, failed);
      List<Receipt> others = receipts.subList(first, receipts.size());
      reportDeleted(others, delete(others));
    } catch (BrokerException e) {
      // The queue is read again, and its next delete reports this.
      failing.forget(queue, Call.DELETE);
      LOG.debug("Queue {} will deliver undeleted messages again: {}", queue, e.getMessage());
    } finally {
      ended(queue);
    }
  }

  private static void reportDeleted(List<Receipt> receipts, List<Failed> failed) {
    Set<Receipt> left = failed.stream().map(Failed::receipt).collect(Collectors.toSet());
    receipts.stream()
        .filter(receipt -> !left.contains(receipt))
        .forEach(receipt -> receipt.deletedLate().complete(true));
  }

  private synchronized void ended(String queue) {
    running.remove(queue);
    if (waiting.containsKey(queue)) {
      schedule(queue);
    }
  }
}
