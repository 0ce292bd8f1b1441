package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.azure.messaging.servicebus.models.DeadLetterOptions;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures.Undelivered;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Settles messages and renews their locks: one call per message, since the SDK has no batches, with
 * many calls in parallel.
 *
 * <p>The calls run on the SDK's threads, and the caller waits for them. A call whose link fails, or
 * that gets no response, is repeated once through the entity's management node: settling twice does
 * no harm, and the lock is valid there too.
 */
final class ServiceBusSettlement {
  /** The time that a list of calls may take beyond the SDK's timeout. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final int ATTEMPTS = 2;

  /**
   * How many times the wait for the last attempt may be extended while messages or responses still
   * arrive.
   */
  private static final int EXTENSIONS = 10;

  /**
   * The pause after throttling. It is short because the standard tier refills its quota each
   * second, and other clients may soon use it up.
   */
  private static final Duration THROTTLED_PAUSE = Duration.ofMillis(200);

  /**
   * The number of retries of a throttled settlement. All retries end before a 30 s lock expires.
   */
  private static final int THROTTLED_SETTLEMENTS = 50;

  /**
   * The number of retries of a throttled renewal. It is low because the retries block the engine,
   * which also retries.
   */
  private static final int THROTTLED_RENEWALS = 6;

  private static final String SESSION_LOST = "SESSION_LOCK_LOST";

  private static final Set<Undelivered> CLOSED_ENTITY =
      Set.of(Undelivered.NO_ENTITY, Undelivered.DISABLED);

  private final SettlementClients settlementClients;
  private final ServiceBusFailures failures;
  private final int concurrency;
  private final Duration limit;

  /** The number of messages that have arrived on the connection. */
  private final LongSupplier arrivals;

  ServiceBusSettlement(
      ServiceBusSourceConfig config, SettlementClients settlementClients, LongSupplier arrivals) {
    this.arrivals = arrivals;
    this.settlementClients = settlementClients;
    this.failures = config.failures();
    this.concurrency = config.settlementBatchSize();
    this.limit = config.settings().operationTimeout().plus(GRACE).dividedBy(ATTEMPTS);
  }

  List<Unsettled> complete(List<Delivery> deliveries) throws BrokerException {
    return settle(deliveries, "completing", ServiceBusReceiverAsyncClient::complete);
  }

  List<Unsettled> abandon(List<Delivery> deliveries) throws BrokerException {
    return settle(deliveries, "abandoning", ServiceBusReceiverAsyncClient::abandon);
  }

  List<Unsettled> deadLetter(List<Delivery> deliveries, String reason, String description)
      throws BrokerException {
    DeadLetterOptions options =
        new DeadLetterOptions()
            .setDeadLetterReason(reason)
            .setDeadLetterErrorDescription(description);
    return settle(
        deliveries, "dead-lettering", (client, message) -> client.deadLetter(message, options));
  }

  /** Renews the locks of messages. {@link LockedSession} renews a session's lock. */
  List<Unsettled> renew(List<Delivery> deliveries) throws BrokerException {
    List<Unsettled> lost = new ArrayList<>();
    List<Delivery> single = new ArrayList<>();
    for (Delivery delivery : deliveries) {
      LockedMessage locked = LockedMessage.of(delivery);
      if (!locked.ofSession()) {
        single.add(delivery);
      } else if (!locked.stream().isOpen()) {
        lost.add(new Unsettled(delivery, SESSION_LOST));
      }
    }
    if (!single.isEmpty()) {
      // Renew through the receiving client, since Service Bus detaches that client's link if it
      // gets no calls.
      Map<Delivery, Outcome> outcomes =
          sendWhileThrottled(
              single,
              (client, message) -> client.renewMessageLock(message).then(),
              THROTTLED_RENEWALS);
      lost.addAll(gather(single, outcomes, "renewing the lock of"));
    }
    return lost;
  }

  private List<Unsettled> settle(List<Delivery> deliveries, String verb, Call call)
      throws BrokerException {
    return gather(deliveries, sendWhileThrottled(deliveries, call, THROTTLED_SETTLEMENTS), verb);
  }

  /**
   * Makes the calls, and retries throttled ones. The standard tier throttles fast readers,
   * settlements included, and giving up would cause redeliveries that use even more quota. Each
   * retry sends one call first, and the rest only if that call is not throttled.
   */
  private Map<Delivery, Outcome> sendWhileThrottled(
      List<Delivery> deliveries, Call call, int repeats) throws BrokerException {
    Map<Delivery, Outcome> outcomes = send(deliveries, call, false);
    for (int i = 0; i < repeats; i++) {
      List<Delivery> throttled =
          deliveries.stream().filter(delivery -> isThrottled(outcomes.get(delivery))).toList();
      if (throttled.isEmpty()) {
        break;
      }
      try {
        Thread.sleep(THROTTLED_PAUSE.toMillis());
      } catch (InterruptedException e) {
        throw BrokerException.interrupted("settlement", e);
      }
      for (List<Delivery> part :
          List.of(throttled.subList(0, 1), throttled.subList(1, throttled.size()))) {
        part.forEach(outcomes::remove);
        outcomes.putAll(send(part, call, true));
        if (isThrottled(outcomes.get(throttled.get(0)))) {
          break;
        }
      }
    }
    return outcomes;
  }

