package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.model.DelayQueueNames;
import com.babelqueue.connect.broker.model.ParkedQueues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the dead-letter queues and the delay queues from a broker's dead-letter routes. A route's
 * target is a dead-letter queue, unless it is a work queue: it has a delay queue that is temporary
 * or {@linkplain DelayQueueNames named after it}, and gets nothing but delayed messages from its
 * routes. A delay queue is skipped only if the source reads its work queue. Not modified after
 * construction.
 */
public final class DeadLetterGraph {

  /** Which of a queue's messages take a route. */
  public enum Traffic {
    /** All messages that are not read in time, since the queue has a time to live. */
    ALL_EXPIRED,
    /** The same, from a queue that deletes itself once it is unused, as a delay queue does. */
    ALL_OF_TEMPORARY,
    /** Among others, the messages to which producers give a time to live. */
    SOME_EXPIRED,
    /** Failures, but no expired messages. */
    FAILURES,
    /** None, but the target may hold the failures of a former route. */
    NONE
  }

  /** A route from a queue to one queue that may get its dead letters. */
  public record Route(String queue, String target, Traffic traffic) {

    private boolean showsWorkQueue() {
      return (expires() && DelayQueueNames.delays(queue, target, hasTimeToLive()))
          || (traffic == Traffic.ALL_OF_TEMPORARY && !parksFailures());
    }

    private boolean parksFailures() {
      return DelayQueueNames.isForFailures(target)
          || target.contains(queue)
          || (DelayQueueNames.isForFailures(queue) && !DelayQueueNames.delaysAny(queue, target));
    }

    private boolean isDelay() {
      return showsWorkQueue() || (hasTimeToLive() && DelayQueueNames.delaysAny(queue, target));
    }

    private boolean hasTimeToLive() {
      return traffic == Traffic.ALL_EXPIRED || traffic == Traffic.ALL_OF_TEMPORARY;
    }

    private boolean expires() {
      return hasTimeToLive() || traffic == Traffic.SOME_EXPIRED;
    }

    private boolean mayParkMessages() {
      return traffic != Traffic.NONE && !queue.equals(target) && !isDelay();
    }
  }

  private final Set<String> delayQueues = new HashSet<>();

  /** Maps each dead-letter queue to one queue that dead-letters into it. */
  private final Map<String, String> origins = new HashMap<>();

  /**
   * Classifies the queues.
   *
   * @param isSelected whether the source names or matches a queue, and does not exclude it
   */
  public DeadLetterGraph(List<Route> routes, Predicate<String> isSelected) {
    List<Route> delays = routes.stream().filter(Route::showsWorkQueue).toList();
    Set<String> workQueues =
        delays.stream().map(Route::target).collect(Collectors.toCollection(HashSet::new));
    workQueues.removeIf(ParkedQueues::isNamedLikeOne);
    routes.stream().filter(Route::mayParkMessages).map(Route::target).forEach(workQueues::remove);

    Set<String> delaying = delays.stream().map(Route::queue).collect(Collectors.toSet());
    Set<String> alsoFeedOthers = new HashSet<>();
    for (Route route : routes) {
      boolean toWorkQueue = workQueues.contains(route.target());
      // A delay queue's exchange is the one for work, so its other queues hold no failures.
      if (!toWorkQueue && (route.traffic() != Traffic.NONE || !delaying.contains(route.queue()))) {
        origins.putIfAbsent(route.target(), route.queue());
      }
      if (toWorkQueue && route.isDelay() && isSelected.test(route.target())) {
        delayQueues.add(route.queue());
      } else if (route.expires() && !delaying.contains(route.queue())) {
        alsoFeedOthers.add(route.queue());
      }
    }
    delayQueues.removeAll(alsoFeedOthers);
    // The settings for dead-letter queues decide about these, even if their messages return.
    delayQueues.removeIf(ParkedQueues::isNamedLikeOne);
    delayQueues.removeIf(
        queue -> origins.containsKey(queue) && DelayQueueNames.isForFailures(queue));
  }

  /** Returns why a wildcard skips a queue; null for a queue to read. */
  public @Nullable SkipReason reasonToSkip(String queue) {
    if (delayQueues.contains(queue)) {
      return SkipReason.INTERNAL;
    }
    return origins.containsKey(queue) ? SkipReason.DEAD_LETTERS : null;
  }

  /** Returns a queue that dead-letters into this one; null unless it is a dead-letter queue. */
  public @Nullable String originOf(String queue) {
    return origins.get(queue);
  }
}
