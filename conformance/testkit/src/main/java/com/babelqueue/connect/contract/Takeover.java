package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.ConnectorStatus;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Two workers in one group. The one that runs the task, at first also the leader, is frozen with
 * messages in flight until the other has taken over. Then it resumes with a task that does not know
 * yet that it was replaced. Messages keep coming throughout. One test thread.
 */
final class Takeover {
  /** For the connector, its queue and its topic. */
  static final String NAME = "takeover";

  /** Generous, since it is only spent where a test fails. */
  static final Duration LIMIT = Duration.ofSeconds(Long.getLong("takeover.limit", 300));

  /**
   * How long the broker keeps the frozen worker's connections after the takeover: long enough for
   * the new task to get what it should not.
   */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(4);

  /** Above the longest backoff of a task that reconnects. */
  private static final Duration LINGERING = Duration.ofSeconds(2);

  /** How many messages are fed at a time. */
  private static final int STEP = 50;

  /** Feeding waits while so many have not arrived. */
  private static final int MOST_BEHIND = 2_000;

  /** Makes sure that the task has messages in flight. */
  interface Hold {
    /** Returns when it has, on one of these workers. */
    Holding begin(List<ConnectWorkerProcess> workers) throws Exception;
  }

  /**
   * A hold in force.
   *
   * @param worker the one that has the messages
   * @param reconnects whether the replaced task is to reconnect before it stops: its connections go
   *     silent with the freeze and are gone after it, and the hold lasts a while longer
   */
  record Holding(ConnectWorkerProcess worker, AutoCloseable end, boolean reconnects) {}

  private final String name;
  private final Stage stage;
  private final TcpProxy proxy;
  private final Flow flow;
  private final Arrivals arrivals = new Arrivals();

  /** Prepares a takeover of a connector that reaches its broker through this proxy. */
  Takeover(String name, Stage stage, TcpProxy proxy, Flow flow) {
    this.name = name;
    this.stage = stage;
    this.proxy = proxy;
    this.flow = flow;
  }

  /** Runs the connector through one takeover for each hold, and deletes it. */
  Arrivals run(Map<String, String> settings, Hold... holds) throws Exception {
    // It would not wait long enough for a broker of a busy machine.
    settings.put("validate.connection", "false");
    settings.put("reconnect.backoff.max.ms", "1000");
    int logged = stage.worker().log().size();
    stage.rest().put(name, settings);
    try {
      stage.rest().awaitRunning(name, 1, LIMIT);
      feed(STEP);
      try (ConnectWorkerProcess other = stage.addWorker()) {
        await("the group has two workers", () -> stage.hasWorkers(2));
        await("all messages have arrived", () -> arrivals.hasAllBelow(arrivals.sent()));
        try {
          for (Hold hold : holds) {
            replace(hold.begin(List.of(stage.worker(), other)), other);
          }
        } finally {
          print("first", stage.worker().log().stream().skip(logged));
          print("second", other.log().stream());
        }
      }
      // When these are through, the remaining worker has only its current task.
      feed(STEP);
      await("all messages have arrived", () -> recovered(arrivals.sent()));
      collect(flow.finish());
      return arrivals;
    } finally {
      System.out.println("[chaos] takeover: " + arrivals);
      stage.rest().delete(name);
    }
  }

  /** What the two tasks logged explains most failures; stack traces are left out. */
  private static void print(String worker, Stream<String> log) {
    log.filter(line -> !line.startsWith("\t"))
        .forEach(line -> System.out.println(worker + " worker: " + line));
  }