  /**
   * Makes the calls, and repeats those without a response.
   *
   * @param again whether the calls were already made on the messages' links. The SDK allows no
   *     second call on a link, so the repeat goes to the entity's management node
   */
  private Map<Delivery, Outcome> send(List<Delivery> deliveries, Call call, boolean again)
      throws BrokerException {
    Map<Delivery, Outcome> outcomes = new ConcurrentHashMap<>();
    await(calls(deliveries, call, outcomes, again), () -> 0);
    List<Delivery> silent =
        deliveries.stream().filter(delivery -> !outcomes.containsKey(delivery)).toList();
    if (!silent.isEmpty()) {
      // Calls get no response if the SDK loses their link; repeat them through the management node.
      await(calls(silent, call, outcomes, true), () -> arrivals.getAsLong() + outcomes.size());
    }
    return outcomes;
  }

  private CompletableFuture<Void> calls(
      List<Delivery> deliveries, Call call, Map<Delivery, Outcome> outcomes, boolean again) {
    return Flux.fromIterable(deliveries)
        .flatMap(
            delivery ->
                callFor(delivery, call, again)
                    .doOnSuccess(done -> outcomes.put(delivery, Outcome.DONE))
                    .onErrorResume(cause -> {
                      outcomes.put(delivery, new Outcome(cause));
                      return Mono.empty();
                    }),
            concurrency)
        .then()
        .toFuture();
  }

  private Mono<Void> callFor(Delivery delivery, Call call, boolean again) {
    LockedMessage locked = LockedMessage.of(delivery);
    if (locked.ofSession()) {
      return locked.stream().isOpen()
          ? call.make(clientOf(locked, again), locked.message())
          : Mono.error(new SessionOverException());
    }
    Mono<Void> attempt = Mono.defer(() -> call.make(clientOf(locked, again), locked.message()));
    return attempt.onErrorResume(
        cause ->
            ServiceBusFailures.ofMessage(cause).isEmpty()
                && !ServiceBusFailures.isThrottling(cause),
        cause -> attempt);
  }

  private ServiceBusReceiverAsyncClient clientOf(LockedMessage locked, boolean again) {
    MessageStream stream = locked.stream();
    return stream.isOpen() && !again ? stream.client() : settlementClients.of(stream.entity());
  }

  /**
   * Waits for the calls; a call that times out records no outcome. A response queues behind all
   * messages in transit, so large messages can delay it beyond the timeout.
   *
   * @param progress a counter; the wait is extended while it grows
   */
  private void await(CompletableFuture<Void> all, LongSupplier progress) throws BrokerException {
    try {
      for (int i = 0; i <= EXTENSIONS; i++) {
        long before = progress.getAsLong();
        if (endsInTime(all) || progress.getAsLong() == before) {
          return;
        }
      }
    } finally {
      all.cancel(true);
    }
  }

  private boolean endsInTime(CompletableFuture<Void> all) throws BrokerException {
    try {
      all.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("settlement", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "internal error: a settlement call failed unexpectedly", e.getCause());
    }
  }

  private static boolean isThrottled(@Nullable Outcome outcome) {
    return outcome != null && ServiceBusFailures.isThrottling(outcome.failure());
  }

  /**
   * Returns the messages whose calls failed. Throws an outage only if all calls failed, since
   * failing the whole list would duplicate settled messages.
   */
  private List<Unsettled> gather(
      List<Delivery> deliveries, Map<Delivery, Outcome> outcomes, String verb)
      throws BrokerException {
    List<Unsettled> unsettled = new ArrayList<>();
    BrokerException outage = null;
    int outages = 0;
    for (Delivery delivery : deliveries) {
      Outcome outcome = outcomes.getOrDefault(delivery, Outcome.MISSING);
      Throwable failure = outcome.failure();
      if (failure == null) {
        continue;
      }
      Optional<String> ofMessage = outcome.reasonOfMessage();
      if (ofMessage.isPresent()) {
        unsettled.add(new Unsettled(delivery, ofMessage.get()));
        continue;
      }
      BrokerException classified = failures.of(verb + " " + delivery, failure);
      if (CLOSED_ENTITY.contains(ServiceBusFailures.undelivered(failure))) {
        // The entity's link reports this too, without failing the other entities' messages.
        unsettled.add(new Unsettled(delivery, classified.getMessage()));
        continue;
      }
      if (!classified.isRetriable()) {
        throw classified;
      }
      if (!ServiceBusFailures.isThrottling(failure)) {
        outage = classified;
        outages++;
      }
      unsettled.add(new Unsettled(delivery, classified.getMessage()));
    }
    if (outages == deliveries.size() && outage != null) {
      throw outage;
    }
    return unsettled;
  }

  @FunctionalInterface
  private interface Call {
    Mono<Void> make(ServiceBusReceiverAsyncClient client, ServiceBusReceivedMessage message);
  }

  private record Outcome(@Nullable Throwable failure) {
    static final Outcome DONE = new Outcome(null);
    static final Outcome MISSING =
        new Outcome(new TimeoutException("Service Bus did not answer in time"));

    Optional<String> reasonOfMessage() {
      return failure instanceof SessionOverException
          ? Optional.of(SESSION_LOST)
          : ServiceBusFailures.ofMessage(failure);
    }
  }

  /** Signals that a session's link has closed, and all its locks are lost. */
  private static final class SessionOverException extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
