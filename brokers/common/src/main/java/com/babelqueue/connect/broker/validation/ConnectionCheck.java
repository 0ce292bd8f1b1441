package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.EnvironmentFault;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.questions.CheckKey;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.Config;

/**
 * Tests the connection to a broker during validation. It returns within a time limit whatever the
 * client does, so that it cannot block the worker's REST API.
 */
public final class ConnectionCheck {

  /** How an attempt failed. */
  public enum Code {
    /** The time ran out; the server may only be slow. */
    TIMEOUT,
    FAILED
  }

  /**
   * The time limit on a worker that is still loading classes. Connect ends a REST request after 90
   * s.
   */
  private static final Duration COLD_LIMIT = Duration.ofSeconds(60);

  /**
   * The number of newly loaded classes that shows that the worker is still warming up. A client
   * loads hundreds, while reflection loads a few at any time.
   */
  private static final int MANY_CLASSES = 100;

  private static final Duration POLL = Duration.ofMillis(500);

  /** How long after a burst of class loading the worker still counts as warming up. */
  private static final Duration LOADING_WINDOW = Duration.ofSeconds(5);

  private final String addressSetting;
  private final Duration limit;
  private final LongSupplier loadedClasses;
  private final LongSupplier ticker;
  private final long deadline;

  /** The JVM's count of loaded classes at {@link #loadedAt}. */
  private long classes;

  /** When the loaded-class count last rose sharply, or else when the attempt began. */
  private long loadedAt;

  /** The address setting of the server at which the last attempt failed. */
  private String lastTried;

  /**
   * Creates a single check, to be used by one thread.
   *
   * @param loadedClasses how many classes the JVM has loaded so far
   * @param ticker as {@link System#nanoTime}
   */
  ConnectionCheck(
      String addressSetting, Duration limit, LongSupplier loadedClasses, LongSupplier ticker) {
    this(addressSetting, limit, COLD_LIMIT, loadedClasses, ticker);
  }

  private ConnectionCheck(
      String addressSetting,
      Duration limit,
      Duration coldLimit,
      LongSupplier loadedClasses,
      LongSupplier ticker) {
    this.addressSetting = addressSetting;
    this.lastTried = addressSetting;
    this.limit = limit;
    this.loadedClasses = loadedClasses;
    this.ticker = ticker;
    this.deadline = ticker.getAsLong() + coldLimit.toNanos();
  }

  /**
   * Runs an attempt once, on a separate thread that is interrupted at the time limit.
   *
   * @param attempt connects, checks what the settings name, and disconnects
   * @param addressSetting the key to blame when the broker does not respond
   * @param limit how long the attempt may take
   * @return the failure; empty when the attempt succeeded
   */
  public static Optional<Failure> run(Attempt attempt, String addressSetting, Duration limit) {
    return new ConnectionCheck(addressSetting, limit, () -> 0, System::nanoTime)
        .check(attempt, List.of());
  }

  /**
   * Like {@link #run}, but repeats an attempt that ended in an outage while the worker was loading
   * classes. Loading a client takes seconds of CPU time, which count against the limit and against
   * the client's own timeouts. Even later validations may load classes, for TLS, a credential chain
   * or Kafka's client.
   *
   * @param others the servers to try after the broker, in order and within the same time limit
   */
  static Optional<Failure> runWithWarmUp(
      Attempt attempt, List<OtherServer> others, String addressSetting, Duration limit) {
    LongSupplier loaded = ManagementFactory.getClassLoadingMXBean()::getTotalLoadedClassCount;
    return new ConnectionCheck(addressSetting, limit, loaded, System::nanoTime)
        .check(attempt, others);
  }

