package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.azure.messaging.servicebus.models.DeadLetterOptions;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * Tells Service Bus what became of messages: one call for each, since the SDK has no batches, many
 * of them at once.
 *
 * <p>Each thread that calls this waits for all calls of its list; the SDK's threads make them. A
 * call that fails with its link, or gets no answer, is made once more, which then goes through the
 * entity's management node: settling twice does no harm, and the lock is good for it.
 */
final class ServiceBusSettlement {
  /** How long beyond the SDK's own bound a list of calls may take. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** How often a call is made that gets no answer. */
  private static final int ATTEMPTS = 2;

  /** How often the wait for the last attempt begins again, since the connection is only slow. */
  private static final int EXTENSIONS = 10;

  /** The standard tier grants new credits each second, and others may use them up soon after. */
  private static final Duration THROTTLED_PAUSE = Duration.ofMillis(200);

  /** Together less than what is left of a lock of 30 s when its message is settled. */
  private static final int THROTTLED_SETTLEMENTS = 50;

  /** Renewals hold up the engine's thread, and the engine repeats them too. */
  private static final int THROTTLED_RENEWALS = 6;

  private static final String SESSION_LOST = "SESSION_LOCK_LOST";

  private final SettlementClients settlementClients;
  private final ServiceBusFailures failures;
  private final int concurrency;
  private final Duration limit;

  /** How many messages the connection has brought. */
  private final LongSupplier arrivals;

  ServiceBusSettlement(
      ServiceBusSourceConfig config, SettlementClients settlementClients, LongSupplier arrivals) {
    this.arrivals = arrivals;
    this.settlementClients = settlementClients;
    this.failures = config.failures();
    this.concurrency = config.settledByACall();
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

  /** Renews the locks of messages. A session's own is kept by {@link LockedSession}. */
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
      // Through the receiving client, since Service Bus detaches a link without calls.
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
   * The standard tier throttles whoever reads quickly, settlements included. To give up would have
   * each message delivered again, which uses up even more of the quota. One call finds out when the
   * others can follow.
   */
  private Map<Delivery, Outcome> sendWhileThrottled(
      List<Delivery> deliveries, Call call, int repeats) throws BrokerException {
    Map<Delivery, Outcome> outcomes = send(deliveries, call, false);
    for (int i = 0; i < repeats; i++) {
      List<Delivery> throttled =
          deliveries.stream().filter(one -> isThrottled(outcomes.get(one))).toList();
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
   * @param again whether the links of the messages were told before; the SDK takes no second word
   *     there, so it goes to the entity's management node
   */
  private Map<Delivery, Outcome> send(List<Delivery> deliveries, Call call, boolean again)
      throws BrokerException {
    Map<Delivery, Outcome> outcomes = new ConcurrentHashMap<>();
    await(calls(deliveries, call, outcomes, again), () -> 0);
    List<Delivery> silent =
        deliveries.stream().filter(delivery -> !outcomes.containsKey(delivery)).toList();
    if (!silent.isEmpty()) {
      // Calls made while the SDK loses their link are never answered; these go another way.
      await(calls(silent, call, outcomes, true), () -> arrivals.getAsLong() + outcomes.size());
    }
    return outcomes;
  }

  private CompletableFuture<Void> calls(
      List<Delivery> deliveries, Call call, Map<Delivery, Outcome> outcomes, boolean again) {
    return Flux.fromIterable(deliveries)
        .flatMap(
            delivery ->
                one(delivery, call, again)
                    .doOnSuccess(done -> outcomes.put(delivery, Outcome.DONE))
                    .onErrorResume(
                        cause -> {
                          outcomes.put(delivery, new Outcome(cause));
                          return Mono.empty();
                        }),
            concurrency)
        .then()
        .toFuture();
  }

  private Mono<Void> one(Delivery delivery, Call call, boolean again) {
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
   * A response comes behind all messages that are in transit, and large ones can take longer than
   * the limit. Calls that end without one are told apart by their missing outcome.
   *
   * @param progress the wait goes on while this grows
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
      throw new IllegalStateException("a settlement call failed unexpectedly", e.getCause());
    }
  }

  private static boolean isThrottled(@Nullable Outcome outcome) {
    return outcome != null && ServiceBusFailures.isThrottling(outcome.failure());
  }

  /**
   * Collects the outcomes. Where some calls succeeded, a failed one counts as an unsettled message:
   * to report the whole list as failed would make duplicates of what was settled.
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
      BrokerException judged = failures.of(verb + " " + delivery, failure);
      if (!judged.isRetriable()) {
        throw judged;
      }
      if (!ServiceBusFailures.isThrottling(failure)) {
        outage = judged;
        outages++;
      }
      unsettled.add(new Unsettled(delivery, judged.getMessage()));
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

  /**
   * How a call ended.
   *
   * @param failure null when it succeeded
   */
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

  /** The link that held the session is gone, and every lock with it. */
  private static final class SessionOverException extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
