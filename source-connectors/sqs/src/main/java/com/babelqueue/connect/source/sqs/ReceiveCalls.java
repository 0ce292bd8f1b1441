package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.broker.sqs.internal.ResponseGate;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;

/** Makes the receive calls of one connection to SQS. Thread-safe. */
final class ReceiveCalls implements AutoCloseable {
  /** The most messages SQS returns from one call. */
  static final int MAX_RECEIVE = 10;

  /** The longest wait for a late response, as a multiple of the request timeout. */
  private static final int LATE_TIMEOUTS = 4;

  /** The pause after a throttled long poll, which the SDK has already retried several times. */
  private static final Duration THROTTLED_PAUSE = Duration.ofSeconds(1);

  /** The pause before an unreadable queue is tried again. */
  private static final Duration UNREADABLE_PAUSE = Duration.ofSeconds(10);

  /** The pause after a long poll found no capacity for its response. */
  private static final Duration NO_CAPACITY_PAUSE = Duration.ofMillis(200);

  /** The longest poll time of a call that has reserved capacity for its response in advance. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

  /** How long to wait for a low-traffic queue's messages to be settled before polling again. */
  private static final Duration SETTLEMENT_WAIT = Duration.ofMillis(250);

  private static final EscapingLogger LOG = EscapingLogger.of(ReceiveCalls.class);

  private final SqsSourceConfig config;
  private final SqsClients clients;
  private final LongPolls longPolls;
  private final PollWaits waits;
  private final ResponseBudget budget;

  private final ReceiveSizes sizes;

  private final TaskQueues task;
  private final FailingQueues failing;
  private final AdaptiveTimeout timeout;
  private final UnreadResponses unread;
  private final LongSupplier ticker;
  private final MessageReader messages;

  /** The last logged cause of each queue's slowdown, to avoid repeated warnings. */
  private final Map<String, Slowdown> slowed = new ConcurrentHashMap<>();

  /** The calls that have begun and not ended. */
  private final AtomicInteger open = new AtomicInteger();

  /** Whether the task has left this connection; written by the engine's thread. */
  private volatile boolean stopped;

  /**
   * Prepares the calls.
   *
   * @param shortestLock the shortest visibility timeout of all queues
   */
  ReceiveCalls(
      SqsSourceConfig config,
      SqsClients clients,
      TaskQueues task,
      FailingQueues failing,
      Duration shortestLock) {
    this.task = task;
    this.failing = failing;
    this.timeout = task.timeout();
    this.unread = task.unread();
    this.ticker = task.ticker();
    this.config = config;
    this.clients = clients;
    this.longPolls = new LongPolls(clients, config);
    this.waits = new PollWaits(SqsSourceConfig.WAIT.of(config));
    this.budget =
        new ResponseBudget(SqsSourceConfig.MAX_IN_FLIGHT_BYTES.of(config), task.budget().limit());
    Duration inTime =
        Collections.min(List.of(config.settings().requestTimeout(), shortestLock.dividedBy(3)));
    this.sizes = new ReceiveSizes(new LinkCapacity(inTime, ticker), timeout);
    this.messages = MessageReader.of(config);
  }

  void extendBudget(boolean extended) {
    budget.extend(extended);
  }

  /**
   * Receives with a blocking call. Returns nothing for a throttled, failing or unreadable queue.
   * Also returns nothing for a low-traffic queue that was just emptied, so that a single long poll
   * takes over.
   */
  List<Delivery> receive(ResolvedQueue queue, int max, Duration wait)
      throws BrokerException, InterruptedException {
    if (!wait.isZero() && waits.isQuiet(queue.name())) {
      waits.awaitSettled(queue.name(), SETTLEMENT_WAIT);
      return List.of();
    }
    try (Call call = new Call(queue, max, wait, true)) {
      if (call.count == 0) {
        return List.of();
      }
      try {
        return call.answered(
            clients.direct().receive(call.request().build(), call.limit(), call::arriving));
      } catch (AbortedException e) {
        InterruptedException interrupted = new InterruptedException("receive call abandoned");
        interrupted.initCause(e);
        throw interrupted;
      } catch (SdkException e) {
        call.failed(e);
        return List.of();
      }
    }
  }