  /**
   * Runs an attempt once. The time limit is extended, up to {@code coldLimit}, while the worker is
   * loading classes.
   *
   * @return whether the attempt succeeded in time
   */
  static boolean succeeds(Attempt attempt, Duration limit, Duration coldLimit) {
    LongSupplier loaded = ManagementFactory.getClassLoadingMXBean()::getTotalLoadedClassCount;
    ConnectionCheck check = new ConnectionCheck("", limit, coldLimit, loaded, System::nanoTime);
    check.classes = loaded.getAsLong();
    check.loadedAt = System.nanoTime();
    try {
      return check.failureOf(attempt, List.of()).isEmpty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  Optional<Failure> check(Attempt attempt, List<OtherServer> others) {
    try {
      Optional<Throwable> failure;
      boolean slowedByLoading;
      do {
        long before = loadedClasses.getAsLong();
        classes = before;
        loadedAt = ticker.getAsLong();
        failure = failureOf(attempt, others);
        slowedByLoading =
            classes != before && failure.filter(ConnectionCheck::mayBeDueToSlowness).isPresent();
      } while (slowedByLoading && !isPastDeadline());
      if (slowedByLoading && hasLoadedWithin(LOADING_WINDOW)) {
        return Optional.of(
            new Failure(
                addressSetting,
                "the worker was still loading classes after "
                    + COLD_LIMIT.toSeconds()
                    + " s; try again, or give the worker more CPU",
                Code.TIMEOUT,
                false));
      }
      return failure.map(this::describe);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of(
          new Failure(addressSetting, "the connection check was interrupted; validate again"));
    }
  }

  private Optional<Throwable> failureOf(Attempt attempt, List<OtherServer> others)
      throws InterruptedException {
    // Written by the attempt's thread, which may outlive this call.
    AtomicReference<String> trying = new AtomicReference<>(addressSetting);
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          attempt.run();
          for (OtherServer server : others) {
            trying.set(server.setting());
            server.attempt().run();
          }
          return null;
        });
    LogContext.thread(task, "babelqueue-validate-connection").start();
    try {
      // Keep waiting while classes load: an interrupt in a static initializer could break a class
      // for good.
      while (!completes(task)) {
        if (!hasLoadedWithin(limit) || isPastDeadline()) {
          lastTried = Objects.requireNonNull(trying.get());
          return Optional.of(timeout());
        }
      }
      return Optional.empty();
    } catch (ExecutionException e) {
      lastTried = Objects.requireNonNull(trying.get());
      return Optional.of(Objects.requireNonNull(e.getCause()));
    } finally {
      task.cancel(true);
    }
  }

  private BrokerException timeout() {
    String time = limit.toMillis() + " ms (" + ConnectionKeys.VALIDATE_TIMEOUT + ")";
    return BrokerException.timeout(
        lastTried.equals(addressSetting)
            ? "the broker did not answer within " + time
            : "the queue broker answered, but the server in "
                + lastTried
                + " did not answer within the total limit of "
                + time
                + "; check that server, or raise that limit");
  }

  private boolean completes(FutureTask<Void> task) throws ExecutionException, InterruptedException {
    try {
      task.get(Math.min(limit.toNanos(), POLL.toNanos()), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } finally {
      long loaded = loadedClasses.getAsLong();
      if (loaded - classes >= MANY_CLASSES) {
        classes = loaded;
        loadedAt = ticker.getAsLong();
      }
    }
  }

  private boolean isPastDeadline() {
    return ticker.getAsLong() - deadline >= 0;
  }

  private boolean hasLoadedWithin(Duration time) {
    return ticker.getAsLong() - loadedAt < time.toNanos();
  }

  /**
   * Whether a failure may be a timeout, in which case the check is retried. Any outage counts,
   * since clients report timeouts in many ways. A misconfiguration is not retried, so a wrong
   * password is not sent again.
   */
  private static boolean mayBeDueToSlowness(Throwable failure) {
    return EnvironmentFault.in(failure).isEmpty()
        && (!(failure instanceof BrokerException)
            || Causes.of(failure).stream()
                .anyMatch(
                    cause -> cause instanceof BrokerException broker && broker.isRetriable()));
  }

  private Failure describe(Throwable cause) {
    if (cause instanceof BrokerException broker) {
      return new Failure(
          Objects.requireNonNullElse(broker.setting(), lastTried),
          broker.getMessage(),
          broker.isTimeout() ? Code.TIMEOUT : Code.FAILED,
          broker.setting() != null && !mayBeDueToSlowness(broker));
    }
    return new Failure(
        lastTried,
        "the check failed: " + EnvironmentFault.in(cause).orElse(cause.getClass().getSimpleName()));
  }

  @FunctionalInterface
  public interface Attempt {
    /**
     * Connects, checks, and disconnects.
     *
     * @throws BrokerException when the broker refuses or cannot be reached
     * @throws InterruptedException when the time is up
     */
    void run() throws BrokerException, InterruptedException;
  }

  /**
   * A server that a connector uses beside its broker, such as Kafka.
   *
   * @param setting the key to blame when it does not respond
   */
  public record OtherServer(String setting, Attempt attempt) {}

  /**
   * A {@link Failure} as the command line gets it. The message travels as the setting's error,
   * which a worker may hide if the value comes from a config provider.
   */
  public record Answer(String setting, Code code, boolean refused) {}

  /**
   * Why the attempt failed.
   *
   * @param setting the key at fault
   * @param message what an operator can act on
   * @param refused whether a server refused the setting; false for an outage
   */
  public record Failure(String setting, String message, Code code, boolean refused) {
    public Failure(String setting, String message) {
      this(setting, message, Code.FAILED, false);
    }

    /** Adds this failure to the result, if the request has {@link CheckKey#CONNECTION}. */
    void addCode(Map<String, String> settings, Config result) {
      if (CheckKey.CONNECTION.isAskedIn(settings)) {
        result.configValues().add(CheckKey.CONNECTION.answer(new Answer(setting, code, refused)));
      }
    }
  }
}
