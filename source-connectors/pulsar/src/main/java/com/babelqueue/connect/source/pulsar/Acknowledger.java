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
 * Tells Pulsar what became of messages and waits, for a bounded time, until it has stored that.
 *
 * <p>What gets no answer in time is handed back: if the acknowledgement was stored after all, that
 * changes nothing, and if not, the cluster delivers the message again. It takes the receiver's lock
 * for all but the waiting, so that messages are received meanwhile.
 */
final class Acknowledger {
  /** All of a call's answers come within it or count as missing. */
  private static final Duration LIMIT = Duration.ofSeconds(1);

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
   * Acknowledges exactly these, also within a producer's batch. What fails is repeated while there
   * is time, since the client makes a lost connection again by itself.
   *
   * @return what the caller has to {@link #release}
   */
  List<Unsettled> acknowledge(List<Delivery> deliveries) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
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
    Map<List<Delivery>, CompletableFuture<Void>> answers = new LinkedHashMap<>();
    synchronized (lock) {
      byTopic.forEach((topic, list) -> answers.put(list, begin(topic, list)));
    }
    List<Unsettled> failed = new ArrayList<>();
    answers.forEach(
        (list, answer) -> {
          String reason = failure(answer, deadline);
          if (reason == null) {
            synchronized (lock) {
              noteStored(list);
            }
          } else {
            list.forEach(one -> failed.add(new Unsettled(one, reason)));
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
        deliveries.stream().flatMap(one -> batches.settling(AckHandle.of(one)).stream()).toList();
    deliveries.forEach(delivery -> batches.bind(AckHandle.of(delivery), session));
    return subscription(deliveries.get(0))
        .map(subscription -> subscription.acknowledge(topic, ids))
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(new PulsarClientException.NotConnectedException()));
  }

  /** Lets a moment pass; returns whether there is time for another attempt. */
  private static boolean pause(long deadline) {
    if (deadline - System.nanoTime() <= PAUSE.toNanos()) {
      return false;
    }
    LockSupport.parkNanos(PAUSE.toNanos());
    return !Thread.currentThread().isInterrupted();
  }

  /**
   * Copies these to their dead-letter topics.
   *
   * @param copied takes those whose copy is stored
   * @return the others
   */
  List<Unsettled> copy(List<Delivery> deliveries, String reason, List<Delivery> copied) {
    List<CompletableFuture<MessageId>> copies =
        deliveries.stream().map(one -> session.deadLetters().send(one, reason)).toList();
    List<Unsettled> failed = new ArrayList<>();

    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (int i = 0; i < deliveries.size(); i++) {
      String problem = failure(copies.get(i), deadline);
      if (problem == null) {
        copied.add(deliveries.get(i));
      } else {
        failed.add(new Unsettled(deliveries.get(i), "no dead-letter copy: " + problem));
      }
    }

    return failed;
  }

  /**
   * Hands these back, to be delivered again soon. The caller holds the lock.
   *
   * <p>To the only reader of a subscription the cluster delivers all again when one message goes
   * back. The client then throws away what it regards as sent before, which is everything for ever
   * if it was about to reconnect (apache/pulsar#20032). A new consumer has no past.
   */
  void release(List<Delivery> deliveries) {
    deliveries.forEach(delivery -> batches.returned(AckHandle.of(delivery)));
    if (!session.isOnlyReader()) {
      deliveries.forEach(
          delivery ->
              subscription(delivery)
                  .ifPresent(
                      open ->
                          AckHandle.of(delivery)
                              .entries()
                              .forEach(open.consumer()::negativeAcknowledge)));
    } else if (!deliveries.isEmpty()) {
      session.renewSubscriptions();
    }
    deliveries.forEach(delivery -> batches.bind(AckHandle.of(delivery), session));
  }

  private Optional<TopicSubscription> subscription(Delivery delivery) {
    return session.subscription(AckHandle.of(delivery).source());
  }

  /** Null when the answer is good. */
  private static @Nullable String failure(CompletableFuture<?> answer, long deadline) {
    try {
      answer.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
      return null;
    } catch (ExecutionException e) {
      return Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
    } catch (CancellationException | TimeoutException e) {
      return "no answer within " + LIMIT.toSeconds() + " s";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
