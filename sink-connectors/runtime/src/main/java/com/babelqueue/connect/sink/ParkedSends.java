package com.babelqueue.connect.sink;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keeps the sends of destinations that are not ready, as during a slow lookup, so that the task
 * thread can serve the other destinations. When the wait ends, the sends return to the engine as
 * {@linkplain Send#unsent unsent}, and the engine sends them again at once.
 *
 * <p>Owned by the task thread; a wait may end on any thread.
 */
public final class ParkedSends {
  private final Map<String, Parked> destinations = new HashMap<>();

  /**
   * Waits until destinations are ready, but not beyond a limit. Most are ready within a round trip,
   * and parking their sends would only delay them.
   */
  public static void awaitBriefly(List<? extends CompletableFuture<?>> ready, Duration limit)
      throws InterruptedException {
    if (ready.isEmpty()) {
      return;
    }
    try {
      CompletableFuture.allOf(ready.toArray(CompletableFuture<?>[]::new))
          .get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // The caller examines each destination.
    }
  }

  /**
   * Parks the sends that would overtake parked ones, and returns the others. Call it first in each
   * {@link Sender#send}.
   */
  public List<Send> admit(List<Send> sends) {
    if (destinations.isEmpty()) {
      return sends;
    }
    // The engine may have made this call before it saw a release, so a released destination
    // returns the sends of one more call.
    List<String> released =
        destinations.entrySet().stream()
            .filter(entry -> entry.getValue().isReleased())
            .map(Map.Entry::getKey)
            .toList();
    List<Send> admitted = new ArrayList<>(sends.size());
    for (Send send : sends) {
      Parked parked = destinations.get(send.message().destination());
      if (parked == null) {
        admitted.add(send);
      } else {
        parked.add(send);
      }
    }
    released.forEach(destinations::remove);
    return admitted;
  }

  /**
   * Parks a send, and with it the later sends to its destination.
   *
   * @param ready ends the wait when it succeeds or fails, which it must do within a time limit
   */
  public void park(Send send, CompletableFuture<?> ready) {
    destinations
        .computeIfAbsent(
            send.message().destination(),
            name -> {
              Parked parked = new Parked();
              CompletableFuture<?> unused =
                  ready.whenComplete((result, failure) -> parked.release());
              return parked;
            })
        .add(send);
  }

  /** Returns all parked sends to the engine, for {@link Sender#returnUnsent}. */
  public void returnUnsent() {
    destinations.values().forEach(Parked::release);
    destinations.clear();
  }

  /** The parked sends of one destination. Thread-safe. */
  private static final class Parked {
    private final List<Send> sends = new ArrayList<>();
    private boolean released;

    synchronized void add(Send send) {
      if (released) {
        send.unsent();
      } else {
        sends.add(send);
      }
    }

    synchronized void release() {
      released = true;
      sends.forEach(Send::unsent);
      sends.clear();
    }

    synchronized boolean isReleased() {
      return released;
    }
  }
}