  private void replace(Holding holding, ConnectWorkerProcess second) throws Exception {
    ConnectWorkerProcess frozen = holding.worker();
    ConnectWorkerProcess other = frozen == second ? stage.worker() : second;
    if (holding.reconnects()) {
      proxy.stallOpenConnections();
    }
    frozen.freeze();
    try {
      if (!holding.reconnects()) {
        holding.end().close();
      }
      Runnable dropFrozenConnections = proxy.laterDrop();
      int inFlight = arrivals.sent();
      await("the other worker runs the task", () -> runsTask(other.rest()));

      // A broker keeps messages for a silent consumer until it misses its heartbeats, which takes
      // a minute by default. The proxy ends the connections sooner, and only where it has to.
      long timeout = System.nanoTime() + HEARTBEAT_TIMEOUT.toNanos();
      awaitUnderLoad(
          "the new task delivers, or the broker's time is up",
          () -> arrivals.hasAllBelow(inFlight) || System.nanoTime() - timeout >= 0);
      if (!arrivals.hasAllBelow(inFlight)) {
        dropFrozenConnections.run();
      }
      awaitUnderLoad("the new task has caught up", () -> arrivals.hasAllBelow(inFlight));
      if (holding.reconnects()) {
        dropFrozenConnections.run();
        proxy.unstall();
      }
      feed(10 * STEP);
    } finally {
      frozen.thaw();
    }
    if (holding.reconnects()) {
      long end = System.nanoTime() + LINGERING.toNanos();
      awaitUnderLoad("the replaced task has had its time", () -> System.nanoTime() - end >= 0);
      holding.end().close();
    }
    awaitUnderLoad("the frozen worker is back in the group", () -> stage.hasWorkers(2));
    feed(STEP);
    int fed = arrivals.sent();
    await("messages flow with both workers", () -> recovered(fed));
  }

  /** The worker that last reported the task as running. */
  ConnectWorkerProcess reporting(List<ConnectWorkerProcess> workers) {
    return Await.value(
        "a worker runs the task",
        LIMIT,
        () -> workers.stream().filter(worker -> runsTask(worker.rest())).findAny());
  }

  private boolean runsTask(ConnectRest worker) {
    return worker.status(name).tasks().stream()
        .anyMatch(
            task ->
                task.state().equals("RUNNING")
                    && task.worker().equals(worker.address().getAuthority()));
  }

  private boolean recovered(int fed) {
    if (arrivals.hasAllBelow(fed)) {
      return true;
    }
    restartIfFenced();
    return false;
  }

  /**
   * Connect fails a task whose transactional producer was fenced, and may give the assignment back
   * to just that one; an operator restarts it. No task may fail for another reason.
   */
  void restartIfFenced() {
    for (ConnectorStatus.Task task : stage.rest().status(name).tasks()) {
      if (task.state().equals("FAILED")) {
        assertThat(task.trace())
            .as("why the task failed")
            .containsPattern("ProducerFenced|InvalidProducerEpoch|InvalidTxnState|was replaced");
        System.out.println("[chaos] takeover: restarting the fenced task");
        stage.rest().restartTask(name, task.id());
      }
    }
  }

  /** Hands so many more messages to the connector's origin. */
  void feed(int count) throws Exception {
    flow.feed(Stream.generate(arrivals::next).limit(count).map(Envelopes::of).toList());
  }

  /** Waits until a message arrives that had not before. */
  void awaitMore() {
    int known = arrivals.distinct();
    await("another message has arrived", () -> arrivals.distinct() > known);
  }

  /** Keeps messages coming until the condition holds. */
  private void awaitUnderLoad(String what, Callable<Boolean> condition) {
    await(
        what,
        () -> {
          if (arrivals.sent() - arrivals.distinct() < MOST_BEHIND) {
            feed(STEP);
          }
          return condition.call();
        });
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      Await.until(
          what,
          LIMIT,
          () -> {
            collect(flow.arrived());
            return condition.call();
          });
    } catch (HarnessException e) {
      throw new HarnessException(e.getMessage() + "; " + arrivals, e);
    }
  }

  private void collect(List<byte[]> bodies) {
    for (byte[] body : bodies) {
      int number = Envelopes.number(body);
      assertThat(body).asString(UTF_8).isEqualTo(Envelopes.of(number));
      arrivals.add(number);
    }
  }
}
