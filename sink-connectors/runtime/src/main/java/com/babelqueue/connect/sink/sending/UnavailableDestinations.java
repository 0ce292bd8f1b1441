package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutcomeQueue;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkMetrics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@linkplain Send#unavailable unavailable} destinations from an outage, and reports them
 * (SINK-10). An outage is the failure of every destination that the task knows. An idle destination
 * cannot fail, so a failure beside which nothing got a response is checked with a probe of the
 * broker. Owned by the task thread.
 */
final class UnavailableDestinations {
  private static final EscapingLogger LOG = EscapingLogger.of(UnavailableDestinations.class);

  /** The most destinations that a report names, and that get a warning of their own. */
  private static final int MAX_NAMED = 5;

  private final String task;
  private final DestinationQueues queues;
  private final SenderConnection connection;
  private final OutcomeQueue outcomes;
  private final SinkMetrics metrics;
  private final RepeatedWarnings warnings;

  /** The destinations without a response since a failure, the longest failing first. */
  private final Map<String, Failing> failing = new LinkedHashMap<>();

  /** The broker has responded to something since it was sent the attempts below this number. */
  private long respondedAfter;

  /** The probe in flight; null if there is none, or if a response has made it needless. */
  private @Nullable CompletableFuture<?> probe;

  /** Whether the failure of all destinations ended the last connection. */
  private boolean allFailed;

  UnavailableDestinations(
      String task,
      DestinationQueues queues,
      SenderConnection connection,
      OutcomeQueue outcomes,
      SinkMetrics metrics,
      LongSupplier ticker) {
    this.task = task;
    this.queues = queues;
    this.connection = connection;
    this.outcomes = outcomes;
    this.metrics = metrics;
    this.warnings = new RepeatedWarnings(LOG, ticker);
  }

  /** Ends the reconnect backoff if a message is for another destination than those that failed. */
  void arriving(PendingMessage pending) {
    if (allFailed && !queues.hasMessages(pending.message.queue())) {
      allFailed = false;
      connection.skipBackoff();
    }
  }

  /**
   * Records the broker's response to a message.
   *
   * @param nextNumber the number of the task's next attempt
   */
  void responded(PendingMessage pending, long nextNumber) {
    respondedAfter = nextNumber;
    probe = null;
    allFailed = false;
    Failing ended = failing.isEmpty() ? null : failing.remove(pending.message.queue());
    if (ended != null && ended.logged) {
      LOG.info("Task {}: destination {} is available again", task, pending.message.queue());
    }
  }

  /**
   * Throws a failure as an outage if every destination has failed and this one does so again, or if
   * it concerns the only message in flight to the only destination.
   *
   * @param inFlight the number of attempts in flight, including the failed one
   */
  void checkOutage(PendingMessage pending, int inFlight, BrokerException failure)
      throws BrokerException {
    if (queues.isHeld(pending)) {
      // The message was in flight together with one that has already failed.
      return;
    }
    forgetIdle();
    boolean again =
        failing.containsKey(pending.message.queue()) && failing.size() == queues.known();
    if (again || (inFlight == 1 && !queues.areSeveral())) {
      allFailed = true;
      // A narrow window makes the backlog count as blocked, so that the task keeps reading records
      // and can come upon another destination.
      queues.history(pending).window.failed(inFlight);
      throw failure;
    }
  }

  /**
   * Requeues the message of a failed attempt, and reports its destination once the broker is known
   * to respond.
   *
   * @param nextNumber the number of the task's next attempt
   */
  void failed(SendAttempt attempt, BrokerException failure, long nextNumber, long now) {
    metrics.retried.increment();
    boolean first = !queues.isHeld(attempt.pending);
    queues.unavailable(attempt.pending, now);
    String name = attempt.pending.message.queue();
    if (!first && failing.containsKey(name)) {
      return;
    }
    Failing destination = failing.computeIfAbsent(name, Failing::new);
    destination.failure = failure.getMessage();
    destination.rounds++;
    destination.reported = false;
    connection.stillFails(failure);
    if (attempt.number < respondedAfter) {
      report(destination);
    } else if (probe == null) {
      CompletableFuture<?> begun = connection.probe();
      probe = begun;
      CompletableFuture<?> unused =
          begun.whenComplete(
              (result, error) -> outcomes.add(() -> probed(begun, failure, nextNumber)));
    }
  }

