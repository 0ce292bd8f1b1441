package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.validation.ClusterCheck;
import com.babelqueue.connect.broker.validation.ConnectionCheck;
import com.babelqueue.connect.cli.connector.ClusterMismatch;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.Problem;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.worker.Worker;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Has the worker validate the settings of running connectors. It connects to their brokers as their
 * tasks do, with their secrets and from their network, and takes no message. A source whose task
 * stalls on that worker says so instead. For one thread.
 */
final class Validations implements AutoCloseable {
  /** Each has a client of its own in the worker's heap. */
  private static final int PARALLEL = 12;

  /** With more at once, a timeout may be due to a busy worker. */
  private static final int FEW = 6;

  /** What the worker may need beside the time for the broker. */
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private static final long MAX_TIMEOUT_MS = 60_000;
  private static final long DEFAULT_TIMEOUT_MS = 5_000;

  /** How releases up to 1.2.0, which give no {@link ConnectionCheck.Code}, word a timeout. */
  private static final Pattern RELEASED_TIMEOUT =
      Pattern.compile("(did not (answer|respond)|no (answer|response)) within");

  private final Worker worker;
  private final String cluster;
  private final Duration timeout;
  private final Duration reuse;
  private final Clock clock;

  /** Discards what a broker's first validation starts after the command has ended. */
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          PARALLEL,
          PARALLEL,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          work -> LogContext.thread(work, "validation"),
          new ThreadPoolExecutor.DiscardPolicy());

  /** How many requests the pool's threads have with the worker. */
  private final AtomicInteger running = new AtomicInteger();

  /** When those were last more than a few, as {@link System#nanoTime}. Written by those threads. */
  private volatile long crowdedAt = System.nanoTime() - TimeUnit.HOURS.toNanos(1);

  /** By the connector's settings. */
  private final Map<Map<String, String>, Attempt> attempts = new HashMap<>();

  /**
   * What a validation found.
   *
   * @param flow stalled, unknown, or idle if nothing is wrong
   * @param setting the key at fault; empty without one
   * @param otherCluster a {@link ClusterMismatch}
   */
  record Finding(Flow flow, String setting, long depth, Optional<Problem> otherCluster) {
    Finding(Flow flow, String setting) {
      this(flow, setting, -1, Optional.empty());
    }

    static final Finding NOTHING = new Finding(Flow.IDLE, "");

    static Finding unknown(String reason) {
      return new Finding(Flow.unknown(reason), "");
    }

    /**
     * Whether a task of release 1.1.0, which has no codes, has said that Kafka does not acknowledge
     * its records.
     */
    boolean awaitsKafka() {
      return setting.equals(ConnectionKeys.CHECK_TASKS)
          && flow.detail().contains("waiting for Kafka");
    }

    /** Whether messages can flow until one needs this, such as a dead-letter topic. */
    boolean isOfSidePath() {
      return setting.matches("(kafka|dead\\.letter|retry|poison|producer|transforms)\\..*");
    }
  }

  /**
   * @param deadline a value of {@link System#nanoTime}
   */
  private record Attempt(Future<Finding> finding, Instant started, long deadline) {}

  /**
   * The connectors with one address. One tries it before the others do, since a broker that hangs
   * would hold all threads until the time is up. Shared by the pool's threads.
   */
  private final class Broker {
    /** Complete before a thread of the pool sees it. */
    final List<Runnable> validations = new ArrayList<>();

    volatile boolean tried;

    /** The connector for which it did not respond; null while it does. */
    volatile @Nullable String silentFor;

    void validateAll() {
      Iterator<Runnable> next = validations.iterator();
      while (!tried && next.hasNext() && !threads.isShutdown()) {
        next.next().run();
      }
      next.forEachRemaining(threads::execute);
    }
  }

  /**
   * @param cluster the id of the worker's Kafka cluster
   * @param timeout how long a broker may take
   * @param reuse how long a result stands, so that a watch does not log in at each refresh
   */
  Validations(Worker worker, String cluster, Duration timeout, Duration reuse, Clock clock) {
    this.worker = worker;
    this.cluster = cluster;
    this.timeout = timeout;
    this.reuse = reuse;
    this.clock = clock;
  }

  /** Starts those that are due, and does not wait. */
  void start(List<ConnectorState> connectors) {
    Instant now = clock.instant();
    attempts.values().removeIf(attempt -> !attempt.started().plus(reuse).isAfter(now));
    long deadline = System.nanoTime() + timeout.plus(MARGIN).toNanos();
    Map<Map<String, String>, Broker> brokers = new LinkedHashMap<>();
    for (ConnectorState connector : connectors) {
      if (!attempts.containsKey(connector.config())) {
        // A few are all tried at once, so that each gets a finding of its own.
        Broker broker =
            brokers.computeIfAbsent(
                connectors.size() > FEW ? connector.brokerAddress() : connector.config(),
                address -> new Broker());
        FutureTask<Finding> validation = new FutureTask<>(() -> validate(connector, broker));
        broker.validations.add(validation);
        attempts.put(connector.config(), new Attempt(validation, now, deadline));
      }
    }
    brokers.values().forEach(broker -> threads.execute(broker::validateAll));
  }

  /** Waits for one that was started; all of them together take the timeout and a margin. */
  Finding of(ConnectorState connector) throws InterruptedException {
    Attempt attempt = attempts.get(connector.config());
    if (attempt == null) {
      return Finding.NOTHING;
    }
    try {
      return attempt.finding().get(attempt.deadline() - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      attempt.finding().cancel(true);
      attempts.remove(connector.config());
      return Finding.unknown(
          "the worker did not try its broker in time. Run status with its name, or raise --timeout.");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandFailure failure) {
        return Finding.unknown("the worker did not validate it. " + failure.getMessage());
      }
      throw new IllegalStateException(e);
    }
  }

  private Finding validate(ConnectorState connector, Broker broker) throws InterruptedException {
    long limit = Math.min(timeout.toMillis(), MAX_TIMEOUT_MS);
    String silentFor = broker.silentFor;
    Map<String, String> config = new HashMap<>(connector.config());
    config.put(KafkaSettings.CHECK_TOPICS, "true");
    config.put(ConnectionKeys.CHECK_TASKS, connector.name());
    config.put(ConnectionKeys.VALIDATE_CONNECTION.key(), Boolean.toString(silentFor == null));
    config.put(ConnectionKeys.VALIDATE_TIMEOUT.key(), Long.toString(limit));
    config.put(TaskReport.DEPTH_KEY, "true");
    config.put(ConnectionCheck.CODE_KEY, "true");
    config.put(ClusterCheck.WORKER_KEY, cluster);
    JsonNode result = ask(connector, config);
    Optional<Problem> problem = firstProblem(connector, result);
    if (problem.isPresent() && problem.get().setting().equals(ConnectionKeys.CHECK_TASKS)) {
      return ofTask(connector, problem.get());
    }
    broker.tried = true;
    if (silentFor != null) {
      return Finding.unknown(
          "a server did not respond for "
              + silentFor
              + ", which has the same broker, so this connector was not tried.");
    }
    if (problem.isEmpty() || problem.get().setting().equals(TaskReport.DEPTH_KEY)) {
      long depth = problem.map(found -> Long.parseLong(found.message())).orElse(-1L);
      return new Finding(Flow.IDLE, "", depth, ClusterMismatch.in(result, connector));
    }
    String message = problem.get().message();
    String code = connectionCode(result);
    if (code.isEmpty()
        ? RELEASED_TIMEOUT.matcher(message).find()
        : code.equals(ConnectionCheck.Code.TIMEOUT.name())) {
      broker.silentFor = connector.name();
      boolean crowded = Duration.ofNanos(System.nanoTime() - crowdedAt).toMillis() < limit / 2;
      if (crowded || limit < usualTimeoutMs(connector)) {
        return Finding.unknown(message + ". Run status with its name, or raise --timeout.");
      }
    } else if (code.isEmpty()) {
      // Settings that an earlier release accepted may be refused now, before any broker is tried.
      config.put(ConnectionKeys.VALIDATE_CONNECTION.key(), "false");
      config.remove(ConnectionKeys.CHECK_TASKS);
      if (firstProblem(connector, ask(connector, config)).isPresent()) {
        return Finding.unknown(
            "its broker was not tried, since the worker refuses its settings: " + message);
      }
    }
    String setting = problem.get().setting();
    return new Finding(Flow.stalled(Remedy.after(message, setting)), setting);
  }

  private static Finding ofTask(ConnectorState source, Problem stall) {
    String detail = Remedy.after(stall.message());
    Finding stalled = new Finding(Flow.stalled(detail), stall.setting());
    return stalled.awaitsKafka() && source.mayAwaitTransaction()
        ? new Finding(
            Flow.unknown(detail + " It may only be waiting for the end of a transaction."),
            stall.setting())
        : stalled;
  }

  /** Whoever has turned the check off or given it longer may know that the broker is slow. */
  private static long usualTimeoutMs(ConnectorState connector) {
    if (connector.setting(ConnectionKeys.VALIDATE_CONNECTION.key()).equalsIgnoreCase("false")) {
      return MAX_TIMEOUT_MS;
    }
    String own = connector.setting(ConnectionKeys.VALIDATE_TIMEOUT.key());
    return own.matches("\\d{1,9}") ? Long.parseLong(own) : DEFAULT_TIMEOUT_MS;
  }

  /** Returns the entry of each setting. */
  private JsonNode ask(ConnectorState connector, Map<String, String> config)
      throws InterruptedException {
    Worker.Response response;
    running.incrementAndGet();
    try {
      response = worker.validate(connector.setting(ConnectorFile.CLASS), config);
    } finally {
      if (running.getAndDecrement() > FEW) {
        crowdedAt = System.nanoTime();
      }
    }
    if (!response.isOk() || !response.body().has("configs")) {
      throw worker.failed(response);
    }
    return response.body().path("configs");
  }

  /** Empty if no connection failed, or the plugin gives no code. */
  private static String connectionCode(JsonNode result) {
    return result
        .valueStream()
        .filter(setting -> setting.at("/value/name").asText().equals(ConnectionCheck.CODE_KEY))
        .map(setting -> setting.at("/value/value").asText(""))
        .findFirst()
        .orElse("");
  }

  private static Optional<Problem> firstProblem(ConnectorState connector, JsonNode result) {
    for (JsonNode setting : result) {
      JsonNode errors = setting.at("/value/errors");
      if (!errors.isEmpty()) {
        String key = setting.at("/value/name").asText();
        return Optional.of(
            Problem.of(connector.name(), key, Objects.requireNonNull(errors.get(0)).asText(), ""));
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
