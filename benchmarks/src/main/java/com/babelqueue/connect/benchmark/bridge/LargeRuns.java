package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Has large messages cross, and says by how many MiB the worker's live heap grew at the most. One
 * thread.
 *
 * @param line between a sink and the broker
 * @param kib about how large a message is
 */
record LargeRuns(
    TestBroker broker,
    TcpProxy line,
    BenchedTopics topics,
    BenchedQueues queues,
    BenchedWorker worker,
    int kib) {
  private static final int STALLED_LOOKS = 3;

  /**
   * From a queue into a topic.
   *
   * @param small how many small messages lie before them
   */
  double source(int small, int messages) throws Exception {
    String run = "large-" + small;
    broker.createQueue(run);
    topics.create(run);
    queues.fill(List.of(run), small);
    queues.fillLarge(run, messages, kib);
    double held =
        held(
            run,
            BenchedWorker.source(broker, broker.address(), List.of(run), run),
            topics.arrivals(run, small + messages));
    queues.awaitSettled(List.of(run));
    tidy(run);
    return held;
  }

  /** From a topic into a queue, which is out of reach for a while: a sink holds the most then. */
  double sink(int messages) throws Exception {
    String run = "large-sink";
    broker.createQueue(run);
    topics.create(run);
    topics.fill(run, Envelopes.large(kib), messages);
    AtomicInteger looks = new AtomicInteger();
    double held =
        held(
            run,
            BenchedWorker.sink(broker, line.address(), run),
            Crossing.of(messages, () -> stalling(looks, broker.ready(run))));
    tidy(run);
    return held;
  }

  /** Counts the looks since the first message has arrived. */
  private long stalling(AtomicInteger looks, long arrived) {
    if (arrived > 0 && looks.getAndIncrement() < STALLED_LOOKS) {
      line.stall();
    } else {
      line.unstall();
    }
    return arrived;
  }

  private double held(String run, Map<String, String> settings, Crossing crossing)
      throws Exception {
    double before = WorkerFigures.liveHeapMib(worker.pid());
    double[] most = {before};
    worker.post(run, settings, 1);
    Watch.until(
        "all large messages arrived",
        () -> {
          most[0] = Math.max(most[0], WorkerFigures.liveHeapMib(worker.pid()));
          TimeUnit.SECONDS.sleep(1);
          worker.checkHealth(run);
          return crossing.arrived() >= crossing.count();
        });
    return most[0] - before;
  }

  private void tidy(String run) throws Exception {
    worker.remove(run);
    topics.delete(run);
    // Leaves it empty.
    broker.createQueue(run);
  }
}