  /** Applies a probe's result: it throws a destination's failure if the broker failed too. */
  @SuppressWarnings("ReferenceEquality")
  private void probed(CompletableFuture<?> ended, BrokerException failure, long nextNumber)
      throws BrokerException {
    if (probe == ended) {
      probe = null;
      if (ended.isCompletedExceptionally()) {
        throw failure;
      }
      respondedAfter = nextNumber;
    }
    for (Failing destination : failing.values()) {
      if (!destination.reported) {
        report(destination);
      }
    }
  }

  private void report(Failing destination) {
    destination.reported = true;
    if (connection.isInOutage()) {
      // Each destination with messages is yet to be tried, unless only idle ones are left.
      if (failing.size() < queues.active() || failing.size() == queues.known()) {
        return;
      }
      connection.works();
    }
    Failing longest = failing.values().iterator().next();
    metrics.obstacle(names() + " unavailable: " + longest.failure);
    // A lasting failure must not hide among the suppressed warnings of brief ones.
    boolean own = destination.rounds > 1 && !destination.logged && failing.size() <= MAX_NAMED;
    destination.logged |=
        warnings.warn(
            own ? destination.name : "",
            "Task {}: destination {} is unavailable; its messages are sent again, and other destinations continue: {}",
            task,
            destination.name,
            destination.failure);
  }

  /** Returns the subject and verb of a sentence about the failing destinations. */
  private String names() {
    String named = failing.keySet().stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
    int more = failing.size() - MAX_NAMED;
    return failing.size() == 1
        ? "destination " + named + " is"
        : "destinations " + named + (more > 0 ? " and " + more + " more" : "") + " are";
  }

  boolean isEmpty() {
    forgetIdle();
    return failing.isEmpty();
  }

  /**
   * Reports a destination that does not respond while others accept messages, since its call may
   * take long to fail.
   *
   * @param silent the oldest attempt if it has been in flight for long, or null
   */
  void checkSilence(@Nullable SendAttempt silent, long now) {
    if (silent != null
        && silent.number < respondedAfter
        && failing.isEmpty()
        && queues.acceptedWithin(DestinationQueue.SILENCE, now)
        && !queues.history(silent.pending).acceptedWithin(DestinationQueue.SILENCE, now)
        && queues.areSeveral()) {
      metrics.obstacle("destination " + silent.pending.message.queue() + " does not respond");
    }
  }

  /** Forgets the destinations that have no messages left, as after a rebalance. */
  private void forgetIdle() {
    failing.keySet().removeIf(name -> !queues.hasMessages(name));
  }

  /**
   * Forgets all failures, and ends their backoffs, since the connection has its own.
   *
   * @return how many messages waited for the failing destinations
   */
  int connectionLost() {
    int waiting = failing.keySet().stream().mapToInt(queues::endBackoff).sum();
    failing.clear();
    probe = null;
    return waiting;
  }

  /** Logs the counts of suppressed warnings, if due. */
  void logSums() {
    warnings.logSums();
  }

  /** The failures of one destination since its last response. */
  private static final class Failing {
    private final String name;
    private String failure = "";

    /** How many sends in a row have failed; messages that were in flight together count once. */
    private int rounds;

    /** Whether the latest failure was reported; it waits for a probe otherwise. */
    private boolean reported;

    /** Whether a warning was logged, so that the recovery is logged too. */
    private boolean logged;

    Failing(String name) {
      this.name = name;
    }
  }
}
