package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every source in a {@link Takeover}; a part of {@link SourceContract}. */
abstract class SourceTakeover extends SourceExactlyOnce {
  /**
   * Whether the order also holds when a frozen worker is replaced; as {@link #keepsOrder} by
   * default. docs/guarantees.md names each exception.
   */
  protected boolean keepsOrderInATakeover(boolean exactlyOnce) {
    return keepsOrder();
  }

  /** Creates an ordered queue, and returns the settings with which its locks expire soon. */
  Map<String, String> createQueueWithShortLocks(String name) throws Exception {
    createOrderedQueue(broker, name);
    return shortLocks();
  }

  @Test
  @Variant
  void nothingIsLostWhenAFrozenWorkerIsReplaced(@TempDir Path folder) throws Exception {
    takeOver(stage(), Takeover.NAME, Map.of(), folder)
        .assertAtLeastOnce(keepsOrderInATakeover(false));
  }

  @Test
  @Variant
  void eachMessageIsInKafkaOnceWhenAFrozenWorkerIsReplaced(@TempDir Path folder) throws Exception {
    Map<String, String> exactlyOnce =
        Map.of("exactly.once.support", "required", "transaction.boundary", "connector");
    takeOver(exactlyOnceStage(), Takeover.NAME + "-once", exactlyOnce, folder)
        .assertExactlyOnce(keepsOrderInATakeover(true));
  }

  private Arrivals takeOver(Stage stage, String name, Map<String, String> more, Path folder)
      throws Exception {
    Map<String, String> locks = createQueueWithShortLocks(name);
    stage.createTopic(name);
    Path gate = folder.resolve("gate");
    try (TcpProxy proxy = TcpProxy.to(broker.address());
        TopicReader reader = stage.kafka().committedReader(name)) {
      Map<String, String> settings = settings(name, proxy.address());
      settings.putAll(ordered());
      settings.putAll(locks);
      settings.putAll(ProducerGate.settings(gate));
      settings.putAll(more);
      Takeover takeover =
          new Takeover(name, stage, proxy, new QueueToTopic(stage, broker, name, reader));
      return takeover.run(
          settings,
          // Without capacity, and with a backlog behind what it holds.
          workers -> hold(takeover, workers, gate, 3 * IN_FLIGHT, false),
          // With a receive call open, whose failure has it reconnect as soon as it resumes.
          workers -> hold(takeover, workers, gate, IN_FLIGHT / 2, true));
    }
  }

  /**
   * Holds up the task's producer at one message, and has so many more follow. The gate tells which
   * worker has the task; Connect's status may lag behind a rebalance.
   */
  private static Takeover.Holding hold(
      Takeover takeover,
      List<ConnectWorkerProcess> workers,
      Path gates,
      int more,
      boolean reconnects)
      throws Exception {
    Function<ConnectWorkerProcess, Path> gate = worker -> ProducerGate.of(gates, worker.pid());
    for (ConnectWorkerProcess worker : workers) {
      Files.createFile(gate.apply(worker));
    }
    takeover.feed(1);
    ConnectWorkerProcess held =
        Await.value(
            "the producer is held up",
            Takeover.LIMIT,
            () -> {
              takeover.restartIfFenced();
              return workers.stream()
                  .filter(one -> gate.apply(one).toFile().length() > 0)
                  .findAny();
            });
    Files.delete(gate.apply(workers.get(1 - workers.indexOf(held))));
    takeover.feed(more);
    // A task goes on receiving for a second after Connect's last poll; the freeze falls into that.
    Thread.sleep(300);
    return new Takeover.Holding(held, () -> Files.delete(gate.apply(held)), reconnects);
  }
}
