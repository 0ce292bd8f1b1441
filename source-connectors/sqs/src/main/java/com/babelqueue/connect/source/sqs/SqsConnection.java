package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.CallPool;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.sqs.FailingQueues.Call;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * The clients of a task between an open and a close. Each call is an HTTP request of its own, so a
 * failed call concerns only its queue; see {@link FailingQueues}. Thread-safe.
 */
final class SqsConnection implements FailingQueues.Task {
  /** The pause of a queue whose deletes have to catch up. */
  private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(100);

  /** The longest part of a backoff, after which a pull returns its credit and sees changes. */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

  /** With three attempts each, enough for the connections that a task has by default. */
  private static final int MAX_PROBES = 50;

  private final SqsSourceConfig config;
  private final TaskQueues task;
  private final SqsClients clients;
  private final QueueLookups queues;

  /** Runs probes, late lookups and the retries of deletes. */
  private final ExecutorService background;

  private final FailingQueues failing;
  private final ReceiveCalls receives;
  private final SqsSettlement settlement;
  private final Deletes deletes;

  private SqsConnection(SqsSourceConfig config, TaskQueues task, SqsClients clients)
      throws BrokerException {
    this.config = config;
    this.task = task;
    this.clients = clients;
    this.queues = new QueueLookups(config, clients, task.lookups());
    this.background = CallPool.of(EachQueue.QUICKLY, config.threadName("retry"));
    this.failing =
        new FailingQueues(
            this,
            task.failing(),
            () -> Backoff.of(config, () -> ThreadLocalRandom.current().nextDouble()),
            background,
            task.ticker());
    this.receives = new ReceiveCalls(config, clients, task, failing, queues.shortestLock());
    this.settlement = new SqsSettlement(config, clients, task, failing);
    this.deletes = new Deletes(settlement, failing, background);
  }

  /**
   * Connects and looks up the queues.
   *
   * @throws BrokerException on an outage, or when a setting is at fault
   */
  static SqsConnection open(SqsSourceConfig config, TaskQueues task) throws BrokerException {
    SqsClients clients = config.open();
    try {
      return new SqsConnection(config, task, clients);
    } catch (BrokerException | RuntimeException e) {
      clients.close();
      throw e;
    }
  }

  QueueLookups queues() {
    return queues;
  }

  ReceiveCalls receives() {
    return receives;
  }

  SqsSettlement settlement() {
    return settlement;
  }

  Deletes deletes() {
    return deletes;
  }

  /** Whether all these queues are in the region and on the server of this connection. */
  boolean reaches(SqsSourceConfig other) {
    return other.references().stream().allMatch(clients::reach);
  }

  /** Receives with a blocking call, unless the queue has to wait, which {@link #longPoll} does. */
  List<Delivery> receive(String reference, int max, Duration wait)
      throws BrokerException, InterruptedException {
    ResolvedQueue queue = queues.get(reference);
    if (queue == null
        || failing.hasFailed(queue.name(), Call.RECEIVE)
        || deletes.areBehind(queue.name())) {
      return List.of();
    }
    return receives.receive(queue, max, wait);
  }

  /** Takes an empty queue's next step without blocking: a pause, its lookup or a long poll. */
  CompletableFuture<List<Delivery>> longPoll(String reference, int max, Duration wait) {
    ResolvedQueue queue = queues.get(reference);
    String name = queue == null ? QueueLookups.parse(reference).name() : queue.name();
    Duration pause =
        deletes.areBehind(name) ? CATCH_UP_PAUSE : failing.untilDue(name, Call.RECEIVE);
    if (!pause.isZero()) {
      return ReceiveCalls.nothingAfter(Collections.min(List.of(pause, LONGEST_PAUSE)));
    }
    return queue != null
        ? receives.longPoll(queue, max, wait)
        : CompletableFuture.supplyAsync(() -> lookUp(reference, name), background)
            .thenCompose(ReceiveCalls::nothingAfter);
  }

  /** Returns the pause before the queue's next step. */
  private Duration lookUp(String reference, String name) {
    long begun = task.ticker().getAsLong();
    try {
      try {
        queues.lookUp(reference);
        return Duration.ZERO;
      } catch (BrokerException e) {
        return receives.failed(name, begun, e);
      }
    } catch (BrokerException e) {
      throw new CompletionException(e);
    }
  }

  /** Forgets a queue that is no longer read. */
  void forget(String reference, String name) {
    queues.forget(reference);
    receives.forget(name);
    failing.forget(name, Call.RECEIVE);
  }

  /**
   * Probes with a new client too, since the server may have dropped the idle connections unnoticed.
   * Further probes then use those connections up, so that no queue waits out a backoff for each.
   */
  @Override
  public boolean reachesSqs() {
    try {
      if (answers(clients)) {
        return true;
      }
      try (SqsClients fresh = config.open()) {
        if (!answers(fresh)) {
          return false;
        }
      }
      int probes = 0;
      while (probes < MAX_PROBES && !answers(clients)) {
        probes++;
      }
      return true;
    } catch (BrokerException e) {
      return !e.isRetriable();
    }
  }

  /** Throws if a further probe would not help: after a timeout, or a refusal. */
  private static boolean answers(SqsClients probed) throws BrokerException {
    try {
      probed.reach();
      return true;
    } catch (BrokerException e) {
      if (!e.isRetriable() || FailingQueues.isTimeout(e)) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public boolean allQueues(Predicate<String> condition) {
    return task.allReadable(condition);
  }

  @Override
  public void reportOutage(BrokerException failure) {
    task.outages().accept(failure);
  }

  /**
   * Closes the clients in the background, once the open receives have ended.
   *
   * @return the receipts of the messages that are still to be deleted
   */
  List<Receipt> close(UnwantedMessages unwanted) {
    failing.close();
    receives.stop();
    LogContext.thread(() -> closeAfterReceives(unwanted), config.threadName("closing")).start();
    return deletes.close();
  }

  private void closeAfterReceives(UnwantedMessages unwanted) {
    try {
      unwanted.releaseUntilEndOf(receives, settlement);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      background.shutdownNow();
      receives.close();
      settlement.close();
      clients.close();
    }
  }
}
