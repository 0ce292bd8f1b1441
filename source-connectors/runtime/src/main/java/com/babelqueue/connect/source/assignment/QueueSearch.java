package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.metrics.SkippedMatches;
import com.babelqueue.connect.broker.metrics.TaskState;
import com.babelqueue.connect.broker.retry.OutageLog;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.QueueReader;
import com.babelqueue.connect.source.SkippedQueues;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues that a task reads: the named ones, and the wildcard matches assigned to the task
 * (SOURCE-11). {@link QueueSelection} skips the unreadable ones. The search has its own thread,
 * since a broker call may block indefinitely.
 *
 * <p>A change takes effect only once two consecutive listings show it, so that a queue that appears
 * or disappears for a moment is ignored. While the broker does not respond, nothing changes.
 */
public final class QueueSearch implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueSearch.class);

  /** The number of listings after which dead-letter queues are checked again. */
  private static final int DEAD_LETTER_RECHECK_LISTINGS = 15;

  /** How often a task without wildcards probes its skipped queues. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** How soon a {@link #recheck} is repeated, since it may precede the queue's recreation. */
  private static final long RECHECK_MILLIS = 1_000;

  /** Connects to the broker and checks the configured queues. */
  @FunctionalInterface
  public interface Connection {
    void check(SourceConfig config) throws BrokerException, InterruptedException;
  }

  /**
   * The parts of a connector that the search uses: its listing, its settings parser and its
   * connection test.
   */
  public record Broker(
      @Nullable QueueListing listing,
      Function<Map<String, String>, SourceConfig> configure,
      Connection connection) {}

  private final QueuePatterns patterns;
  private final QueueSelection selection;
  private final Broker broker;
  private final SourceConfig config;
  private final Consumer<SourceConfig> prepare;
  private final TaskState metrics;
  private final Thread thread;
  private final SkippedQueues skipped = new SkippedQueues();

  /** Released whenever the broker refuses a queue, so that the search probes the queues at once. */
  private final Semaphore refusals = new Semaphore(0);

  /**
   * The task's latest connection or queue failure, until the search handles it. Set by the engine's
   * thread.
   */
  private final AtomicReference<@Nullable BrokerException> lost = new AtomicReference<>();

  /** The queues that wait for their {@link #recheck}. Added by the engine's thread. */
  private final Set<String> suspects = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  /**
   * The task's settings with the queues to read; null if there are no queues. Written by the
   * search's thread.
   */
  private volatile @Nullable SourceConfig found;

  private volatile boolean changed;

  /** The matches whose check for dead letters has failed. Written by the search's thread. */
  private volatile List<String> unavailable = List.of();

  // The fields below are owned by the search's thread.
  /** The wildcard matches, readable or not. */
  private final Set<String> matches = new TreeSet<>();

  private final Set<String> deadLetterQueues = new HashSet<>();

  /** The queues that the latest dead-letter check skipped, each with the reason. */
  private final Map<String, SkipReason> checked = new HashMap<>();

  /** The queues of the previous listing; null before the first. */
  private @Nullable Set<String> seenBefore;

  /** The queues of {@link #found}; null before the first listing. */
  private @Nullable List<String> reading;

  private int listings;
  private final OutageLog outage = new OutageLog(LOG, "Still cannot list the queues");

  /**
   * Creates the search without starting its thread.
   *
   * @param config the task's settings, with example names in place of each wildcard
   * @param prepare called with the new settings before the task reads changed queues
   */
  public QueueSearch(
      QueuePatterns patterns,
      Broker broker,
      SourceConfig config,
      Consumer<SourceConfig> prepare,
      TaskState metrics) {
    this.patterns = patterns;
    this.selection =
        new QueueSelection(
            patterns.any()
                ? patterns.names().stream()
                    .filter(queue -> QueueReader.of(queue, config) != null)
                    .toList()
                : config.queues(),
            this::tryQueues);
    this.found = patterns.any() ? null : config;
    this.reading = patterns.any() ? null : selection.readable();
    this.broker = broker;
    this.config = config;
    this.prepare = prepare;
    this.metrics = metrics;
    this.thread = LogContext.thread(this::run, "babelqueue-queue-search");
  }

  public void start() {
    thread.start();
  }

  /**
   * Whether queues were added, removed or rechecked since the last {@link #take}. False while a
   * {@link #recheck} is pending, since the settings may still name its queue. Any thread.
   */
  public boolean hasChanged() {
    return changed && suspects.isEmpty();
  }

  /** The task's settings with the queues to read; null if there are no queues. Any thread. */
  public @Nullable SourceConfig current() {
    return found;
  }

  /** Whether there is nothing to read. Any thread. */
  public boolean isEmpty() {
    return found == null;
  }

  /** Returns {@link #current}, and clears {@link #hasChanged}. Call it on the engine's thread. */
  public @Nullable SourceConfig take() {
    changed = false;
    return found;
  }

  /**
   * Reports that the broker refuses one of the task's queues, which starts a probe at once. Any
   * thread.
   */
  public void refused(BrokerException failure) {
    lost.set(failure);
    refusals.release();
  }

  /**
   * Probes at once a queue that the receiver has dropped after a failure. {@link #hasChanged}
   * follows, with the queue unless it is unreadable. Call it on the engine's thread.
   */
  public void recheck(String queue) {
    suspects.add(queue);
    refusals.release();
  }

  /** Reports an outage; the next probe finds out whether it affects only one queue. Any thread. */
  public void unavailable(BrokerException failure) {
    lost.compareAndSet(null, failure);
  }

  /** The queues skipped as unreadable, each with the cause. Any thread. */
  public Map<String, String> unreadable() {
    Map<String, String> causes = new TreeMap<>(selection.unreadable());
    unavailable.forEach(queue -> causes.putIfAbsent(queue, SkipReason.UNAVAILABLE.explanation()));
    return causes;
  }

  /** The matches that are skipped on purpose. Any thread. */
  public List<SkippedMatches> skipped() {
    return skipped.current();
  }

  /** Interrupts the thread without waiting for it. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }

  private void run() {
    try {
      while (!closed) {
        BrokerException unlisted = patterns.any() ? failureOf(this::refreshMatches) : null;
        boolean rechecks = !suspects.isEmpty();
        BrokerException unprobed = failureOf(this::select);
        // Without wildcards, the engine always connects and itself reports any broker-wide failure.
        if (patterns.any()) {
          report(unlisted == null ? unprobed : unlisted);
        }
        if (found == null) {
          // Without queues the engine does not connect, so report the connection state here.
          metrics.connected(!outage.isOn());
        }
        Duration interval = patterns.any() ? QueueListing.REFRESH.of(config) : RETRY;
        long millis = Math.min(interval.toMillis(), rechecks ? RECHECK_MILLIS : Long.MAX_VALUE);
        if (!refusals.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
          selection.nextRound();
        }
        refusals.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void select() throws BrokerException, InterruptedException {
    Set<String> rechecked = Set.copyOf(suspects);
    try {
      selection.update(matches, lost.getAndSet(null), rechecked);
    } finally {
      // Named queues are read even if the probe of the wildcard matches fails.
      List<String> queues = selection.readable();
      if (!closed && !queues.equals(reading)) {
        read(queues);
      }
      if (!rechecked.isEmpty()) {
        changed = true;
        suspects.removeAll(rechecked);
      }
    }
  }

  private QueueListing listing() {
    return Objects.requireNonNull(broker.listing());
  }

  private interface Step {
    void run() throws BrokerException, InterruptedException;
  }

  private static @Nullable BrokerException failureOf(Step step) throws InterruptedException {
    try {
      step.run();
      return null;
    } catch (BrokerException e) {
      return e;
    } catch (RuntimeException e) {
      return BrokerException.outage(e.getClass().getSimpleName(), e);
    }
  }

  private void report(@Nullable BrokerException failure) {
    if (failure == null) {
      if (outage.end()) {
        LOG.info("Listing the queues for {} works again", patterns.setting());
      }
      return;
    }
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
  }

  private void refreshMatches() throws BrokerException, InterruptedException {
    if (++listings % DEAD_LETTER_RECHECK_LISTINGS == 0) {
      deadLetterQueues.clear();
    }
    Map<String, SkipReason> reasons = new HashMap<>();
    Set<String> seen = patterns.in(listing(), config, reasons);
    seen.removeIf(queue -> QueueReader.of(queue, config) == null);
    Set<String> before = Objects.requireNonNullElse(seenBefore, seen);
    seenBefore = seen;
    Predicate<String> gone = queue -> !seen.contains(queue) && !before.contains(queue);
    matches.removeIf(
        queue -> gone.test(queue) && (listing().showsEmptyQueues() || !selection.reads(queue)));
    List<String> due =
        seen.stream()
            .filter(queue ->
                before.contains(queue)
                    && selection.isDue(queue)
                    && !deadLetterQueues.contains(queue))
            .sorted()
            .toList();
    int known = matches.size();
    checkForDeadLetters(due);
    if (matches.size() > known && listing().dropsMissingQueuesLater(config)) {
      matches.removeIf(gone);
    }
    checked.keySet().removeIf(gone);
    unavailable =
        checked.keySet().stream()
            .filter(queue -> checked.get(queue) == SkipReason.UNAVAILABLE)
            .toList();
    checked.forEach(reasons::putIfAbsent);
    reportSkipped(reasons);
  }

  private void checkForDeadLetters(List<String> due) throws BrokerException {
    Map<String, SkipReason> reasons = new HashMap<>();
    Set<String> ordinary =
        Set.copyOf(QueuePatterns.withoutDeadLetters(listing(), config, due, reasons));
    due.stream()
        .filter(queue -> reasons.get(queue) != SkipReason.UNAVAILABLE)
        .forEach(queue -> (ordinary.contains(queue) ? matches : deadLetterQueues).add(queue));
    matches.removeAll(deadLetterQueues);
    due.forEach(checked::remove);
    checked.putAll(reasons);
  }

  /**
   * Reports the skipped wildcard matches. Of the tasks assigned to a queue, only the first reports
   * it, to avoid double counting.
   */
  private void reportSkipped(Map<String, SkipReason> reasons) {
    reasons
        .keySet()
        .removeIf(queue -> {
          QueueReader reader = QueueReader.of(queue, config);
          return reader == null || reader.number() > 0 || selection.reads(queue);
        });
    skipped.update(reasons);
  }

  private void read(List<String> queues) {
    SourceConfig now = queues.isEmpty() ? null : with(queues);
    if (now != null) {
      prepare.accept(now);
    }
    Set<String> fresh = new TreeSet<>(queues);
    if (found != null) {
      found.queues().forEach(fresh::remove);
    }
    reading = queues;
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

  private void tryQueues(List<String> queues) throws BrokerException, InterruptedException {
    try {
      broker.connection().check(with(queues));
    } catch (ConfigException e) {
      throw BrokerException.unusable(
          patterns.setting(),
          "matches a queue whose name the connector's settings do not allow",
          e);
    } catch (RuntimeException e) {
      throw BrokerException.outage("the client failed unexpectedly: " + e, e);
    }
  }
}
