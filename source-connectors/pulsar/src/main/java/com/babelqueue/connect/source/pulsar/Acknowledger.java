package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClientException;
import org.jspecify.annotations.Nullable;

/**
 * Settles messages and waits, for a bounded time, until Pulsar has stored the result.
 *
 * <p>If an acknowledgement times out, the caller releases the message. The release has no effect if
 * the acknowledgement was stored, and otherwise causes a redelivery. The receiver's lock is not
 * held while waiting, so receiving continues.
 */
final class Acknowledger {
  /** The timeout of one {@link #acknowledge} or {@link #copy} call. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(20);

  private final PulsarSession session;
  private final BatchProgress batches;

  private final Object lock;

  Acknowledger(PulsarSession session, BatchProgress batches, Object lock) {
    this.lock = lock;
    this.session = session;
    this.batches = batches;
  }

  /**
   * Acknowledges exactly these messages, even within a producer's batch. Failures are retried until
   * {@link #TIMEOUT}, since the client reconnects by itself.
   *
   * @return the failed messages, which the caller must {@link #release} or keep in flight
   */
  List<Unsettled> acknowledge(List<Delivery> deliveries) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    List<Unsettled> failed = attempt(deliveries, deadline);
    while (!failed.isEmpty() && pause(deadline)) {
      failed = attempt(failed.stream().map(Unsettled::delivery).toList(), deadline);
    }

    return failed;
  }

  private List<Unsettled> attempt(List<Delivery> deliveries, long deadline) {
    Map<String, List<Delivery>> byTopic = new LinkedHashMap<>();
    for (Delivery delivery : deliveries) {
      byTopic
          .computeIfAbsent(AckHandle.of(delivery).origin().topic(), topic -> new ArrayList<>())
          .add(delivery);
    }
    Map<List<Delivery>, CompletableFuture<Void>> responses = new LinkedHashMap<>();
    synchronized (lock) {
      byTopic.forEach((topic, list) -> responses.put(list, begin(topic, list)));
    }
    List<Unsettled> failed = new ArrayList<>();
    responses.forEach((list, response) -> {
      String reason = failure(response, deadline);
      if (reason == null) {
        synchronized (lock) {
          noteStored(list);
        }
      } else {
        list.forEach(delivery -> failed.add(new Unsettled(delivery, reason)));
      }
    });
    return failed;
  }

  private void noteStored(List<Delivery> ofOneTopic) {
    Optional<TopicSubscription> subscription = subscription(ofOneTopic.get(0));
    for (Delivery delivery : ofOneTopic) {
      AckHandle handle = AckHandle.of(delivery);
      batches.settled(handle);
      if (batches.isComplete(handle.position())) {
        subscription.ifPresent(open -> session.staleCopies().acknowledged(handle.position(), open));
      }
    }
  }

  private CompletableFuture<Void> begin(String topic, List<Delivery> deliveries) {
    List<MessageId> ids =
        deliveries.stream()
            .flatMap(delivery -> batches.settling(AckHandle.of(delivery)).stream())
            .toList();
    deliveries.forEach(delivery -> batches.bind(AckHandle.of(delivery), session));
    return subscription(deliveries.get(0))
        .map(subscription -> subscription.acknowledge(topic, ids))
        .orElseGet(() ->
            CompletableFuture.failedFuture(new PulsarClientException.NotConnectedException()));
  }

  /** Pauses briefly; returns whether there is time for another attempt. */
  private static boolean pause(long deadline) {
    if (deadline - System.nanoTime() <= PAUSE.toNanos()) {
      return false;
    }
    LockSupport.parkNanos(PAUSE.toNanos());
    return !Thread.currentThread().isInterrupted();
  }

  /**
   * Copies messages to their dead-letter topics.
   *
   * @param copied receives the messages whose copy is stored
   * @return the messages whose copy failed
   */
  List<Unsettled> copy(List<Delivery> deliveries, String reason, List<Delivery> copied) {
    List<CompletableFuture<MessageId>> copies =
        deliveries.stream().map(delivery -> session.deadLetters().send(delivery, reason)).toList();
    List<Unsettled> failed = new ArrayList<>();

    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (int i = 0; i < deliveries.size(); i++) {
      String problem = failure(copies.get(i), deadline);
      if (problem == null) {
        copied.add(deliveries.get(i));
      } else {
        failed.add(
            new Unsettled(
                deliveries.get(i), "copying to the dead-letter topic failed: " + problem));
      }
    }

    return failed;
  }

  /**
   * Releases messages for prompt redelivery. The caller holds the lock.
   *
   * <p>On an Exclusive or Failover subscription, the consumers are replaced instead. A negative
   * acknowledgement would make the cluster redeliver everything, and a client that was about to
   * reconnect would permanently discard those redeliveries as stale (apache/pulsar#20032).
   */
  void release(List<Delivery> deliveries) {
    deliveries.forEach(delivery -> batches.returned(AckHandle.of(delivery)));
    if (!session.isOnlyReader()) {
      deliveries.forEach(delivery ->
          subscription(delivery)
              .ifPresent(open ->
                  AckHandle.of(delivery).entries().forEach(open.consumer()::negativeAcknowledge)));
    } else if (!deliveries.isEmpty()) {
      session.renewSubscriptions();
    }
    deliveries.forEach(delivery -> batches.bind(AckHandle.of(delivery), session));
  }

  private Optional<TopicSubscription> subscription(Delivery delivery) {
    return session.subscription(AckHandle.of(delivery).source());
  }

  /** Waits for a response, and returns the reason for its failure; null on success. */
  private static @Nullable String failure(CompletableFuture<?> response, long deadline) {
    try {
      response.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
      return null;
    } catch (ExecutionException e) {
      return Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
    } catch (CancellationException | TimeoutException e) {
      return "no response within " + TIMEOUT.toSeconds() + " s";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
