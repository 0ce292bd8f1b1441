package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.broker.RotatableConfig;
import com.babelqueue.connect.broker.metrics.TaskState;
import com.babelqueue.connect.broker.retry.OutageLog;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.QueueReader;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues that a task reads: those that fit a connector's patterns and fall to it
 * (SOURCE-11), and its {@link NamedQueues}. It looks on a thread of its own, which may be blocked
 * for as long as a broker likes.
 *
 * <p>What one look says counts when the next one says the same: a queue that is there for a moment
 * only is none of ours, and one that is missing for a moment is not gone. While the broker does not
 * answer, all stays as it is.
 */
public final class QueueSearch implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueSearch.class);

  /** After so many looks, queues that could not be read are tried again. */
  private static final int LOOKS_OF_A_REFUSAL = 15;

  /** How often a task without wildcards probes a queue that it has left out. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** Connects to the broker and checks the queues that settings name. */
  @FunctionalInterface
  public interface Connection {
    void check(SourceConfig config) throws BrokerException, InterruptedException;
  }

  /**
   * What the search needs of a connector: its listing, its settings' parser and its connection
   * test.
   */
  public record Broker(
      @Nullable QueueListing listing,
      Function<Map<String, String>, SourceConfig> configure,
      Connection connection) {}

  private final QueuePatterns patterns;
  private final NamedQueues named;
  private final Broker broker;
  private final SourceConfig config;
  private final Consumer<SourceConfig> prepare;
  private final TaskState metrics;
  private final Thread thread;

  /** One for each time that a queue was refused, after which it looks at once. */
  private final Semaphore refusals = new Semaphore(0);

  /**
   * Whether the task keeps failing to connect, perhaps over one queue. Set by the engine's thread.
   */
  private final AtomicBoolean unavailable = new AtomicBoolean();

  /** The latest refusal that the search has not seen. Set by the engine's thread. */
  private final AtomicReference<@Nullable BrokerException> refusal = new AtomicReference<>();

  /** The queues that are left out, each with the cause. Written by the search's thread. */
  private volatile Map<String, String> unreadable = Map.of();

  private volatile boolean closed;

  /** The task's settings with the queues to read, if any. Written by the search's thread. */
  private volatile @Nullable SourceConfig found;

  /** Whether the engine has yet to hear of them. */
  private volatile boolean changed;

  // Owned by the search's thread.
  /** Sorted; null until the broker has answered. */
  private @Nullable Set<String> known;

  private Set<String> seenBefore = Set.of();
  private final Set<String> refused = new HashSet<>();

  /** Queues that the log has named as unreadable. */
  private final Set<String> reported = new HashSet<>();

  private final Map<String, BrokerException> unreadableMatches = new HashMap<>();
  private int looks;
  private final OutageLog outage = new OutageLog(LOG, "Still cannot list the queues");

  /**
   * Starts nothing yet.
   *
   * @param config the task's settings, in which an example stands for each pattern
   * @param prepare gets the settings with new queues before the task reads them
   */
  public QueueSearch(
      QueuePatterns patterns,
      Broker broker,
      SourceConfig config,
      Consumer<SourceConfig> prepare,
      TaskState metrics) {
    this.patterns = patterns;
    this.named =
        new NamedQueues(
            patterns.any()
                ? patterns.names().stream()
                    .filter(queue -> QueueReader.of(queue, config) != null)
                    .toList()
                : config.queues(),
            this::tryQueues);
    this.found = patterns.any() ? null : config;
    this.broker = broker;
    this.config = config;
    this.prepare = prepare;
    this.metrics = metrics;
    this.thread = LogContext.thread(this::run, "babelqueue-queue-search");
  }

  public void start() {
    thread.start();
  }

  /** Whether queues have come or gone since the last {@link #take}. Any thread. */
  public boolean hasChanged() {
    return changed;
  }

  /** The task's settings with the queues to read; null without any. Any thread. */
  public @Nullable SourceConfig current() {
    return found;
  }

  /** Whether there is nothing to read. Any thread. */
  public boolean isEmpty() {
    return found == null;
  }

  /** The task's settings with the queues to read. Engine's thread, where there are some. */
  public SourceConfig take() {
    changed = false;
    return Objects.requireNonNull(found);
  }

  /** Hears that the broker refuses to let the task read one of them. Any thread. */
  public void refused(BrokerException failure) {
    refusal.set(failure);
    refusals.release();
  }

  /** Hears of an outage, which may be one queue's alone; the next listing finds out. Any thread. */
  public void unavailable() {
    unavailable.set(true);
  }

  /** The queues that are left out, each with the cause. Any thread. */
  public Map<String, String> unreadable() {
    return unreadable;
  }

  /** Ends the thread, for which it does not wait. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }

  private void run() {
    try {
      boolean doubtful = false;
      while (!closed) {
        if (patterns.any()) {
          tryToLook(unavailable.getAndSet(false) || doubtful);
        }
        probeNamed();
        if (found == null) {
          // The engine connects only where there is something to read.
          metrics.connected(!outage.isOn());
        }
        doubtful =
            refusals.tryAcquire(
                (patterns.any() ? QueueListing.REFRESH.of(config) : RETRY).toMillis(),
                TimeUnit.MILLISECONDS);
        refusals.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void probeNamed() throws InterruptedException {
    Set<String> matches = Objects.requireNonNullElse(known, Set.of());
    if (named.update(refusal.getAndSet(null), matches)) {
      read(matches);
    }
    Map<String, String> causes = new TreeMap<>();
    Stream.of(unreadableMatches, named.unreadable())
        .forEach(some -> some.forEach((queue, failure) -> causes.put(queue, failure.getMessage())));
    unreadable = causes;
  }

  private QueueListing listing() {
    return Objects.requireNonNull(broker.listing());
  }

  private void tryToLook(boolean doubtful) throws InterruptedException {
    try {
      look(doubtful);
      if (outage.end()) {
        LOG.info("Queues for {} are listed again", patterns.setting());
      }
    } catch (BrokerException | RuntimeException e) {
      BrokerException failure =
          e instanceof BrokerException judged
              ? judged
              : BrokerException.outage(e.getClass().getSimpleName(), e);
      if (!failure.isRetriable()) {
        RotatableConfig.rereadCredentials(config);
      }
      if (!closed && outage.failed(failure, System.nanoTime())) {
        LOG.warn(
            "Cannot list the queues that match the wildcards of {}. The task keeps its current"
                + " queues and tries again: {}",
            patterns.setting(),
            failure.getMessage());
      }
      if (known == null && found == null && !patterns.names().isEmpty()) {
        read(Set.of());
      }
    }
  }

  /**
   * @param doubtful whether one of those that are read was refused, so that all have to be tried
   */
  private void look(boolean doubtful) throws BrokerException, InterruptedException {
    if (++looks % LOOKS_OF_A_REFUSAL == 0) {
      refused.clear();
      reported.clear();
    }
    Set<String> seen = patterns.in(listing(), config);
    seen.removeIf(queue -> QueueReader.of(queue, config) == null);
    Set<String> before = known;
    Set<String> fresh = new TreeSet<>(seen);
    Set<String> now = new TreeSet<>();
    if (before != null) {
      fresh.retainAll(seenBefore);
      fresh.removeAll(before);
      now.addAll(before);
      if (listing().showsEmptyQueues()) {
        now.removeIf(queue -> !seen.contains(queue) && !seenBefore.contains(queue));
      }
    }
    seenBefore = seen;
    unreadableMatches.keySet().retainAll(seen);
    fresh.removeAll(refused);
    if (doubtful) {
      fresh.addAll(now);
    }
    List<String> good = readable(List.copyOf(fresh));
    // Were none left, the fault would be no queue's own.
    if (doubtful && !good.isEmpty()) {
      now.clear();
    }
    now.addAll(good);
    if (!now.equals(before)) {
      read(now);
      known = now;
    }
  }

  /** Has the task read these beside its share of those that are named. */
  private void read(Set<String> fitting) {
    List<String> queues = Stream.concat(named.readable().stream(), fitting.stream()).toList();
    SourceConfig now = queues.isEmpty() ? null : with(queues);
    if (now != null) {
      prepare.accept(now);
    }
    Set<String> fresh = new TreeSet<>(queues);
    if (found != null) {
      found.queues().forEach(fresh::remove);
    }
    found = now;
    changed = true;
    LOG.info(
        "Task {} of {} reads {} queues; new ones: {}",
        config.taskId(),
        config.connectorName(),
        queues.size(),
        fresh);
  }

  private SourceConfig with(List<String> queues) {
    SourceConfig other =
        broker
            .configure()
            .apply(
                patterns.any()
                    ? patterns.with(config.originalsStrings(), queues)
                    : QueueShares.only(config, queues));
    other.rotateCredentialsWith(config);
    return other;
  }

  /** Leaves out what would stop the task that has to read the others. */
  private List<String> readable(List<String> fresh) throws BrokerException, InterruptedException {
    if (fresh.isEmpty()) {
      return fresh;
    }
    List<String> candidates = listing().withoutDeadLetters(config, fresh);
    refused.addAll(fresh.stream().filter(Predicate.not(Set.copyOf(candidates)::contains)).toList());
    Map<String, BrokerException> failures =
        new QueueProbe(this::tryQueues, known == null ? List.of() : List.copyOf(known), looks)
            .unreadable(candidates);
    failures.forEach(
        (queue, failure) -> {
          if (!failure.isRetriable()) {
            refused.add(queue);
          }
        });
    fresh.forEach(unreadableMatches::remove);
    unreadableMatches.putAll(failures);
    List<String> news = failures.keySet().stream().filter(reported::add).toList();
    if (!news.isEmpty()) {
      LOG.warn(
          "Queues that match the wildcards of {} cannot be read and are left out: {}. First error: {}",
          patterns.setting(),
          news,
          Objects.requireNonNull(failures.get(news.get(0))).getMessage());
    }
    return candidates.stream().filter(queue -> !failures.containsKey(queue)).toList();
  }

  private void tryQueues(List<String> queues) throws BrokerException, InterruptedException {
    try {
      broker.connection().check(with(queues));
    } catch (ConfigException e) {
      throw BrokerException.unusable(patterns.setting(), "does not allow the queue's name", e);
    } catch (RuntimeException e) {
      throw BrokerException.outage("the client failed unexpectedly: " + e, e);
    }
  }
}
