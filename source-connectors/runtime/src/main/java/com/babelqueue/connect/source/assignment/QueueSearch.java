package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.broker.RotatableConfig;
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
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues that a task reads: those that fit a connector's patterns and fall to it
 * (SOURCE-11), and those that are named. {@link QueueSelection} skips the unreadable ones. It looks
 * on a thread of its own, which may be blocked for as long as a broker likes.
 *
 * <p>What one look says counts when the next one says the same: a queue that is there for a moment
 * only is none of ours, and one that is missing for a moment is not gone. While the broker does not
 * answer, all stays as it is.
 */
public final class QueueSearch implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueSearch.class);

  /** After so many looks, dead-letter queues are checked again. */
  private static final int LOOKS_OF_A_DEAD_LETTER_QUEUE = 15;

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
  private final QueueSelection selection;
  private final Broker broker;
  private final SourceConfig config;
  private final Consumer<SourceConfig> prepare;
  private final TaskState metrics;
  private final Thread thread;
  private final SkippedQueues skipped = new SkippedQueues();

  /** One for each time that a queue was refused, after which it looks at once. */
  private final Semaphore refusals = new Semaphore(0);

  /** The task's latest failure that the search has not seen. Set by the engine's thread. */
  private final AtomicReference<@Nullable BrokerException> lost = new AtomicReference<>();

  private volatile boolean closed;

  /** The task's settings with the queues to read, if any. Written by the search's thread. */
  private volatile @Nullable SourceConfig found;

  /** Whether the engine has yet to hear of them. */
  private volatile boolean changed;

  // Owned by the search's thread.
  /** Readable or not. */
  private final Set<String> matches = new TreeSet<>();

  private final Set<String> deadLetterQueues = new HashSet<>();

  /** Why the latest check for dead letters left a queue out. */
  private final Map<String, SkipReason> checked = new HashMap<>();

  /** Null until the broker has answered. */
  private @Nullable Set<String> seenBefore;

  /** The queues of {@link #found}; null before the first listing. */
  private @Nullable List<String> reading;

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
    lost.set(failure);
    refusals.release();
  }

  /** Hears of an outage, which may be one queue's alone; the next round finds out. Any thread. */
  public void unavailable(BrokerException failure) {
    lost.compareAndSet(null, failure);
  }

  /** The queues that are left out, each with the cause. Any thread. */
  public Map<String, String> unreadable() {
    return selection.unreadable();
  }

  /** The matches that are skipped on purpose. Any thread. */
  public List<SkippedMatches> skipped() {
    return skipped.current();
  }

  /** Ends the thread, for which it does not wait. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }

  private void run() {
    try {
      while (!closed) {
        BrokerException unlisted = patterns.any() ? failureOf(this::look) : null;
        BrokerException unprobed = failureOf(this::select);
        // Without wildcards the engine connects anyway, and reports what fails for all queues.
        if (patterns.any()) {
          report(unlisted == null ? unprobed : unlisted);
        }
        if (found == null) {
          // The engine connects only where there is something to read.
          metrics.connected(!outage.isOn());
        }
        Duration interval = patterns.any() ? QueueListing.REFRESH.of(config) : RETRY;
        if (!refusals.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS)) {
          selection.nextRound();
        }
        refusals.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void select() throws BrokerException, InterruptedException {
    try {
      selection.update(matches, lost.getAndSet(null));
    } finally {
      // Named queues do not wait for a probe of matched ones.
      List<String> queues = selection.readable();
      if (!closed && !queues.equals(reading)) {
        read(queues);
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
        LOG.info("Queues for {} are listed again", patterns.setting());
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

  /** Brings {@link #matches} up to date. */
  private void look() throws BrokerException, InterruptedException {
    if (++looks % LOOKS_OF_A_DEAD_LETTER_QUEUE == 0) {
      deadLetterQueues.clear();
    }
    Map<String, SkipReason> reasons = new HashMap<>();
    Set<String> seen = patterns.in(listing(), config, reasons);
    seen.removeIf(queue -> QueueReader.of(queue, config) == null);
    Set<String> before = Objects.requireNonNullElse(seenBefore, seen);
    seenBefore = seen;
    matches.removeIf(
        queue ->
            !seen.contains(queue)
                && !before.contains(queue)
                && (listing().showsEmptyQueues() || !selection.reads(queue)));
    List<String> due =
        seen.stream()
            .filter(
                queue ->
                    before.contains(queue)
                        && selection.isDue(queue)
                        && !deadLetterQueues.contains(queue))
            .sorted()
            .toList();
    int known = matches.size();
    checkForDeadLetters(due);
    if (matches.size() > known && listing().dropsMissingQueuesLater(config)) {
      matches.removeIf(queue -> !seen.contains(queue) && !before.contains(queue));
    }
    checked.keySet().removeIf(queue -> !seen.contains(queue) && !before.contains(queue));
    checked.forEach(reasons::putIfAbsent);
    reportSkipped(reasons);
  }

  private void checkForDeadLetters(List<String> due) throws BrokerException {
    Map<String, SkipReason> reasons = new HashMap<>();
    Set<String> ordinary =
        Set.copyOf(QueuePatterns.withoutDeadLetters(listing(), config, due, reasons));
    due.forEach(queue -> (ordinary.contains(queue) ? matches : deadLetterQueues).add(queue));
    matches.removeAll(deadLetterQueues);
    due.forEach(checked::remove);
    checked.putAll(reasons);
  }

  /** Only a queue's first reader reports it, so that the tasks' numbers add up. */
  private void reportSkipped(Map<String, SkipReason> reasons) {
    reasons
        .keySet()
        .removeIf(
            queue -> {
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
      throw BrokerException.unusable(patterns.setting(), "does not allow the queue's name", e);
    } catch (RuntimeException e) {
      throw BrokerException.outage("the client failed unexpectedly: " + e, e);
    }
  }
}