  /**
   * Receives without blocking a thread. For a throttled or unreadable queue, the future completes
   * empty after a pause.
   */
  CompletableFuture<List<Delivery>> longPoll(ResolvedQueue queue, int max, Duration wait) {
    Call call = new Call(queue, max, waits.extended(queue.name(), wait), false);
    if (call.count == 0) {
      call.close();
      return nothingAfter(NO_CAPACITY_PAUSE);
    }
    return longPolls
        .receive(
            call.request()
                .overrideConfiguration(more ->
                    more.apiCallTimeout(call.limit())
                        .putExecutionAttribute(ResponseGate.ATTRIBUTE, call::arriving))
                .build())
        .thenApply(response -> call.answered(response.messages()))
        .whenComplete((deliveries, failure) -> call.close())
        .exceptionallyCompose(failure -> {
          try {
            return nothingAfter(
                call.failed(
                    Causes.find(failure, SdkException.class)
                        .orElseThrow(() -> new IllegalStateException(failure))));
          } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
          }
        });
  }

  static CompletableFuture<List<Delivery>> nothingAfter(Duration pause) {
    return new CompletableFuture<List<Delivery>>()
        .completeOnTimeout(List.of(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Frees the capacity of messages that are deleted, requeued, or left to their visibility timeout.
   */
  void settled(List<Delivery> deliveries) {
    waits.settled(deliveries);
    budget.settled(deliveries);
  }

  /**
   * Handles the failure of a queue's receive or lookup.
   *
   * @return the pause before the queue's next call, apart from its backoff
   * @throws BrokerException when a setting is at fault, and no other queue can be read
   */
  Duration failed(String queue, long begun, BrokerException failure) throws BrokerException {
    if (stopped) {
      return Duration.ZERO;
    }
    if (failure.isRetriable()) {
      failing.failed(queue, FailingQueues.Call.RECEIVE, begun, failure);
      return Duration.ZERO;
    }
    // Only a receive reveals denied access to the queue or its KMS key, so no earlier check could
    // exclude the queue.
    if (!failure.isOfPlace()) {
      throw failure;
    }
    failing.answered(queue, FailingQueues.Call.RECEIVE, begun);
    synchronized (task.unreadable()) {
      boolean noneLeft = task.named().contains(queue) && task.allReadable(queue::equals);
      if (!noneLeft || failure.isOnlyWithMessages()) {
        task.unreadable().add(queue, failure);
      }
      if (noneLeft) {
        throw failure;
      }
    }
    return UNREADABLE_PAUSE;
  }

  /** Forgets a queue that is no longer read. */
  void forget(String queue) {
    waits.forget(queue);
    sizes.forget(queue);
    slowed.remove(queue);
  }

  /** Ignores the failures of the calls that are still open. */
  void stop() {
    stopped = true;
  }

  boolean areOpen() {
    return open.get() > 0;
  }

  /** Abandons the calls that are still open. */
  @Override
  public void close() {
    budget.close();
    longPolls.close();
  }

  private final class Call implements AutoCloseable {
    private final ResolvedQueue queue;

    private final long begun = ticker.getAsLong();
    private final LinkCapacity.Transfer transfer;
    private final ResponseBudget.Reservation reservation;
    private final boolean reservedAhead;
    private final Duration wait;

    /** How many messages the call asks for; 0 when there is no capacity for the call. */
    private final int count;

    /**
     * The response that had to wait for capacity, or null; written by the thread that receives it.
     */
    private volatile UnreadResponses.@Nullable Response waited;

    /** The response's Content-Length, if any; written by the receiving thread. */
    private volatile long announced;

    /** The size of the response in bytes, once it is read; written by the receiving thread. */
    private volatile long received;

    Call(ResolvedQueue queue, int max, Duration wanted, boolean blocking) {
      this.queue = queue;
      open.incrementAndGet();
      this.reservation = budget.new Reservation(queue.visibilityTimeout());
      // If an earlier response was left unread, this call must either end before that response's
      // messages become visible again, or reserve capacity in advance. Otherwise the messages could
      // be left unread twice.
      Duration ordinary =
          Duration.ofNanos(unread.nanosToVisible(queue.name(), begun)).minus(SHORT_WAIT);
      this.reservedAhead = ordinary.compareTo(SHORT_WAIT) < 0 || (blocking && hasOneReceive());
      // After a failure, a call ends soon to show that the queue works. It asks for one message,
      // since the failure may have been a response that was too large to arrive in time.
      boolean trial = failing.isOnTrial(queue.name());
      Duration longest = reservedAhead || trial ? SHORT_WAIT : ordinary;
      this.wait = waits.bounded(queue.name(), wanted.compareTo(longest) < 0 ? wanted : longest);
      int fitting = sizes.fitting(queue.name(), trial ? 1 : Math.min(max, MAX_RECEIVE));
      this.count =
          reservedAhead ? reservation.reserveAhead(fitting, queue.maxMessageBytes()) : fitting;
      // A long poll counts as transferring no messages, since it is likely to stay empty for a long
      // time.
      this.transfer = sizes.begin(queue.name(), blocking ? count : 0);
    }

    /**
     * Whether the redrive policy's {@code maxReceiveCount} is 1, so an unread response would
     * dead-letter its messages.
     */
    private boolean hasOneReceive() {
      return queue.maxReceives() == 1;
    }

    /**
     * Returns the call's timeout. Abandoning a call raises its messages' receive count and hides
     * them for the visibility timeout. So the call waits for a late response too, within limits
     * that leave time to renew the visibility timeout.
     */
    Duration limit() {
      Duration usual = config.settings().requestTimeout();
      Duration late =
          Collections.min(
              List.of(usual.multipliedBy(LATE_TIMEOUTS), queue.visibilityTimeout().dividedBy(3)));
      return Collections.max(List.of(usual.multipliedBy(timeout.factor()), late)).plus(wait);
    }

    ReceiveMessageRequest.Builder request() {
      return ReceiveMessageRequest.builder()
          .queueUrl(queue.url())
          .maxNumberOfMessages(count)
          .waitTimeSeconds((int) wait.toSeconds())
          .visibilityTimeout((int) queue.visibilityTimeout().toSeconds())
          .messageAttributeNames("All")
          .messageSystemAttributeNames(MessageSystemAttributeName.ALL)
          // If the response is lost, the SDK's retry with the same id gets the same messages.
          // Otherwise their message groups would stay locked until the visibility timeout expires.
          .receiveRequestAttemptId(queue.fifo() ? UUID.randomUUID().toString() : null);
    }

    /** Returns a future that completes when a response of this length may be read. */
    private CompletableFuture<Void> arriving(long length) {
      announced = length;
      if (waited != null) {
        // The SDK has retried, because the waiting response lost its connection. That response
        // stays recorded as unread.
        waited = null;
        warnOfUnreadResponse();
      }
      long now = ticker.getAsLong();
      boolean mayWait =
          !reservedAhead && !hasOneReceive() && unread.nanosToVisible(queue.name(), now) > 0;
      CompletableFuture<Void> turn = reservation.request(length, mayWait);
      if (!turn.isDone()) {
        long visible = now + queue.visibilityTimeout().toNanos();
        long transit = Math.min(now - begun, config.settings().requestTimeout().toNanos());
        UnreadResponses.Response response =
            new UnreadResponses.Response(queue.name(), visible - transit, visible);
        unread.add(response);
        waited = response;
      }
      return turn;
    }

    List<Delivery> answered(List<Message> response) {
      if (reservation.wasAbandoned()) {
        warnOfUnreadResponse();
        return List.of();
      }
      UnreadResponses.Response late = waited;
      if (late != null) {
        unread.remove(late);
      }
      long now = ticker.getAsLong();
      if (now - begun < config.settings().requestTimeout().toNanos() / 2) {
        timeout.relax();
      }
      waits.received(queue.name(), response.size());
      failing.answered(queue.name(), FailingQueues.Call.RECEIVE, begun);
      task.unreadable().polled(queue.name(), response.isEmpty());
      if (slowed.remove(queue.name()) != null) {
        LOG.info("Queue {} is read at full speed again", queue.name());
      }
      List<Delivery> deliveries = response.stream().map(message -> delivery(message, now)).toList();
      if (!response.isEmpty()) {
        boolean full = response.size() >= count;
        received = Math.max(announced, deliveries.stream().mapToLong(Delivery::size).sum());
        waits.arrived(queue.name(), full, now);
        sizes.arrived(queue.name(), response.size(), received, full);
      }
      budget.received(deliveries);
      // An empty response proves an empty queue only if the call waited (otherwise SQS samples only
      // some servers) and the task holds no message of the queue, which could block a message
      // group.
      unread.received(
          queue.name(),
          begun,
          deliveries,
          !wait.isZero() && deliveries.isEmpty() && !waits.holds(queue.name()));
      return deliveries;
    }

    private Delivery delivery(Message message, long now) {
      return Delivery.read(
          queue.name(),
          new Receipt(queue, message.receiptHandle(), begun, now),
          SqsReceiver.ONLY_EPOCH,
          reading ->
              messages.read(
                  message,
                  queue.fifo(),
                  reading.deliveryLimit(queue.maxReceives()).keptAtLimit(true)));
    }

    /** Handles a failed call; see {@link ReceiveCalls#failed}. */
    Duration failed(SdkException cause) throws BrokerException {
      if (reservation.wasAbandoned()) {
        warnOfUnreadResponse();
        return THROTTLED_PAUSE;
      }
      String throttling = SqsFailures.throttling(cause);
      if (throttling != null) {
        failing.answered(queue.name(), FailingQueues.Call.RECEIVE, begun);
        if (isNews(Slowdown.THROTTLED)) {
          LOG.warn(
              "SQS throttles receives from queue {} ({}), so it is read more slowly. For a FIFO queue, turn on high throughput mode",
              queue.name(),
              throttling);
        }
        return THROTTLED_PAUSE;
      }
      String attempted = "receiving from queue " + queue.name();
      boolean late = cause instanceof ApiCallTimeoutException;
      if (late) {
        timeout.timedOut(timeout.factor());
      }
      return ReceiveCalls.this.failed(
          queue.name(),
          begun,
          late
              ? SqsFailures.timedOut(attempted, SqsSettings.REQUEST_TIMEOUT.key(), cause)
              : clients.failure(attempted, cause));
    }

    private void warnOfUnreadResponse() {
      if (isNews(Slowdown.NO_CAPACITY)) {
        LOG.warn(
            "Queue {} has sent more than {} allows. The unread messages are delivered again after the visibility timeout, which counts as one receive. Raise that setting if the worker's heap allows",
            queue.name(),
            SqsSourceConfig.MAX_IN_FLIGHT_BYTES);
      }
    }

    private boolean isNews(Slowdown cause) {
      return !stopped && slowed.put(queue.name(), cause) != cause;
    }

    @Override
    public void close() {
      transfer.end(received);
      reservation.close();
      open.decrementAndGet();
    }
  }

  private enum Slowdown {
    THROTTLED,
    NO_CAPACITY
  }
}
