package com.babelqueue.connect.broker.survey;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueFacts.Subscription;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@link QueueFacts} of a connector's queues. Results are kept as they arrive, so a
 * request that fails or hangs does not affect the others. The survey's threads add facts, and the
 * validation's thread ends the survey. All state is guarded by this object's lock.
 */
public final class QueueSurvey {
  /**
   * The maximum number of queues that a result lists, counted separately for used and skipped
   * queues.
   */
  public static final int MOST_LISTED = 1_000;

  /**
   * The maximum number of wildcard matches or Kafka topics whose details are looked up, since each
   * may cost round trips.
   */
  public static final int MOST_DESCRIBED = 100;

  private static final int MAX_SUBSCRIPTIONS = 50;

  /**
   * The name length above which a queue is left out of a result. Only Redis, Artemis and Pulsar
   * allow longer names.
   */
  private static final int MAX_NAME_LENGTH = 500;

  /** Sorts subscriptions that may cause a warning first, so that truncating the list keeps them. */
  private static final Comparator<Subscription> NOTABLE_FIRST =
      Comparator.<Subscription, Boolean>comparing(subscription -> !subscription.ours)
          .thenComparing(subscription ->
              subscription.ofSource == null
                  && !subscription.hasSessions()
                  && !"Key_Shared".equals(subscription.type))
          .thenComparing(subscription -> subscription.name);

  private static final EscapingLogger LOG = EscapingLogger.of(QueueSurvey.class);

  private final Map<String, QueueFacts> queues = new LinkedHashMap<>();
  private final List<String> unseen = new ArrayList<>();
  private boolean ended;

  /**
   * Adds or replaces a queue's facts. Once the survey has ended, it throws to cancel the caller's
   * work.
   */
  public synchronized void add(QueueFacts queue) {
    if (ended) {
      throw new CancellationException();
    }
    if (queue.subscriptions != null) {
      int more = queue.subscriptions.size() - MAX_SUBSCRIPTIONS;
      queue.moreSubscriptions = more > 0 ? more : null;
      queue.subscriptions =
          queue.knownSubscriptions().sorted(NOTABLE_FIRST).limit(MAX_SUBSCRIPTIONS).toList();
    }
    queues.put(queue.name, queue);
  }

  /** Updates a queue's facts. The callback runs under the lock, so it must not block. */
  public synchronized void update(String name, Consumer<QueueFacts> change) {
    QueueFacts queue = queues.getOrDefault(name, new QueueFacts(name, null));
    add(queue);
    change.accept(queue);
  }

  /**
   * Replaces a pattern with the queues that it matches, or marks it as missing if there are none.
   */
  public synchronized void expand(String pattern, Collection<String> matches) {
    QueueFacts none = new QueueFacts(pattern, State.MISSING);
    none.kind = QueueFacts.PATTERN;
    add(none);
    if (!matches.isEmpty()) {
      queues.remove(pattern);
    }
    matches.forEach(name -> add(new QueueFacts(name, State.EXISTS)));
  }

  /** Records a queue that a wildcard matches but the source skips. */
  public void skip(String name, SkipReason why) {
    skip(name, why, why.explanation());
  }

  /** Records a queue that a wildcard matches but the source skips, with a specific explanation. */
  public void skip(String name, SkipReason why, String explanation) {
    QueueFacts queue = new QueueFacts(name, State.SKIPPED);
    queue.skipReason = why;
    queue.reason = explanation;
    add(queue);
  }

  /**
   * Returns the queues that are skipped for this reason. A null reason returns the queues that are
   * not skipped.
   */
  public synchronized List<String> names(@Nullable SkipReason why) {
    return queues.values().stream()
        .filter(queue -> queue.skipReason == why)
        .map(queue -> queue.name)
        .toList();
  }

  /**
   * Records that some information could not be read.
   *
   * @param what the missing information and what is needed to read it, as in "message counts (needs
   *     the Manage permission)"
   */
  public synchronized void unseen(String what) {
    unseen.add(what);
  }

  public void timedOut() {
    unseen("the facts that the broker did not report within " + ConnectionKeys.VALIDATE_TIMEOUT);
  }

  /** Runs broker requests, and records {@code what} as {@link #unseen} if they fail. */
  public void attempt(String what, Requests requests) {
    try {
      requests.run();
    } catch (CancellationException e) {
      throw e;
    } catch (BrokerException | RuntimeException e) {
      LOG.debug("The broker does not report {}", what, e);
      // An interrupt means that the survey timed out, not that a permission is missing.
      if (!Thread.currentThread().isInterrupted()) {
        unseen(what);
      }
    }
  }

  /**
   * Looks for a similar name among the broker's queues if one of the connector's queues is missing.
   */
  public void suggest(String needs, Listing listing) {
    Set<String> own;
    List<String> missing;
    synchronized (this) {
      own = Set.copyOf(queues.keySet());
      missing =
          queues.values().stream()
              .filter(queue ->
                  (queue.state == State.MISSING || queue.state == State.CREATED)
                      && !QueueFacts.PATTERN.equals(queue.kind))
              .map(queue -> queue.name)
              .toList();
    }
    if (!missing.isEmpty()) {
      attempt(
          "similar names (needs " + needs + ")",
          () -> {
            List<String> others =
                listing.names().stream().filter(name -> !own.contains(name)).sorted().toList();
            for (String name : missing) {
              others.stream()
                  .filter(other -> resembles(name, other))
                  .findFirst()
                  .ifPresent(other -> update(name, queue -> queue.similar = other));
            }
          });
    }
  }

  private static boolean resembles(String name, String other) {
    // Job frameworks prefix queue names, so "default" may mean "queue:default".
    return other.equalsIgnoreCase(name)
        || other.endsWith(":" + name)
        || (Math.abs(name.length() - other.length()) <= 2
            && TopicRules.misspelt(name, Set.of(other)).isPresent());
  }

  public synchronized SurveyResult result() {
    ended = true;
    Map<Boolean, List<QueueFacts>> bySkip =
        queues.values().stream()
            .collect(Collectors.partitioningBy(queue -> queue.state == State.SKIPPED));
    List<QueueFacts> used = bySkip.getOrDefault(false, List.of());
    List<QueueFacts> skipped = bySkip.getOrDefault(true, List.of());
    return new SurveyResult(
        Stream.of(used, skipped)
            .flatMap(part ->
                part.stream()
                    .filter(queue -> queue.name.length() <= MAX_NAME_LENGTH)
                    .limit(MOST_LISTED))
            .toList(),
        used.stream().filter(queue -> !QueueFacts.PATTERN.equals(queue.kind)).count(),
        skipped.size(),
        unseen.stream().distinct().toList());
  }

  @FunctionalInterface
  public interface Listing {
    Collection<String> names() throws BrokerException;
  }

  @FunctionalInterface
  public interface Requests {
    void run() throws BrokerException;
  }
}
